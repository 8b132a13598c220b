// The index of 0.6.0 has another format, which today's code migrates in the background. Lists,
// counts and unique values must equal a plain model before, during and after that.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { globSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { AgentClient } from "../../../client/mod.ts";
import { pick, randomInteger, seededRandom } from "../../../core/random.ts";
import { compareListed, matches, sumOf } from "../../../sim/checks/plain_list.ts";
import { clientClassOf, hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { ovidCommand, Running } from "../../e2e/shared/support.ts";
import { testSeed } from "../../rigs/seed.ts";
import { MixedGrid } from "../mixed_grid.ts";

const release = "0.6.0";
const size = 30_000;

/** Writes tickets through a client, and compares its answers with what it has written. */
class Tickets {
  readonly #random = seededRandom(BigInt(testSeed));
  #serial = 0;
  written = new Map();

  constructor(public client) {}

  #draw() {
    const random = this.#random;
    return {
      tenant: `tenant ${randomInteger(random, 1, 100)}`,
      status: pick(random, ["new", "open", "open", "solved"]),
      rank: randomInteger(random, 1, 4),
      at: randomInteger(random, -1000, 100_000) / 4,
      tags: ["vip", "billing", "é😀"].filter(() => random() < 0.3),
      slug: `slug ${++this.#serial}`,
    };
  }

  #drawKey = () => `t${randomInteger(this.#random, 0, size + 1000)}`;

  async put(key, more = {}) {
    const ticket = { ...this.#draw(), ...more };
    await this.client.ask({ type: "put", key, ticket });
    this.written.set(key, ticket);
  }

  /** Creates, changes and deletes tickets all over the store. */
  async write() {
    const keys = new Set(Array.from({ length: 40 }, this.#drawKey));
    await Promise.all(Array.from(keys, async (key) => {
      if (this.#random() < 0.8) return await this.put(key);
      await this.client.ask({ type: "remove", key });
      this.written.delete(key);
    }));
  }

  #matching(where) {
    return Array.from(this.written, ([key, index]) => ({ key, index }))
      .filter(({ index }) => matches(index, { where }));
  }

  /** Compares the first three pages. */
  async checkList({ where, orderBy }) {
    const expected = this.#matching(where).sort((a, b) => compareListed(a, b, orderBy));
    let after;
    for (let at = 0; at === 0 || (after !== undefined && at < 300); at += 100) {
      const { entities, next } = await this.client.list({ where, orderBy, after, limit: 100 });
      assertEquals(entities, expected.slice(at, at + 100), JSON.stringify({ where, orderBy, at }));
      assert(next !== undefined || expected.length <= at + 100, "the list goes on");
      after = next;
    }
  }

  async checkCounts(where) {
    const all = this.#matching(where).map(({ index }) => index);
    assertEquals(await this.client.count({ where }), all.length);
    assertEquals(await this.client.sum("at", { where }), sumOf(all, "at").sum);
    for (const field of ["status", "tags"]) {
      const groups = Map.groupBy(all.flatMap((index) => index[field]), String);
      const counts = await this.client.countBy(field, { where });
      assertEquals(
        new Map(counts.map(({ value, count }) => [value, count])),
        new Map(groups.entries().map(([value, { length }]) => [value, length])),
      );
    }
  }

  /** A slug is taken until its holder gets another one. */
  async checkClaim() {
    const [holder, { slug }] = pick(this.#random, [...this.written]);
    const rival = `rival ${this.#serial}`;
    assertEquals((await assertRejects(() => this.put(rival, { slug }))).code, "taken");
    await this.put(holder);
    await this.put(rival, { slug });
  }

  /** One check of each kind. */
  get checks() {
    const { tenant, at } = this.#draw();
    return [
      () => this.checkList({ where: { tenant }, orderBy: { at: "desc" } }),
      () => this.checkClaim(),
      () => this.checkCounts({ tenant }),
      () => this.checkList({ where: { tags: "vip", status: "new" } }),
      () => this.checkList({ where: { at: { gte: at } }, orderBy: { at: "asc" } }),
      () => this.checkCounts({}),
      () =>
        this.checkList({
          where: { status: { not: "solved" }, tags: { all: ["vip", "é😀"] } },
          orderBy: { rank: "desc" },
        }),
    ];
  }
}

/** Whether the migration has begun and ended. A store of 0.6.0 lacks the table. */
function migrationIn(cwd: string): "due" | "running" | "done" {
  const [path] = globSync(".ovid/**/store-*.sqlite", { cwd });
  assert(path !== undefined, "the agent has a store");
  const database = new DatabaseSync(`${cwd}/${path}`, { readOnly: true, timeout: 60_000 });
  try {
    if (!database.prepare("select 1 from sqlite_schema where name = 'list_build'").get()) {
      return "due";
    }
    return database.prepare("select count(*) n from list_build").get().n > 0 ? "running" : "done";
  } finally {
    database.close();
  }
}

Deno.test(`a store of ${release} answers its lists while it is migrated`, {
  ignore: !hasCommit(release),
}, async (t) => {
  await using grid = new MixedGrid(await sourcesOf(release), "migration", ([box]) => (
    { tickets: { type: "./tickets.ts", box } }
  ));
  const [boxes, cwd] = [grid.boxes.slice(0, 1), grid.project.path];
  async function run(folder: string | undefined, ...args: string[]) {
    const { command, args: line } = ovidCommand(args, folder);
    await using running = new Running([], { cwd, command, line });
    assertEquals((await running.end()).code, 0, running.stderr + grid.logs);
  }
  const options = { agent: "tickets", boxes, deadlineMs: 120_000 };
  await using client = new (await clientClassOf(release))(options);
  const tickets = new Tickets(client);
  async function checkAmongWrites() {
    for (const check of tickets.checks) {
      await check();
      await tickets.write();
    }
  }
  async function checkUntilMigrated() {
    const deadline = Date.now() + 300_000;
    do {
      assert(Date.now() < deadline, `the migration ends${grid.logs}`);
      await checkAmongWrites();
    } while (migrationIn(cwd) !== "done");
    await checkAmongWrites();
    // Only a migrated index can sort by several fields.
    await tickets.checkList({ where: { status: "open" }, orderBy: { rank: "desc", at: "asc" } });
  }

  await grid.start(boxes, "old");
  for (let from = 0; from < size; from += 500) {
    await Promise.all(Array.from({ length: 500 }, (_, at) => tickets.put(`t${from + at}`)));
  }
  // The store counts only once a snapshot names it, which a long journal brings on.
  for (let round = 0; globSync(".ovid/**/snapshot-*[0-9]", { cwd }).length === 0; round++) {
    assert(round < 1000, "the box writes a snapshot");
    const ticket = { ...tickets.written.get("t0"), body: `${round}`.padEnd(200_000, "x") };
    await client.ask({ type: "put", key: "t0", ticket });
  }
  await run(grid.release, "backup", "grid.json", "backup");
  assert(globSync("backup/**/*.sqlite", { cwd }).length > 0, "the backup has a store");
  const backedUp = new Map(tickets.written);
  // The kill leaves these writes in the journal alone.
  await tickets.write();
  await grid.stop(boxes, "SIGKILL");
  assertEquals(migrationIn(cwd), "due");
  await client.close();
  await using todaysClient = new AgentClient(options);
  tickets.client = todaysClient;

  await t.step("from the first answer on, and after a kill in the middle", async () => {
    const started = grid.start(boxes, "new");
    let checks = [];
    do {
      if (checks.length === 0) checks = tickets.checks;
      await checks.shift()();
      await tickets.write();
    } while (migrationIn(cwd) === "due");
    await grid.stop(boxes, "SIGKILL");
    assertEquals(migrationIn(cwd), "running", "the kill has interrupted the migration");
    await Promise.all([started, grid.start(boxes, "new"), checkUntilMigrated()]);
  });

  await t.step("after a kill once it is migrated", async () => {
    await grid.stop(boxes, "SIGKILL");
    await grid.start(boxes, "new");
    assertEquals(migrationIn(cwd), "done");
    await checkAmongWrites();
  });

  await t.step(`after the restore of a backup of ${release}`, async () => {
    await grid.stop(boxes, "SIGKILL");
    Deno.removeSync(grid.project.file(".ovid/grid"), { recursive: true });
    await run(undefined, "restore", "grid.json", "backup");
    tickets.written = backedUp;
    await Promise.all([grid.start(boxes, "new"), checkUntilMigrated()]);
  });
});
