// Compares trials with those that have no faults, and names the likely cause of a difference.

import type { AttemptOutcome } from "../../core/activities/attempt_outcome.ts";
import { printable } from "../../core/text/escape.ts";
import { type MockServerOptions, textOf } from "./server.ts";
import { type ActivityTrial, type ActivityUnderTest, describeOutcome } from "./trial.ts";
import { declarationOf } from "../../core/contract/activity.ts";
import { copyJson } from "../../core/data/data.ts";
import { trimResult } from "../../core/schema/trim_result.ts";
import { withoutSecrets } from "../../transport/redaction.ts";

/** What a run does when nothing fails. */
export interface FaultFreeOutcome {
  /** The server's effects before the run. */
  readonly initial: string;
  /** The trials without faults: one for each order of the run's concurrent calls. */
  readonly trials: readonly [ActivityTrial, ...ActivityTrial[]];
}

const linesMax = 20;
const columnsMax = 300;

export function failure(
  { run, server }: ActivityTrial,
  what: string,
  cause: string,
  expected?: ActivityTrial,
): Error {
  const story = [...server.story];
  const excess = story.length - linesMax;
  if (excess > 1) story.splice(linesMax / 2, excess, `(${excess} more lines)`);
  const clip = (whole: string) => {
    const text = withoutSecrets(whole);
    return text.length > columnsMax ? `${text.slice(0, columnsMax)}...` : text;
  };
  const effects = withoutSecrets(server.effects);
  const wanted = withoutSecrets(expected?.server.effects ?? "");
  // Long states are shown from shortly before their first difference.
  const differsAt = effects.split("").findIndex((each, at) => each !== wanted[at]);
  const show = (text: string) =>
    clip(differsAt > columnsMax / 2 ? `...${text.slice(differsAt - 60)}` : text);
  const lines = [
    `Activity ${run.name}(${clip(textOf(run.input, "ordered"))}) ${what}`,
    ...story.map((line) => `  ${clip(line)}`),
    `The server has: ${show(effects)}`,
    ...expected?.results.map((result) =>
      `Without faults: ${show(wanted)}, and it ${clip(describeOutcome(result))}`
    ) ?? [],
    `Likely cause: ${cause}`,
  ];
  return new Error(lines.map(withoutSecrets).map(printable).join("\n"));
}

export const actsOf = ({ exchanges }: ActivityTrial) =>
  exchanges.filter(({ hasActed }) => hasActed);

/**
 * The part of a result that trials must agree on. It omits the wording of a refusal, and the fields
 * that `output` drops.
 */
function comparedPartOf({ agent, name }: ActivityUnderTest, result: AttemptOutcome): string {
  if (result.type === "failed") return "refused";
  if (result.unstorable) return "unstorable";
  const schema = agent && declarationOf(agent, name)?.output;
  const { value } = (schema && trimResult(schema, result.value, copyJson)) ?? result;
  return `returns ${textOf(value, "ordered")}`;
}

const hasResult = ({ run, results }: ActivityTrial, result: AttemptOutcome): boolean =>
  results.some((each) => comparedPartOf(run, each) === comparedPartOf(run, result));

/** @throws {Error} unless the trial has ended with the expected effects, and only true results. */
export function requireSound(
  trial: ActivityTrial,
  { initial, trials }: FaultFreeOutcome,
  options: MockServerOptions,
): void {
  const { server: { effects, state }, results, run: { name, input } } = trial;
  const [usual] = trials;
  if (trial.stuck !== undefined || results.length === 0) {
    const cause = trial.stuck ?? "it takes the server's answer to a repeated request for an error";
    throw failure(trial, "does not end once the faults are over", cause, usual);
  }
  const alike = trials.filter(({ server }) => server.effects === effects);
  if (alike.length === 0 && actsOf(trial).length > actsOf(usual).length && effects !== initial) {
    throw failure(trial, "acts more than once", causeOfRepetition(trial), usual);
  }
  for (const result of results) {
    if (alike.some((each) => hasResult(each, result))) continue;
    const isTrue = result.type === "failed"
      ? effects === initial
      : !result.unstorable && (alike.length > 0 || effects === initial) &&
        !hasResult(usual, result) &&
        options.isTrue?.(result.value, state, { name, input });
    if (isTrue) continue;
    const what = result.type === "failed"
      ? "fails for good, though the server has acted"
      : hasResult(usual, result)
      ? "ends with other effects than it should have"
      : "returns a wrong result";
    throw failure(trial, what, causeOfResult(trial, result), usual);
  }
}

