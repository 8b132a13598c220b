// A keyed service whose pages and counts the simulator checks against the writes on its disks.
//
// Each entity has one writer, which waits for each answer, so its versions have a known order. A
// reader may see the version that was acknowledged before it asked, and later ones once a quorum has
// synced them. Some choice of such versions must give exactly its answer.

import { assert } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { withParts } from "../../agents/replicated/definitions.ts";
import { builtIns } from "../../agents/registry.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { parseCursor } from "../../core/messages/cursor.ts";
import { resultType } from "../../core/messages/inspection.ts";
import { advanceList, beginCount, beginList } from "../../core/messages/list_steps.ts";
import { pick, type Random, randomInteger } from "../../core/random.ts";
import { keyAfter } from "../../core/store.ts";
import { compareListed, hasWords, matches, projected, sumOf } from "../../sim/checks/plain_list.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import type { Play, Scenario, Stage } from "../../sim/search/scenario.ts";
import { SyncedValues } from "./synced_values.ts";

const [key, value] = [z.string(), z.string()];

const card = defineAgent({
  type: "card",
  keyedBy: "key",
  protocol: {
    put: z.object({
      key,
      value,
      color: z.string(),
      rank: z.int(),
      tags: z.array(z.string()),
      text: value,
    }),
    delete: z.object({ key, value }),
    get: z.object({ key }),
    done: z.object({ value }),
    found: z.object({ value }),
  },
  requests: { put: "done", delete: "done" },
  queries: { get: "found" },
  durable: z.object({
    value: value.default(""),
    color: z.string().default(""),
    rank: z.int().default(0),
    tags: z.array(z.string()).default([]),
    text: value.default(""),
  }),
  index: ({ color, rank, tags }) => ({ color, rank, tags }),
  sortable: ["rank", "color"],
  search: ({ text }) => text,
  on: {
    put(_state, { value, color, rank, tags, text }, ctx) {
      ctx.update({ value, color, rank, tags, text });
      ctx.answer({ type: "done", value });
    },
    // The answer is stored with the deletion, which shows when a disk has it.
    delete(_state, { value }, ctx) {
      ctx.answer({ type: "done", value });
      ctx.delete();
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "found", value: durable.value }),
  },
});

const keys = ["a", "b", "c", "d"];
const colors = ["red", "green", "blue"];
const texts = ["paper jam", "jam", "paper tray"];
const readers = 3;

interface Version {
  readonly key: string;
  readonly value: string;
  /** Undefined if the entity does not exist. */
  readonly index?: { color: string; rank: number; tags: string[] };
  readonly text?: string;
}

/** Most writes change one field, the text, or nothing, so that each rule is the only one that some reader needs. */
function drawContents(random: Random, { index, text }: Version): Partial<Version> {
  const drawn = {
    color: pick(random, colors),
    rank: randomInteger(random, 1, 4),
    tags: colors.filter(() => random() < 0.5),
  };
  if (index === undefined) return { index: drawn, text: pick(random, texts) };
  const change = pick(random, ["color", "rank", "tags", "text", "nothing", "delete"]);
  if (change === "delete") return {};
  if (change === "text") return { index, text: pick(random, texts) };
  return { index: change === "nothing" ? index : { ...index, [change]: drawn[change] }, text };
}

function drawQuestion(random: Random) {
  const color = pick(random, colors);
  const where = pick(random, [
    {},
    { color },
    { color: { in: colors.filter((each) => each !== color) } },
    { tags: color },
    { color, tags: pick(random, colors) },
    { rank: { gte: randomInteger(random, 2, 4) } },
    { color: { not: color } },
    { tags: { not: { in: [color, pick(random, colors)] } } },
    { tags: { all: [color, pick(random, colors)] } },
  ]);
  const filter = { where, ...random() < 0.25 && { search: pick(random, ["jam", "paper t"]) } };
  if (random() < 0.25) {
    const result = pick(random, [{}, { by: "color" }, { by: "tags" }, { sum: "rank" }]);
    return { type: "ovid.count", ...filter, ...result };
  }
  const orderBy = pick(random, [undefined, { rank: "asc" }, { rank: "desc" }, {
    rank: "desc",
    color: "asc",
  }]);
  return {
    type: "ovid.list",
    ...filter,
    limit: randomInteger(random, 1, 3),
    ...orderBy && { orderBy },
    ...pick(random, [{}, { ask: { type: "get" } }, { onlyKeys: true }, { fields: ["tags"] }]),
  };
}

const isFound = ({ index, text }: Version, question): boolean =>
  index !== undefined && matches(index, question) && hasWords(text, question.search ?? "");

/** The answer that these versions give, by plain comparisons. `last` has ended the page before. */
function expectedOf(question, last: Version | undefined, versions: readonly Version[]) {
  const { orderBy } = question;
  const all = versions.filter((each) => isFound(each, question))
    .filter((each) => last === undefined || compareListed(last, each, orderBy) < 0);
  if (question.sum !== undefined) return sumOf(all.map(({ index }) => index), question.sum).sum;
  if (question.type === "ovid.count") {
    const values = all.flatMap(({ index }) => index[question.by] ?? []);
    const counts = Map.groupBy(values, String).entries().map(([by, { length }]) => [by, length]);
    return { count: all.length, counts: [...counts].sort() };
  }
  const items = all.sort((a, b) => compareListed(a, b, orderBy)).slice(0, question.limit)
    .map(({ key, index, value }) =>
      question.onlyKeys ? [key] : [key, projected(index, question.fields), question.ask && value]
    );
  return { items, hasNext: all.length > question.limit };
}

