// The agent of the property test of lists, in several revisions, and generators of its keys, states and filters.

import {
  compositesOf,
  type SortableEntry,
  sortableFieldsOf,
} from "../../../core/contract/sortable.ts";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { drawPhrase, type Phrase } from "./texts.ts";
import { withIndexSource } from "../../rigs/index_source.ts";

/** What a deploy can change. */
export interface Code {
  readonly index: number;
  readonly sortable: readonly SortableEntry[];
  readonly search: number;
  readonly version: number;
  /** Whether the index also has the fields of `more`, under names that its source does not show. */
  readonly isWide?: boolean;
  /** Whether `claim` is unique. */
  readonly isUnique?: boolean;
}

export const firstCode: Code = {
  index: 0,
  sortable: [["kind", "at"], "name", "kind", ["tags", "kind", "name"]],
  search: 2,
  version: 1,
};

/** They differ only in `extra`. JSON has no -0, so the index makes it. */
const indexes = [
  ({ at, name, tags, kind, amount, claim }) => (
    { at: at === "-0" ? -0 : at, name, tags, kind, amount, claim, extra: undefined }
  ),
  ({ at, name, tags, kind, amount, claim }) => (
    { at: at === "-0" ? -0 : at, name, tags, kind, amount, claim, extra: tags?.length }
  ),
  ({ at, name, tags, kind, amount, claim }) => (
    { at: at === "-0" ? -0 : at, name, tags, kind, amount, claim, extra: tags?.[0] }
  ),
];

const wideIndexes = [
  ({ at, name, tags, kind, amount, claim, more }) => (
    { ...more, at, name, tags, kind, amount, claim, extra: undefined }
  ),
  ({ at, name, tags, kind, amount, claim, more }) => (
    { ...more, at, name, tags, kind, amount, claim, extra: tags?.length }
  ),
  ({ at, name, tags, kind, amount, claim }) => (
    { at, name, tags, kind, amount, claim, extra: tags?.[0] }
  ),
];

const indexFunctionOf = ({ isWide, index }: Code) => (isWide ? wideIndexes : indexes)[index];

export const fields = ["at", "name", "tags", "kind", "amount", "claim", "extra"];

/** The names in `more`. They exceed a store's columns, and some are special in SQL or JSON paths. */
export const moreFields = [
  ...["key", "rowid", "KIND", "a b", 'a"b', "a'b", "a.b", "$[0]", "a\\", "a\0b", "é", "😀", "0"],
  ...Array.from({ length: 70 }, (_, at) => `f${at}`),
];

/** Each `search`, with the phrases that it returns. */
const searches = [
  { phrasesOf: () => [] },
  { search: ({ title }) => title?.text ?? "", phrasesOf: ({ title }) => [title] },
  {
    search: ({ title, thread = [] }) => [title?.text, ...thread.map((each) => each && each.text)],
    phrasesOf: ({ title, thread = [] }) => [title, ...thread],
  },
];

export const hasSearch = (code: Code): boolean => "search" in searches[code.search];

/** The phrases by which a search must find a state. */
export const phrasesOf = (code: Code, state): Phrase[] =>
  searches[code.search].phrasesOf(state).filter((phrase) => phrase);

/** From this version on, the kind "old" is called "new". */
const renamingVersion = 3;

const upgradeOf = ({ version }: Code) =>
  version < renamingVersion
    ? (old) => old
    : (old) => ({ ...old, kind: old.kind === "old" ? "new" : old.kind });

/** The fields that a list must show for a state that was put. */
export const indexOf = (code: Code, state) =>
  JSON.parse(JSON.stringify(indexFunctionOf(code)(upgradeOf(code)(state))));