/** @throws {Error} if a trial without faults has a result that would wait for repair in a box. */
export function requireUsable(trial: ActivityTrial): void {
  if (!trial.results.some((result) => result.type === "done" && result.unstorable)) return;
  // Without the definition, nothing tells which fields `output` drops.
  if (trial.run.agent?.activities === undefined) return;
  const cause = "its result and `output` disagree, or a field that `output` keeps is not JSON";
  throw failure(trial, "returns a result that would wait for repair", cause);
}

function causeOfRepetition(trial: ActivityTrial): string {
  const acts = actsOf(trial);
  const repeated = acts.filter((act) =>
    acts.some((other) => other !== act && other.target === act.target)
  );
  const suspects = repeated.length > 0 ? repeated : acts;
  if (
    suspects.some(({ key, text }) => key === undefined && !text.includes(trial.run.idempotencyKey))
  ) {
    return "a request lacks the idempotency key. Send the idempotencyKey of the activity's context";
  }
  if (new Set(suspects.map(({ key, text }) => key ?? text)).size === suspects.length) {
    return "the key differs between attempts. Make it of idempotencyKey, with no attempt, time or random number";
  }
  return "the server does not read the key where it is sent. If it only logs or counts requests, leave that out with `effects`";
}

function causeOfResult(
  { faults, hasCrashed, exchanges }: ActivityTrial,
  result: AttemptOutcome,
): string {
  const fault = faults.at(-1);
  if (fault === undefined && !hasCrashed) {
    return "nothing has failed, so the activity or serve() uses the time, a random number or a variable " +
      "outside state(). If that is right, allow for it with `effects` and `isTrue`";
  }
  const isRepeated = new Set(exchanges.map(({ text }) => text)).size < exchanges.length;
  if (fault === undefined || fault.kind === "overlap" || (isRepeated && fault.kind === "lost")) {
    return "it misreads what an earlier attempt has done. If its value is right too, say so with `isTrue`";
  }
  const what = fault.kind === "status"
    ? `a ${fault.status}`
    : fault.kind === "late"
    ? "a timeout"
    : "a broken connection";
  return `${what} is ${
    result.type === "failed" ? "taken for a refusal" : "swallowed"
  }. It does not tell ` +
    "whether the server has acted, so throw an ordinary Error, and the attempt is repeated";
}

/**
 * @throws {Error} if the server has answered a call as a repetition of another call of the same
 *   attempt.
 */
export function requireOwnKeys(trial: ActivityTrial): void {
  for (const { key, text, body } of actsOf(trial)) {
    if (key === undefined || body.length === 0) continue;
    const isShared = trial.exchanges.some((other) =>
      other.key === key && other.text !== text && !other.hasActed &&
      other.method === "POST" &&
      other.body.join() === body.join()
    );
    if (!isShared) continue;
    const cause = "they have the same key. Give each call its own, such as `${idempotencyKey}-fee`";
    throw failure(trial, "makes two calls that the server takes for one", cause);
  }
}

/**
 * Checks that the server does not mistake a second run for a repetition of the first. A second run
 * may rightly change nothing, as when it sets the same value. So it fails only if it also reuses
 * the first run's key, or claims a success whose effects are missing.
 *
 * @param second The trial that has followed `first` on the same server.
 * @param alone The second run on a new server.
 */
export function requireDistinct(
  first: ActivityTrial,
  second: ActivityTrial,
  alone: ActivityTrial,
): void {
  const keys = actsOf(first).map(({ key }) => key).filter((key) => key !== undefined);
  const sharesKey = second.exchanges.some(({ key, hasActed }) =>
    key !== undefined && !hasActed && keys.includes(key)
  );
  const isDropped = actsOf(second).length === 0 && alone.server.effects !== second.server.effects &&
    (first.run.input !== second.run.input || first.run.key !== second.run.key) &&
    !second.exchanges.some(({ text, key }) =>
      key !== undefined || text.includes(second.run.idempotencyKey)
    ) &&
    second.results.some((result) => result.type === "done" && hasResult(alone, result));
  if (actsOf(alone).length === 0 || !(sharesKey || isDropped)) return;
  const advice = first.run.key === second.run.key
    ? ". If that is meant, list the activity in `oncePerEntity`"
    : "";
  const cause =
    `the key is missing, or made of the entity or the input instead of idempotencyKey${advice}`;
  throw failure(first, "is run twice, and the server takes both runs for one", cause);
}
