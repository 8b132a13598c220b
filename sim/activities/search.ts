// Runs the trials of `checkActivities`. Those with the fewest faults come first, so that a failure
// has a short story.

import { fieldsOf, mapValues } from "../../core/data/record.ts";
import { allFaults, choices, mainFaults } from "./faults.ts";
import type { ActivitiesSummary, ActivityFunctions } from "./options.ts";
import { MockServer, type MockServerOptions, textOf } from "./server.ts";
import { divertFetch } from "./surroundings.ts";
import { ActivityTrial, type ActivityUnderTest, type TrialChoices } from "./trial.ts";
import {
  actsOf,
  failure,
  type FaultFreeOutcome,
  requireDistinct,
  requireOwnKeys,
  requireSound,
  requireUsable,
} from "./verdicts.ts";
import { validateOptions } from "../../core/text/option_table.ts";

/** How many orders of concurrent calls are tried for each input. */
const ordersMax = 120;
/** How many sequences of several faults are tried for each input. */
const sequencesMax = 2000;

export async function search(
  activities: ActivityFunctions,
  given: unknown,
): Promise<ActivitiesSummary> {
  const problem = validateCheck(activities, given);
  if (problem !== undefined) throw new TypeError(`Cannot check activities: ${problem}`);
  const options = given as MockServerOptions;
  const { key = "entity-1", agent, durable } = options;
  const summary = { trials: 0, isComplete: true };
  const shared = { activities, key, agent, durable, idempotencyKey: "run-1" };
  using _diverted = divertFetch();
  for (const [name, inputs = []] of Object.entries(options.inputs)) {
    const runs = inputs.map((input) => ({ ...shared, name, input }));
    await requireCalls(runs, options);
    for (const run of runs) {
      const { trials, isComplete } = await tryFaults(run, options);
      summary.trials += trials;
      summary.isComplete &&= isComplete;
      await trySecondRuns(run, runs, options);
    }
  }
  return summary;
}

const play = (run: ActivityUnderTest, options: MockServerOptions, plan?: TrialChoices) =>
  new ActivityTrial(run, new MockServer(options), plan).play();

/**
 * Checks that the activity calls `fetch`, and ends if nothing fails. These first runs also fill the
 * module's caches, such as that of a token.
 */
async function requireCalls(
  runs: readonly ActivityUnderTest[],
  options: MockServerOptions,
): Promise<void> {
  let hasCalled = false;
  for (const run of runs) {
    const trial = await play(run, options);
    const hasEnded = trial.results.length > 0 && trial.stuck === undefined;
    hasCalled ||= trial.exchanges.length > 0;
    if (!hasCalled && (!hasEnded || run === runs.at(-1))) {
      const cause =
        "its URL is not set, it uses another client, or it has kept fetch in a variable. " +
        "Give a library `(...args) => fetch(...args)`";
      throw failure(trial, "makes no call through the global fetch, so nothing was checked", cause);
    }
    if (hasEnded) continue;
    const cause = "serve() lacks this request, or a refusal is not thrown as a NonRetryableError";
    throw failure(trial, "does not end, though nothing fails", trial.stuck ?? cause);
  }
}

async function expectedOf(
  run: ActivityUnderTest,
  options: MockServerOptions,
): Promise<FaultFreeOutcome> {
  const trials: [ActivityTrial, ...ActivityTrial[]] = [await play(run, options)];
  requireUsable(trials[0]);
  requireOwnKeys(trials[0]);
  for (const overtake of choices(Infinity)) {
    if (trials.push(await play(run, options, { overtake })) > ordersMax) break;
  }
  return { initial: new MockServer(options).effects, trials };
}

async function tryFaults(
  run: ActivityUnderTest,
  options: MockServerOptions,
): Promise<ActivitiesSummary> {
  const expected = await expectedOf(run, options);
  // Try a crash and a repeated attempt first. An activity with a random idempotency key differs in
  // every trial, and this one shows the real harm.
  let crashes = 0;
  const repeated = await play(run, options, { crashes: () => crashes++ === 0 });
  if (actsOf(repeated).length > actsOf(expected.trials[0]).length) {
    requireSound(repeated, expected, options);
  }
  let trials = 0;
  let sequences = 0;
  for (let count = 1; count <= (options.faultsMax ?? 2); count++) {
    const faults = count === 1 ? allFaults : mainFaults;
    for (const choose of choices(count)) {
      if (count > 1 && sequences++ === sequencesMax) return { trials, isComplete: false };
      const plan = { fault: () => choose(faults), crashes: () => choose([true]) ?? false };
      requireSound(await play(run, options, plan), expected, options);
      trials++;
    }
  }
  return { trials, isComplete: true };
}

async function trySecondRuns(
  run: ActivityUnderTest,
  all: readonly ActivityUnderTest[],
  options: MockServerOptions,
): Promise<void> {
  const ofEntity = options.oncePerEntity?.includes(run.name) ? [] : all;
  for (const other of [...ofEntity, { ...run, key: `${run.key}2` }]) {
    const next = { ...other, idempotencyKey: "run-2" };
    // The server may throw for the invented second entity, which is no mistake of the activity.
    const alone = await play(next, options).catch((error) => {
      if (next.key === run.key) throw error;
    });
    if (alone === undefined) continue;
    const first = await play(run, options);
    const entity = next.key === run.key ? "the same entity" : "another entity";
    first.server.story.push(`${entity} runs ${next.name}(${textOf(next.input, "ordered")})`);
    requireDistinct(first, await new ActivityTrial(next, first.server).play(), alone);
  }
}

function validateCheck(activities: unknown, options: unknown): string | undefined {
  const isFunction = (value: unknown) => typeof value === "function";
  const given = fieldsOf(options);
  const inputs = fieldsOf(given.inputs);
  const rules: { [K in keyof MockServerOptions]-?: [string, (value: unknown) => boolean] } = {
    state: ["a function", isFunction],
    serve: ["a function", isFunction],
    inputs: ["the inputs of at least one activity", () => Object.keys(inputs).length > 0],
    effects: ["a function", isFunction],
    isTrue: ["a function", isFunction],
    oncePerEntity: [
      "a list of names in inputs",
      (names) => Array.isArray(names) && names.every((name) => name in inputs),
    ],
    key: ["a string", (key) => typeof key === "string"],
    durable: ["any state", () => true],
    agent: ["the definition of an agent", (agent) => fieldsOf(agent).protocol !== undefined],
    faultsMax: ["a whole number from 1", (count) => Number.isInteger(count) && Number(count) >= 1],
  };
  const unknown = validateOptions(given, mapValues(rules, () => true));
  if (unknown !== undefined) return unknown;
  for (const [name, [expected, fits]] of Object.entries(rules)) {
    if (given[name] === undefined && !["state", "serve", "inputs"].includes(name)) continue;
    if (!fits(given[name])) {
      return `${name} is ${textOf(given[name], "ordered")}, expected ${expected}`;
    }
  }
  for (const [name, list] of Object.entries(inputs)) {
    if (!isFunction(fieldsOf(activities)[name])) {
      return `there is no activity ${JSON.stringify(name)}; pass the default export of its module`;
    }
    if (!Array.isArray(list) || list.length === 0) {
      return `inputs.${name} is ${textOf(list, "ordered")}, expected a list of at least one input`;
    }
  }
  const [one, other] = [0, 1].map(() => (options as MockServerOptions).state());
  if (one instanceof Promise) return "state() returns a promise, expected the state itself";
  const isShared = typeof one === "object" && one !== null && one === other;
  return isShared ? "state() returns the same object each time, expected a new one" : undefined;
}