function shownOf(question, result) {
  if (question.sum !== undefined) return result.sum;
  if (question.type === "ovid.count") return { count: result.count, counts: result.counts.sort() };
  const items = result.items.map(({ key, index, answer }) =>
    question.onlyKeys ? [key] : [key, index, answer?.value]
  );
  return { items, hasNext: result.next !== undefined };
}

/** Each way to take one element of each list. */
function choicesOf<T>([first, ...rest]: readonly (readonly T[])[]): T[][] {
  if (first === undefined) return [[]];
  return choicesOf(rest).flatMap((others) => first.map((each) => [each, ...others]));
}

/**
 * A sharded page takes two rounds, between which its entities may change. So the page is judged only
 * by what it has: each item must be a version that the reader may see.
 */
function isExplained(question, shown, allowed: Version[][], isOneStep: boolean): boolean {
  const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
  return (question.ends ?? [undefined]).some((last) =>
    isOneStep
      ? choicesOf(allowed).some((each) => same(expectedOf(question, last, each), shown))
      : shown.items.every((item) =>
        allowed.flat().some((version) => same(expectedOf(question, last, [version]).items, [item]))
      )
  );
}

/**
 * The versions at which a sharded page may have ended. Its first round fixes the cursor, and the
 * entity there may have moved or gone by the second, so the last item need not be at the cursor.
 */
function endsOf(question, cursor: string, allowed: Version[][]): Version[] {
  const place = parseCursor(cursor, question.orderBy);
  return allowed.flat().filter((each) =>
    isFound(each, question) && place?.endsWith(keyAfter(each.key))
  );
}

function play({ world, random, safetyMs, violated }: Stage<string>, place: object): Play {
  const synced = new SyncedValues();
  world.observe((event) => synced.observe(event));
  const quorum = "boxes" in place ? 2 : 1;
  /** The versions of each entity, and how many of them are acknowledged. */
  const entities = keys.map((key) => ({ versions: [{ key, value: "" }] as Version[], acked: 1 }));
  let [written, answered, running] = [0, 0, 0];

  /** Runs `act` again and again until the faults are over, a moment after each call of `next`. */
  function repeat(act: (next: () => void) => void): void {
    const next = () => {
      if (world.now >= safetyMs) return void running--;
      world.at(world.now + 40 * random() ** 3, () => act(() => (answered++, next())));
    };
    running++;
    next();
  }

  for (const entity of entities) {
    repeat((next) => {
      const before = entity.versions.at(-1);
      const [{ key }, value] = [before, `value${++written}`];
      const { index, text } = drawContents(random, before);
      entity.versions.push({ key, value, index, text });
      const write = { type: index ? "put" : "delete", key, value, ...index && { ...index, text } };
      world.operator.ask("card", write, (answer) => {
        if (answer.type !== "done") violated(`A write has failed: ${answer.why}`);
        entity.acked++;
        next();
      });
    });
  }

  for (let reader = 0; reader < readers; reader++) {
    let nextPage;
    repeat((next) => {
      const question = nextPage ?? drawQuestion(random);
      const oldest = entities.map(({ acked }) => acked - 1);
      const isList = question.type === "ovid.list";
      const { ends: _, ...query } = question;
      const asked = (isList ? beginList : beginCount)(query).question;
      world.operator.ask("card", asked, (result) => {
        if (result.type !== resultType) violated(`A list has failed: ${result.why}`);
        const allowed = entities.map(({ versions, acked }, at) =>
          versions.filter(({ value }, number) =>
            number >= oldest[at] && (number < acked || synced.copiesOf(value) >= quorum)
          )
        );
        const progress = beginList(query);
        if (isList) advanceList(progress, result);
        const shown = shownOf(question, isList ? progress.page : result);
        const isOneStep = !("shard" in place) || !isList || question.onlyKeys;
        if (!isExplained(question, shown, allowed, isOneStep)) {
          const texts = [question, shown, allowed].map((each) => JSON.stringify(each));
          violated(`${texts[0]} shows ${texts[1]}, which no durable versions explain: ${texts[2]}`);
        }
        const { items, next: after } = progress.page;
        // Half of the next pages have only keys, as those by which a client skips an `offset`.
        nextPage = after !== undefined && items.at(-1)?.index?.rank !== undefined
          ? {
            ...query,
            after,
            ends: isOneStep ? items.slice(-1) : endsOf(question, after, allowed),
            ...random() < 0.5 && { ask: undefined, onlyKeys: true },
          }
          : undefined;
        next();
      });
    });
  }
  return { committed: () => answered, done: () => running === 0 };
}

/** The grid and the definitions of the service. `place` is as in a grid file. */
export function cardGrid(place: object, definition = card) {
  const agents = { card: { type: "./card.ts", ...place } };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return { grid, definitions: withParts(new Map([...builtIns, ["./card.ts", definition]]), grid) };
}

/** Writers and readers of a few cards, under all faults. */
export function cardScenario(place: object): Scenario {
  return gridScenario({
    name: "cards",
    ...cardGrid(place),
    simulation: simulationSchema.parse({ workload: "./cards.ts" }),
    workload: { sizes: {}, play: (stage) => play(stage, place) },
    invariants: [],
  });
}
