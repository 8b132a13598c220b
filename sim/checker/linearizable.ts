// Checks whether a history is linearizable: whether all answers can be explained by operations that
// happened one after the other, each at some moment between its invocation and its answer. The
// search is bounded; if it ends without an answer, it says so.

import { plural } from "../../core/text/wording.ts";
import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { anyResult, type Call } from "./history.ts";
import { findClash, type Premise } from "./clash.ts";
import type { Model } from "./model.ts";
import { preparePart } from "./part.ts";
import { explain } from "./explain.ts";
import type { CheckerBudget } from "./search.ts";
import { formatMs } from "../world/event.ts";

/** The limits of a check. */
export interface CheckLimits {
  /** How often the search may look at an operation, in total. This bounds the time. */
  readonly stepsMax?: number;
  /** How many configurations are remembered for one part of the history. This bounds the memory. */
  readonly configurationsMax?: number;
  /**
   * Like `stepsMax`, for shrinking a failure. Default: in proportion to what the search has cost; 0
   * turns shrinking off.
   */
  readonly shrinkStepsMax?: number;
}

/** The default limit of steps, which take about ten seconds. */
export const stepsMaxDefault = 100_000_000;

/** The default limit of configurations, which take about half a gigabyte. */
export const configurationsMaxDefault = 3_000_000;

/**
 * Each attempt to shrink a failure may cost `shrinkStepsMin` steps, plus `shrinkShare` of the steps
 * that it took to find.
 */
const shrinkStepsMin = 2_000_000;
const shrinkShare = 0.5;

/** The result of a check. */
export type Verdict =
  | { readonly kind: "linearizable" }
  | {
    readonly kind: "not linearizable";
    /** The part of the state, as the model names it; empty if there is only one. */
    readonly part: string;
    /** How many calls concern the part. */
    readonly calls: number;
    /**
     * At least this many of the part's answers, in the order in which they came, can be explained
     * together.
     */
    readonly explainedAnswers: number;
    /** What the contradiction relies on besides the answers in `clash`. */
    readonly premise: Premise;
    /**
     * The calls whose answers contradict each other, in the order of invocation. If `isSmallest`,
     * the answers can be explained once any one of them is dropped.
     */
    readonly clash: readonly Call[];
    /**
     * Other calls that were considered. The contradiction remains whatever they answered. Unless
     * the premise is "times", it also remains if each of them happened at any time after its
     * invocation, or never.
     */
    readonly others: readonly Call[];
    /** Whether the contradiction was made as small as possible within the limits. */
    readonly isSmallest: boolean;
  }
  | {
    readonly kind: "unknown";
    readonly part: string;
    readonly calls: number;
    /** How many answers, in the order in which they came, the best attempt could explain. */
    readonly explainedAnswers: number;
    readonly limit: "stepsMax" | "configurationsMax";
  };

/**
 * Decides whether a history is linearizable, part by part, the small parts first.
 *
 * @example A read that gives what was already overwritten.
 * ```ts
 * import { checkLinearizable } from "./linearizable.ts";
 * import { kvModel } from "./model.ts";
 *
 * const put = (value: string, invokeUs: number, returnUs: number) => ({
 *   client: "c1",
 *   operation: { kind: "put", key: "x", value },
 *   result: { kind: "stored" },
 *   invokeUs,
 *   returnUs,
 * });
 * const get = {
 *   client: "c2",
 *   operation: { kind: "get", key: "x" },
 *   result: { kind: "value", value: "1" },
 *   invokeUs: 50,
 *   returnUs: 60,
 * };
 * const verdict = checkLinearizable([put("1", 10, 20), put("2", 30, 40), get], kvModel);
 * console.log(verdict.kind); // not linearizable
 * ```
 *
 * @throws {RangeError} if a call returns before it is invoked, or a time is not a whole number.
 */
