// `list`, `count` and `countBy` as programs call them. Each is a generator that yields its questions and takes their
// results, so that a client, which waits, and a rig, which does not, share the checks and the shape of the result.

import type { AnyMessage } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
import { type FailedEntity, type Page, type Results, validateInspection } from "./inspection.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  type CountProgress,
  largestCounts,
  type ListQuery,
  type ValueCount,
} from "./list_steps.ts";

export type ListCall<Result> = Generator<AnyMessage, Result, unknown>;

/** Makes the error that a call throws. */
export type ErrorOf = (why: string, code: "invalid" | "tooLarge", field?: string) => Error;

type Listed = { entities: readonly unknown[]; failed?: readonly FailedEntity[]; next?: string };

/** @param warn Gets a warning for each unknown option. Programs pass on objects with further fields, so that is no error. */
export function* listCall(
  options: object,
  errorOf: ErrorOf,
  warn?: (warning: string) => void,
): ListCall<Listed> {
  const { where, orderBy, limit, after, offset, ask, ...others } = fieldsOf(options);
  const known = { where, orderBy, limit, after, offset, ask };
  const unknownOptions = Object.keys(others)
    .filter((name) => others[name] !== undefined && !Object.hasOwn(fieldsOf(where), name));
  const progress = beginList(
    checked(unknownOptions.length > 0 ? { ...known, unknownOptions } : known, errorOf),
  );
  while (progress.question !== undefined) {
    const result = yield { ...progress.question, type: "ovid.list" } as AnyMessage;
    advanceList(progress, result as Page<unknown>);
  }
  for (const name of unknownOptions) {
    const expected = `expected one of ${Object.keys(known).join(", ")}`;
    warn?.(`list() ignores the option ${JSON.stringify(name)}, ${expected}`);
  }
  const { items, ...rest } = progress.page;
  return { entities: items, ...rest };
}

export function* countCall(options: object, errorOf: ErrorOf): ListCall<number> {
  refuseUnknown(options, ["where"], errorOf);
  const { where } = fieldsOf(options);
  return (yield* completed(beginCount(checked({ where }, errorOf)), errorOf)).count;
}

export function* countByCall(
  by: string,
  options: object,
  errorOf: ErrorOf,
): ListCall<ValueCount[]> {
  if (typeof by !== "string") {
    throw errorOf("countBy: expected the name of a field", "invalid", "countBy");
  }
  refuseUnknown(options, ["where", "limit"], errorOf);
  const given = fieldsOf(options);
  const { limit, ...filter } = checked({ where: given.where, limit: given.limit }, errorOf);
  return largestCounts(yield* completed(beginCount({ ...filter, by }), errorOf), limit);
}

function* completed(progress: CountProgress, errorOf: ErrorOf): ListCall<CountProgress> {
  while (progress.question !== undefined) {
    const result = yield { ...progress.question, type: "ovid.count" } as AnyMessage;
    advanceCount(progress, result as Results["ovid.count"]);
  }
  if (progress.problem !== undefined) throw errorOf(progress.problem, "tooLarge");
  return progress;
}

/** Without this check, `count({ status })` would count all entities. */
function refuseUnknown(options: unknown, known: readonly string[], errorOf: ErrorOf): void {
  if (typeof options !== "object" || options === null) {
    throw errorOf("the options are not an object, expected one such as { where }", "invalid");
  }
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw errorOf(
    `unknown option ${JSON.stringify(unknown)}, expected ${known.join(" or ")}`,
    "invalid",
  );
}

/** A valid copy of the options, since the program may change its own between two steps. */
function checked(options: Record<string, unknown>, errorOf: ErrorOf): ListQuery {
  // JSON would drop such a condition, and the filter would find the entities of all customers.
  const [missing] = Object.entries(options.where ?? {}).find(([, value]) => value === undefined) ??
    [];
  const problem = missing === undefined
    ? validateInspection({ ...options, type: "ovid.list" })
    : { why: `where ${missing} is undefined, expected a value` };
  if (problem !== undefined) throw errorOf(problem.why, "invalid", problem.field);
  return copyJson(options);
}
