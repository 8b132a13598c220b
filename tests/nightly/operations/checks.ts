// Compares the running service with its model. The load is off meanwhile.

import { assert, assertEquals } from "@std/assert";
import { pause } from "../../../transport/pause.ts";
import { choose } from "./grid.ts";
import { asUnknown, fragileUsers, type Load, putOf, whenServed } from "./load.ts";
import { patienceMs, remove } from "./machines.ts";
import { type Agent, agents, surplusOf } from "./model.ts";
import type { World } from "./world.ts";

/** An entity in a dump or in a list. Each agent has only some of these fields. */
interface Entity {
  readonly key: string | null;
  readonly state: { marks: string[]; units: number; email: string; status: string; rows: OwnRow[] };
}

type OwnRow = { readonly id?: number | undefined; readonly row: object };

/** The number of rows that service/users.ts gives each user. */
const aliasCount = 120;

const parseLines = <T>(text: string): T[] =>
  text.split("\n").filter(Boolean).map((line) => JSON.parse(line));

function assertNoFacts(problem: string, facts: readonly string[]): void {
  assert(facts.length === 0, `${problem} (${facts.length}): ${facts.slice(0, 8).join(", ")}`);
}

function assertSame(what: string, found: readonly string[], expected: readonly string[]): void {
  assertNoFacts(`Missing in ${what}`, surplusOf(expected, found));
  assertNoFacts(`Unexpected in ${what}`, surplusOf(found, expected));
}

/** The facts of an entity. Its units must fit the version, its rows its state, and its queue must have kept its order. */
function factsOf(agent: Agent, { key, state }: Entity, version: number): string[] {
  const entity = `${agent} ${key ?? "all"}`;
  if (agent === "users") {
    const aliases = Array(aliasCount).fill({ email: state.email });
    assertEquals(state.rows.map(({ row }) => row), aliases, `the rows of ${entity}`);
    return [`${entity} ${state.email}`];
  }
  if (agent === "orders") {
    return [
      `${entity} started`,
      ...state.status === "running" ? [] : [`${entity} ${state.status}`],
    ];
  }
  assertEquals(state.units, version * state.marks.length, `the units of ${entity}`);
  if (agent === "accounts") {
    const entries = state.marks.map((mark, at) => ({ id: at + 1, row: { mark, units: version } }));
    assertEquals(state.rows, entries, `the rows of ${entity}`);
  }
  const idsOf = (effect: string) => state.marks.flatMap((mark) => mark.split(effect)[1] ?? []);
  const mailed = idsOf("mailed:");
  assertEquals(mailed, idsOf("paid:").slice(0, mailed.length), `the mail of ${entity}`);
  return state.marks.map((mark) => `${entity} ${mark}`);
}

/** All pages of a list. */
async function list(load: Load, agent: Agent, options: object) {
  const entities: (Entity & { key: string })[] = [];
  const failed: string[] = [];
  let after: string | undefined;
  do {
    const page = await whenServed(() =>
      load.client(agent).list({ ...options, partial: true, limit: 50, ...after && { after } })
    );
    for (const entity of page.entities) {
      entities.push({ key: entity.key, state: Reflect.get(entity, "answer") });
    }
    failed.push(...page.failed?.map(({ key }) => key) ?? []);
    after = page.next;
  } while (after !== undefined);
  return { entities, failed };
}

async function readEntities(load: Load, agent: Agent): Promise<Entity[]> {
  if (agent === "tally") {
    const state: unknown = await load.client(agent).ask({ type: "get" });
    return [{ key: null, state: state as Entity["state"] }];
  }
  const { entities, failed } = await list(load, agent, {
    ask: { type: agent === "orders" ? "status" : "get" },
  });
  assertNoFacts(`Failed in the list of ${agent}`, failed);
  return entities;
}

/** Only the effects of pending work may be late. Any other difference fails at the first read. */
async function checkData({ machines, load }: World): Promise<void> {
  const deadline = performance.now() + patienceMs;
  while (true) {
    const found: string[] = [];
    for (const agent of agents) {
      const entities = await readEntities(load, agent);
      found.push(...entities.flatMap((entity) => factsOf(agent, entity, machines.release.version)));
    }
    assertNoFacts("Acknowledged, but lost", surplusOf(load.model.immediateFacts, found));
    assertNoFacts("Never requested, or done twice", surplusOf(found, load.model.facts));
    const pending = surplusOf(load.model.facts, found);
    if (pending.length === 0) return;
    if (performance.now() > deadline) assertNoFacts("Work that was never done", pending);
    await pause(700);
  }
}

