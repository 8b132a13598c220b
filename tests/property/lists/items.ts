// The agent of the property test of lists, in several revisions, and generators of its keys, states and filters.

import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";

/** What a deploy can change. */
export interface Code {
  readonly index: number;
  readonly sortable: readonly string[];
  readonly version: number;
}

export const firstCode: Code = { index: 0, sortable: ["at", "name"], version: 1 };

/** They differ only in `extra`. JSON has no -0, so the index makes it. */
const indexes = [
  ({ at, name, tags, kind }) => ({ at: at === "-0" ? -0 : at, name, tags, kind, extra: undefined }),
  ({ at, name, tags, kind }) => ({
    at: at === "-0" ? -0 : at,
    name,
    tags,
    kind,
    extra: tags?.length,
  }),
  ({ at, name, tags, kind }) => ({ at: at === "-0" ? -0 : at, name, tags, kind, extra: tags?.[0] }),
];

export const fields = ["at", "name", "tags", "kind", "extra"];

/** From this version on, the kind "old" is called "new". */
const renamingVersion = 3;

const upgradeOf = ({ version }: Code) =>
  version < renamingVersion
    ? (old) => old
    : (old) => ({ ...old, kind: old.kind === "old" ? "new" : old.kind });

/** The fields that a list must show for a state that was put. */
export const indexOf = (code: Code, state) =>
  JSON.parse(JSON.stringify(indexes[code.index](upgradeOf(code)(state))));

export function itemsOf(code: Code): AgentDefinition {
  const upgrade = upgradeOf(code);
  return defineAgent({
    type: "item",
    keyedBy: "key",
    version: code.version,
    ...code.version > 1 && { upgrade },
    protocol: {
      put: z.object({ key: z.string(), state: z.any(), throws: z.boolean() }),
      get: z.object({ key: z.string(), plus: z.number() }),
      serial: z.object({ serial: z.number() }),
      done: z.object({}),
    },
    requests: { put: "done" },
    queries: { get: "serial" },
    record: z.any(),
    durable: () => ({ kind: null }),
    apply(durable, state) {
      for (const field of fields) delete durable[field];
      Object.assign(durable, upgrade(state));
    },
    index: indexes[code.index],
    sortable: code.sortable,
    on: {
      put(_, { state, throws }, ctx) {
        if (state === null) ctx.delete();
        else ctx.append(state);
        if (throws) throw new Error("a bug in a request");
        ctx.answer({ type: "done" });
      },
      get({ durable }, { plus }, ctx) {
        if (durable.isShy) throw new Error("a bug in a query");
        ctx.answer({ type: "serial", serial: durable.serial + plus });
      },
    },
  });
}

/** The next code, and what lists may have to wait for: a field, or "order" and a field. */
export function drawDeploy(random: Random, code: Code): [Code, touched: string[]] {
  const change = pick(random, ["index", "sortable", "version"]);
  if (change === "index") {
    return [{ ...code, index: (code.index + randomInteger(random, 1, 2)) % 3 }, ["extra"]];
  }
  if (change === "version") {
    const version = code.version + randomInteger(random, 1, 2);
    return [{ ...code, version }, version < renamingVersion ? [] : ["kind"]];
  }
  const sortable = [...["name", "kind", "extra"].filter(() => random() < 0.6), "at"];
  const added = sortable.filter((field) => !code.sortable.includes(field));
  return [{ ...code, sortable }, added.map((field) => `order ${field}`)];
}

const letters = [...'aab !"}~\\]\0\x01\n\x7fé€\ue000\ufeff\uffff😀', "\ud83d", "\ude00", "\\u0000"];
const numbers = [0, 1, -1, 7, 10, 0.1, -0.1, 2.5, -2.5, 1e21, 1e-7, 5e-324, -5e-324, 2 ** 53];
const lookalikes = [7, "7", 0, "-0", "0", true, "true", false, null, "null", "", "2.5"];

export const several = <T>(random: Random, most: number, draw: () => T): T[] =>
  Array.from({ length: randomInteger(random, 0, most) }, draw);

export const drawText = (random: Random): string =>
  several(random, 3, () => pick(random, letters)).join("");

export function drawValue(random: Random) {
  return pick(random, [
    () => pick(random, [...numbers, Number.MAX_VALUE, -Number.MAX_VALUE]),
    () => (random() - 0.5) * 10 ** randomInteger(random, -3, 6),
    () => pick(random, lookalikes),
    () => drawText(random),
    // Large groups of ties.
    () => pick(random, [7, "a"]),
  ])();
}

/** A key around the length that a cursor keeps, or far beyond it. Many differ only in the middle, or at the end. */
export function drawLongKey(random: Random): string {
  const length = pick(random, [998, 999, 1000, 1001, 3000, 250_000]);
  return pick(random, ["", "", "€", "\n"]).padEnd(length, "k") + drawText(random) +
    "z".repeat(pick(random, [0, 50]));
}

export function drawState(random: Random, serial: number) {
  const tag = () => random() < 0.7 ? pick(random, ["a", 7, "7", null]) : drawValue(random);
  return {
    serial,
    isShy: random() < 0.05,
    kind: pick(random, ["old", "new", true, null]),
    ...random() < 0.9 && { at: drawValue(random) },
    ...random() < 0.9 && { name: drawText(random) },
    ...random() < 0.9 && { tags: several(random, 3, tag) },
  };
}

/** A filter, mostly by values that some of `all` have. */
export function drawFilter(random: Random, { sortable }: Code, all: readonly object[]) {
  const asText = random() < 0.15;
  const where = {};
  for (const field of several(random, 2, () => pick(random, fields))) {
    const value = () => {
      const own = pick(random, [pick(random, all)?.[field]].flat());
      const drawn = own === undefined || random() < 0.1 ? drawValue(random) : own;
      return asText ? String(drawn) : drawn;
    };
    const operand = (operator: string) => {
      if (operator === "in") return several(random, 8, value);
      const bound = value();
      if (operator === "startsWith") return String(bound).slice(0, randomInteger(random, 0, 2));
      return typeof bound === "number" ? bound : String(bound);
    };
    const known = [
      "in",
      ...sortable.includes(field) ? ["gt", "gte", "lt", "lte", "startsWith"] : [],
    ];
    const operators = several(random, 2, () => pick(random, known));
    where[field] = operators.length === 0
      ? value()
      : Object.fromEntries(operators.map((each) => [each, operand(each)]));
  }
  return { where, asText };
}