export function checkLinearizable<S>(
  history: readonly Call[],
  model: Model<S>,
  limits: CheckLimits = {},
): Verdict {
  const { stepsMax = stepsMaxDefault, configurationsMax = configurationsMaxDefault } = limits;
  // One budget for all parts: with one for each, many hard parts could take many times as long.
  let stepsLeft = stepsMax;
  const shrinkBudget = {
    steps: limits.shrinkStepsMax ?? stepsMax,
    configurations: configurationsMax,
  };
  let unknown: Verdict | undefined;
  for (const [part, calls] of partsOf(history, model)) {
    const budget: CheckerBudget = { steps: stepsLeft, configurations: configurationsMax };
    const finding = explain(preparePart(calls, model), budget);
    const cost = stepsLeft - budget.steps;
    stepsLeft = Math.max(budget.steps, 0);
    if (finding.explained === "yes") continue;
    const found = findClash(
      calls,
      model,
      finding,
      shrinkBudget,
      shrinkStepsMin + shrinkShare * cost,
    );
    const explainedAnswers = finding.answers;
    if (found !== undefined) {
      return { kind: "not linearizable", part, calls: calls.length, explainedAnswers, ...found };
    }
    const limit = stepsLeft === 0 ? "stepsMax" : "configurationsMax";
    unknown ??= { kind: "unknown", part, calls: calls.length, explainedAnswers, limit };
  }
  return unknown ?? { kind: "linearizable" };
}

/**
 * The parts of a history, the small ones first, so that a hard one does not use up the budget of
 * the others.
 */
function partsOf<S>(history: readonly Call[], model: Model<S>): [string, Call[]][] {
  history.forEach(requireTimes);
  const parts = Map.groupBy(history, ({ operation }) => model.partition?.(operation) ?? "");
  for (const calls of parts.values()) calls.sort((a, b) => a.invokeUs - b.invokeUs);
  return [...parts].sort(([, a], [, b]) => a.length - b.length);
}

function requireTimes({ client, invokeUs, returnUs, result }: Call): void {
  const isOrdered = Number.isSafeInteger(invokeUs) && invokeUs >= 0 &&
    (returnUs === undefined || (Number.isSafeInteger(returnUs) && returnUs >= invokeUs));
  if (!isOrdered) {
    throw new RangeError(
      `Cannot check history: a call of ${JSON.stringify(client)} lasts from ${invokeUs} to ` +
        `${returnUs} us, expected whole numbers, ascending from 0`,
    );
  }
  assert((result === undefined) === (returnUs === undefined), "an answer has a result and a time");
}

/** How many calls are shown in each list of a verdict. */
const shownMax = 10;

export function shownOthers(verdict: Verdict): readonly Call[] {
  return verdict.kind === "not linearizable" ? verdict.others.slice(-shownMax) : [];
}

/** Describes a verdict for people, as lines without line breaks. */
export function verdictLines(verdict: Verdict): string[] {
  if (verdict.kind === "linearizable") return ["The history is linearizable"];
  const { part, calls } = verdict;
  const on = part === "" ? "" : ` on ${JSON.stringify(part)}`;
  const where = plural(calls, "call") + on;
  if (verdict.kind === "unknown") {
    return [
      `Cannot tell whether the history is linearizable: ${where} reached the limit of ` +
      `${verdict.limit}; the first ${verdict.explainedAnswers} answers are fine`,
    ];
  }
  const { clash, others, isSmallest, premise } = verdict;
  const lines = [
    `The history is not linearizable: ${
      calls === 1
        ? `the only call${on} cannot get this answer`
        : `no order of these ${where} gives these answers`
    }`,
    `${clashTitle(clash.length, isSmallest)}${
      premise === "nothing" ? ", whatever happened before" : ""
    }:`,
    ...callLines(clash),
  ];
  if (others.length > 0) {
    const how = premise === "times" ? "whatever they answered" : "in any order";
    lines.push(`The other calls do not explain it, ${how}:`, ...callLines(others));
  }
  return lines;
}

/** Formats the last `shownMax` calls of a list. */
function callLines(calls: readonly Call[]): string[] {
  const hidden = calls.length - shownMax;
  const lines = calls.slice(-shownMax).map((call) => callLine(call));
  return hidden > 0 ? [...lines, `  and ${hidden} before them`] : lines;
}

function clashTitle(count: number, isSmallest: boolean): string {
  if (!isSmallest) return `Some of these ${count} answers contradict each other`;
  if (count === 1) return "This answer cannot be right";
  return `These ${count} answers cannot ${count === 2 ? "both" : "all"} be right`;
}

// Formats a call, with times in milliseconds as in a story, so that the call can be found there.
export function callLine(call: Call, show: (value: Json) => string = JSON.stringify): string {
  const { client, operation, result, invokeUs, returnUs } = call;
  const answer = result === undefined
    ? "no answer"
    : result === anyResult
    ? "an answer that is not judged"
    : show(result);
  const until = returnUs === undefined ? "" : formatMs(returnUs);
  return `  ${client}  ${formatMs(invokeUs)}..${until} ms  ${show(operation)}  ${answer}`;
}