export function itemsOf(code: Code): AgentDefinition {
  const upgrade = upgradeOf(code);
  const definition = defineAgent({
    type: "item",
    keyedBy: "key",
    version: code.version,
    ...code.version > 1 && { upgrade: { [Math.min(code.version, renamingVersion)]: upgrade } },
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
      for (const field of Object.keys(durable)) delete durable[field];
      Object.assign(durable, upgrade(state));
    },
    index: indexFunctionOf(code),
    sortable: code.sortable,
    ...hasSearch(code) && { search: searches[code.search].search },
    ...code.isUnique && { unique: ["claim"] },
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
  return withIndexSource(definition);
}

/** The next code, and what lists may have to wait for: a field, "order" and a field, or "search". */
export function drawDeploy(random: Random, code: Code): [Code, touched: string[]] {
  const change = pick(random, ["index", "sortable", "search", "version"]);
  if (change === "search") {
    return [{ ...code, search: (code.search + randomInteger(random, 1, 2)) % 3 }, ["search"]];
  }
  if (change === "index") {
    return [{ ...code, index: (code.index + randomInteger(random, 1, 2)) % 3 }, ["extra"]];
  }
  if (change === "version") {
    const version = code.version + randomInteger(random, 1, 2);
    return [{ ...code, version }, version < renamingVersion ? [] : ["kind"]];
  }
  const within = (field: string, ...all: string[][]) =>
    pick(random, [field, ...all.map((first) => [...first, field])]);
  const sortable = [
    ...[within("name", ["at"], ["tags", "kind"]), "kind", within("extra", ["kind"])]
      .filter(() => random() < 0.6),
    within("at", ["kind"], ["tags"]),
  ];
  const before = sortableFieldsOf(code);
  const added = sortableFieldsOf({ sortable }).filter((field) => !before.includes(field));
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

/** Mostly small numbers, whose fractions a few large ones would round away. */
function drawAmount(random: Random) {
  if (random() < 0.003) return pick(random, [1e20, -1e20, 2 ** 53, 2 ** 63]);
  return pick(random, [randomInteger(random, -5, 1000), 7, 0.1, -2.5, 1e-7, random(), "7", true]);
}

export function drawState(random: Random, serial: number, { isWide }: Code = firstCode) {
  const state = { serial, isShy: random() < 0.05 };
  const tag = () => random() < 0.7 ? pick(random, ["a", 7, "7", null]) : drawValue(random);
  const oneOrMore = (draw, share) => random() < share ? several(random, 3, draw) : draw();
  const texts = {
    ...random() < 0.9 && { title: drawPhrase(random) },
    thread: several(random, 2, () => random() < 0.2 ? null : drawPhrase(random)),
  };
  // This entity has no field in the index.
  if (random() < 0.05) return { ...state, ...texts };
  const more = () => [pick(random, moreFields), oneOrMore(tag, 0.2)];
  const claim = () => pick(random, [null, String, Number])?.(randomInteger(random, 0, 12)) ?? null;
  return {
    ...state,
    ...texts,
    kind: pick(random, ["old", "new", true, null]),
    ...random() < 0.9 && { at: drawValue(random) },
    ...random() < 0.9 && { name: drawText(random) },
    ...random() < 0.9 && { tags: oneOrMore(tag, 0.8) },
    ...random() < 0.9 && { amount: oneOrMore(() => drawAmount(random), 0.1) },
    ...random() < 0.5 && { claim: oneOrMore(claim, 0.2) },
    ...isWide && { more: Object.fromEntries(several(random, 8, more)) },
  };
}

/** A field of the index. In a wide one, it is often a further field of one of `all`. */
export function drawField(random: Random, { isWide }: Code, all: readonly object[]): string {
  const own = isWide && random() < 0.6 ? Object.keys(pick(random, all) ?? {}) : [];
  return pick(random, own) ?? pick(random, fields);
}

/** A filter and an order that a composite entry of the code serves; undefined if it has none. */
export function drawWithin(random: Random, code: Code, all: readonly object[]) {
  const [composite, holder] = [pick(random, compositesOf(code)), pick(random, all) ?? {}];
  if (composite === undefined) return undefined;
  const valueOf = (field: string) => pick(random, [holder[field]].flat()) ?? null;
  return {
    where: Object.fromEntries(composite.slice(0, -1).map((field) => [field, valueOf(field)])),
    orderBy: { [composite.at(-1)]: pick(random, ["asc", "desc"]) },
  };
}

export function drawOrder(random: Random, code: Code) {
  const sortable = sortableFieldsOf(code);
  const names = [0, ...several(random, 4, () => 0)].map(() => pick(random, sortable));
  return Object.fromEntries(names.map((field) => [field, pick(random, ["asc", "desc"])]));
}

/** A filter, mostly by values that some of `all` have. */
export function drawFilter(random: Random, code: Code, all: readonly object[]) {
  const asText = random() < 0.15;
  const where = {};
  for (const field of several(random, 2, () => drawField(random, code, all))) {
    const holders = all.filter((index) => field in index);
    const value = (holder = pick(random, holders)) => {
      const own = pick(random, [holder?.[field]].flat());
      const drawn = own === undefined || random() < 0.1 ? drawValue(random) : own;
      return asText ? String(drawn) : drawn;
    };
    const operand = (operator: string) => {
      if (operator === "in") return several(random, 8, value);
      if (operator === "not") return random() < 0.5 ? value() : { in: several(random, 4, value) };
      if (operator === "all") {
        const holder = pick(random, holders);
        return several(random, 3, () => value(holder));
      }
      const bound = value();
      if (operator === "startsWith") return String(bound).slice(0, randomInteger(random, 0, 2));
      return typeof bound === "number" ? bound : String(bound);
    };
    const known = [
      ...["in", "not", "not", "all"],
      ...sortableFieldsOf(code).includes(field) ? ["gt", "gte", "lt", "lte", "startsWith"] : [],
    ];
    const operators = several(random, 2, () => pick(random, known));
    where[field] = operators.length === 0
      ? value()
      : Object.fromEntries(operators.map((each) => [each, operand(each)]));
  }
  return { where, asText };
}
