// Reads points.json, which says what each test is worth and how it is run. It has no side effects.

import { z } from "zod";
import { readJson } from "../core/config/json.ts";
import { decodeSavedJson } from "../core/config/saved_json.ts";
import { oneOf, quote, show, showPath } from "../core/text/wording.ts";
import { visibilities } from "./report.ts";
import type { Field } from "../core/config/field.ts";

// Some gradebooks take only whole numbers.
const whole = (min: number, max: number) => {
  const error = `a whole number from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
};

const seedError = 'a whole number from 0 on, or "secret"';

const worthSchema = z.strictObject({
  points: whole(0, 1000).default(1),
  visibility: z.enum(visibilities, { error: oneOf(visibilities) }).default("visible"),
  /** Whether a wrong output earns points for the lines that are right. */
  partial: z.boolean({ error: "true or false" }).default(false),
  seconds: whole(1, 3600).exactOptional(),
  /** The seed from which the script is generated; see drawn_script.ts. */
  seed: z.union([z.int().min(0, { error: seedError }), z.literal("secret")], { error: seedError })
    .exactOptional(),
  /** How many seeds of a simulation are run. */
  runs: whole(1, 1_000_000).exactOptional(),
});

const keys = Object.keys(worthSchema.shape);
const depthMax = 8;

/** What a test is worth, and how it is run. */
export type Worth = Readonly<z.infer<typeof worthSchema>>;

/** The settings of a test that points.json does not name. */
export const worthDefault: Worth = worthSchema.parse({});

type Fail = (offset: number, why: string) => void;

/**
 * Parses points.json into the settings of each test, keyed by its name.
 *
 * @param tests The names of the tests that have a file of their own.
 * @throws {SyntaxError} with the line of each mistake, such as a test that has neither a file nor a
 * seed.
 */
export function parsePoints(
  bytes: Uint8Array,
  file: string,
  tests: readonly string[],
): ReadonlyMap<string, Worth> {
  // No warning about a guessed encoding is needed: a wrongly decoded name matches no test, which is
  // an error.
  const text = decodeSavedJson(bytes, file, { onGuess() {} });
  const mistakes: string[] = [];
  const fail: Fail = (offset, why) =>
    mistakes.push(`line ${text.slice(0, offset).split("\n").length}: ${why}`);
  const root = readJson(text, depthMax, (_path, offset, { found, wanted }) => {
    fail(offset, `it ${found}, expected ${wanted}`);
  });
  const worth = new Map<string, Worth>();
  if (root !== undefined && root.kind !== "object") {
    fail(root.offset, `it is ${show(root.value)}, expected an object with the names of tests`);
  }
  for (const member of root === undefined ? [] : distinct(root, fail)) {
    const mine = readWorth(member, fail);
    if (mine === undefined) continue;
    const { key: name, keyOffset: offset } = member;
    worth.set(name, mine);
    if (mine.seed === undefined && !tests.includes(name)) {
      fail(offset, `there is no test ${quote(name)}, expected ${oneOf(tests)}`);
    } else if (mine.seed !== undefined && tests.includes(name)) {
      fail(offset, `test ${quote(name)} has a seed and a file, expected one of them`);
    }
  }
  if (mistakes.length === 0) return worth;
  throw new SyntaxError(`Cannot read ${JSON.stringify(file)}: ${mistakes.join("; ")}`);
}

/**
 * The members of an object without duplicates. A key that appears twice with different values is an
 * error.
 */
function distinct(object: Field, fail: Fail): Field[] {
  for (const { key, keyOffset, value } of object.members) {
    if (JSON.stringify(value) === JSON.stringify(object.get(key)?.value)) continue;
    fail(keyOffset, `duplicate key ${quote(key)}, with another value`);
  }
  return object.members.filter((member) => member === object.get(member.key));
}

function readWorth(test: Field, fail: Fail): Worth | undefined {
  const { key: name, keyOffset, value } = test;
  const isShort = test.kind !== "object";
  const members = isShort ? [{ key: "points", keyOffset, value }] : distinct(test, fail);
  const entries = members.map(({ key, value }) => [key, value] as const);
  const parsed = worthSchema.safeParse(Object.fromEntries(entries));
  for (const { key, keyOffset: offset, value } of members) {
    const issue = parsed.error?.issues.find(({ path }) => path[0] === key);
    if (!keys.includes(key)) {
      fail(offset, `${showPath([name])} has the key ${quote(key)}, expected ${oneOf(keys)}`);
    } else if (issue !== undefined) {
      const wanted = issue.message + (isShort ? `, or an object with ${keys.join(", ")}` : "");
      const path = showPath(isShort ? [name] : [name, key]);
      fail(offset, `${path} is ${show(value)}, expected ${wanted}`);
    }
  }
  return parsed.data;
}