async function checkIndexes({ machines, load }: World): Promise<void> {
  const marks = load.model.facts.filter((fact) => fact.startsWith("accounts "));
  const sizes = Array.from(
    Map.groupBy(marks, (fact) => `${fact.split(" ")[1]}`),
    ([key, own]) => ({ key, size: own.length }),
  );
  sizes.sort((a, b) => b.size - a.size || (a.key < b.key ? -1 : 1));
  const ordered = await list(load, "accounts", { orderBy: { size: "desc" } });
  assertEquals(
    ordered.entities.map(({ key }) => key),
    sizes.map(({ key }) => key),
    "accounts by size",
  );

  const bands = Map.groupBy(sizes, ({ size }) => size % machines.release.bands);
  const counts = await whenServed(() => load.client("accounts").countBy("band"));
  assertSame(
    "the counts by band",
    counts.map(({ value, count }) => `${count} in ${value}`),
    Array.from(bands, ([band, own]) => `${own.length} in ${band}`),
  );

  const open = await list(load, "orders", { where: { status: "running" } });
  assertSame("the open orders", open.entities.map(({ key }) => key), [
    ...load.model.openOrders.keys(),
  ]);
  const labelled = await list(load, "users", { where: { label: "short" } });
  assertSame("the users by label", labelled.entities.map(({ key }) => key), [
    ...load.model.emails.keys(),
  ]);
  assertNoFacts(
    "Failed in a filtered list",
    [ordered, open, labelled].flatMap(({ failed }) => failed),
  );
}

async function checkRowIndexes({ machines: { release }, load }: World): Promise<void> {
  const countBy = async (agent: Agent, rows: string, field: string) =>
    (await whenServed(() => load.client(agent).countBy(field, { rows })))
      .map(({ value, count }) => `${count} of ${value}`);
  const marks = load.model.facts.filter((fact) => fact.startsWith("accounts "))
    .map((fact) => `${fact.split(" ")[2]}`);
  const bands = Map.groupBy(marks, ({ length }) => length % release.bands);
  assertSame(
    "the entries by band",
    await countBy("accounts", "entries", "band"),
    Array.from(bands, ([band, { length }]) => `${length} of ${band}`),
  );
  assertSame("the entries by units", await countBy("accounts", "entries", "units"), [
    `${marks.length} of ${release.version}`,
  ]);
  assertSame(
    "the aliases by email",
    await countBy("users", "aliases", "email"),
    Array.from(load.model.emails.values(), (email) => `${aliasCount} of ${email}`),
  );
}

/** Recent and old idempotency keys give their first answers. */
async function checkRepetitions({ load }: World): Promise<void> {
  for (const back of [3, 10, 30, 100, Infinity]) {
    const { request, idempotencyKey, answer } = choose(load.random, load.calls.slice(-back));
    assertEquals(
      await load.send(request, idempotencyKey),
      answer,
      `the repetition of ${idempotencyKey}`,
    );
  }
}

/** Lets all pending work finish, and checks all entities and indexes. */
export async function checkService(world: World): Promise<void> {
  remove(world.machines.path("outage"));
  await world.machines.healthy();
  await checkData(world);
  await checkRepetitions(world);
  await checkIndexes(world);
  await checkRowIndexes(world);
}

/** Checks `ovid dump` with these flags. No work may be pending. */
export async function checkDump(
  { machines, load }: World,
  agent: Agent,
  ...flags: string[]
): Promise<void> {
  const lines = parseLines<Entity & Partial<OwnRow>>(
    await machines.ovid("dump", "grid.json", agent, ...flags),
  );
  const entities = Array.from(Map.groupBy(lines, ({ key }) => key), ([key, own]) => {
    const [first, ...others] = own.filter(({ row }) => row === undefined);
    assert(first !== undefined && others.length === 0, `the dump has ${agent} ${key} once`);
    const rows = own.flatMap(({ id, row }) => row === undefined ? [] : { id, row });
    return { key, state: { ...first.state, rows } };
  });
  assertSame(
    `the dump of ${agent}`,
    entities.flatMap((entity) => factsOf(agent, entity, machines.release.version)),
    load.model.facts.filter((fact) => fact.startsWith(`${agent} `)),
  );
}

/** Under a release with a flaw, the fragile users keep their emails, and no list, count or command hides them. */
export async function checkFragileUsers({ machines, load }: World): Promise<void> {
  // This list waits for the new index, by when Ovid has met every entity.
  await list(load, "users", { where: { label: "short" } });
  for (const email of fragileUsers) await load.call(putOf("rival", email));
  await load.call(putOf("rival", `free${load.calls.length}`));

  for (const options of [{}, { where: { team: "red" } }]) {
    const { entities, failed } = await list(load, "users", options);
    const named = [...new Set(failed)];
    const listed = entities.map(({ key }) => key);
    assertNoFacts("Sound, but named in failed", surplusOf(named, fragileUsers));
    assertSame(`the list ${JSON.stringify(options)}`, [...listed, ...surplusOf(named, listed)], [
      ...load.model.emails.keys(),
    ]);
  }

  const count = await whenServed(() =>
    load.client("users").count({ where: { team: "red" } }).catch(asUnknown)
  );
  if (count !== "unknown") assertEquals(count, load.model.emails.size, "the count of users");

  const { entities }: { entities: { key: string }[] } = JSON.parse(
    await machines.ovid(
      "entities",
      "grid.json",
      "users",
      "--failing",
      "--json",
      "--timeout",
      `${patienceMs}`,
    ),
  );
  assertSame("ovid entities --failing", entities.map(({ key }) => key), fragileUsers);
  await machines.until("ovid status points to the failing users", async () => {
    const { stdout } = await machines.attempt("status", "grid.json");
    return /users.*--failing/.test(stdout);
  });
}
