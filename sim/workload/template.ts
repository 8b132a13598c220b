// Templates of requests and answers in a grid file, with placeholders ("holes") such as {key}.
// Drawn values are filled in, and values in an agent's answer are read back out.

import { type drawnHoles, holePattern, holesIn } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import { type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { failureType } from "../../core/messages/failure.ts";
import { fieldsOf, mapValues } from "../../core/data/record.ts";

/** The values for the placeholders of a template, by their names. */
export type Holes = ReadonlyMap<string, Json>;

/** The largest {amount}. */
const amountMax = 9;

/** Draws the placeholder values of one request; `number` counts the requests of the whole run. */
export function drawHoles(
  random: Random,
  keys: number,
  number: number,
  key: number = randomInteger(random, 1, keys),
): Map<string, Json> {
  // `otherKey` consumes no random number, so that it does not affect the runs of templates without
  // it.
  const step = 1 + number % Math.max(1, keys - 1);
  const drawn: { readonly [hole in keyof typeof drawnHoles]: Json } = {
    key: `key${key}`,
    otherKey: `key${1 + (key - 1 + step) % Math.max(2, keys)}`,
    value: `value${number}`,
    amount: randomInteger(random, 1, amountMax),
  };
  return new Map(Object.entries(drawn));
}

/**
 * Replaces key2 by key3. With 2, 3 or 4 shards, key1 and key2 are in the same shard, so a run with
 * only those keys would never cross shards.
 */
export function spreadOverShards(holes: Map<string, Json>): void {
  for (const hole of ["key", "otherKey"]) if (holes.get(hole) === "key2") holes.set(hole, "key3");
}

/** How many keys an exploration uses at most, and how many of them count as usual. */
const exploredKeys = { all: 3, usual: 2 } as const;

/** The place of a request in an exploration. */
export interface ExploredPlace {
  /** The workload's range for the number of keys. */
  readonly keys: readonly [least: number, most: number];
  /** Selects the usual {amount}. */
  readonly seed: number;
  /** Counts the requests of all clients from 1. */
  readonly number: number;
}

/**
 * What `drawHoles` can draw for a request, without draws that fill `template` alike. To try all of
 * them for each request would multiply the states, so only some are usual: one amount, with the
 * first keys that every run has.
 */
export function exploredHoles(
  template: unknown,
  { keys: [least, most], seed, number }: ExploredPlace,
): { holes: Holes; isUnusual: boolean }[] {
  const upTo = (last: number, first = 1) =>
    Array.from({ length: last - first + 1 }, (_, index) => first + index);
  const draw = (keys: number, keyMax: number) =>
    upTo(Math.min(keys, keyMax))
      .map((key) => drawHoles(seededRandom(BigInt(seed)), keys, number, key));
  const usual = draw(least, exploredKeys.usual);
  const others = upTo(Math.max(least, Math.min(most, exploredKeys.all)), least)
    .flatMap((keys) => draw(keys, exploredKeys.all))
    .flatMap((holes) => upTo(amountMax).map((amount) => new Map(holes).set("amount", amount)));
  const distinct = new Map<string, { holes: Holes; isUnusual: boolean }>();
  for (const [index, holes] of [...usual, ...others].entries()) {
    const isUnusual = index >= usual.length;
    distinct.getOrInsert(JSON.stringify(fill(template, holes)), { holes, isUnusual });
  }
  return [...distinct.values()];
}

/**
 * Fills in the placeholders of a template. A text that is just one placeholder becomes its value,
 * of any JSON type.
 */
export function fill(template: unknown, holes: Holes): Json {
  switch (typeof template) {
    case "string":
      return fillText(template, holes);
    case "number":
    case "boolean":
      return template;
    case "object":
      if (template === null) return null;
      if (Array.isArray(template)) return template.map((part) => fill(part, holes));
      return mapValues(fieldsOf(template), (part) => fill(part, holes));
    default:
      throw new TypeError(`Cannot fill a ${typeof template}, expected JSON`);
  }
}

function fillText(template: string, holes: Holes): Json {
  const [only, ...others] = holesIn(template);
  if (only !== undefined && others.length === 0 && template === `{${only}}`) {
    // A reply may lack the field.
    return holes.get(only) ?? null;
  }
  return template.replace(holePattern, (hole, name) => {
    const value = holes.get(name);
    return value === undefined ? hole : typeof value === "string" ? value : JSON.stringify(value);
  });
}

/**
 * Matches `text` against `pattern`, whose placeholders are filled from `holes`, except that
 * `{text}` and `{number}` capture. Returns `holes` plus the captures; undefined if there is no
 * match.
 */
export function match(pattern: string, text: string, holes: Holes): Holes | undefined {
  const found: string[] = [];
  const expression = pattern.split(/(\{[a-z][A-Za-z]*\})/).map((part) => {
    const name = part.slice(1, -1);
    if (part === "{text}" || part === "{number}") {
      found.push(name);
      return part === "{text}" ? "(.*)" : "(-?[0-9]+)";
    }
    const filled = part.startsWith("{") ? fill(part, holes) : part;
    return RegExp.escape(typeof filled === "string" ? filled : JSON.stringify(filled));
  }).join("");
  const parts = new RegExp(`^${expression}$`, "s").exec(text.trim());
  if (parts === null) return undefined;
  const all = new Map(holes);
  for (const [index, name] of found.entries()) {
    const part = parts[index + 1] ?? "";
    all.set(name, name === "number" ? Number(part) : part);
  }
  return all;
}

/**
 * The answers of a request: patterns or types, each with the template of its result if it has one.
 */
export type AnswerTemplates = ReadonlyMap<string, unknown>;

/** The result of an answer that means "aborted, with no effect". */
export const noEffect: string = failureType;

/** Answers as a grid file has them: a list, or an object with their results. */
export function answersOf(
  answers: readonly string[] | { readonly [answer: string]: unknown },
): AnswerTemplates {
  return new Map(
    Array.isArray(answers) ? answers.map((each) => [each, undefined]) : Object.entries(answers),
  );
}
