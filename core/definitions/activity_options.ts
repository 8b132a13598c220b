// Checks the options of an activity. `ActivityDeclaration` declares them, and the compiler asks for
// a check of each one here.

import type { ActivityOption, ActivityQueue } from "../contract/activity.ts";
import { timerMsMax } from "../contract/agent.ts";
import { fieldsOf, isObject, mapValues } from "../data/record.ts";
import { type OptionTable, validateOptions } from "../text/option_table.ts";

/** Returns what is wrong with an option's value, in words that begin with the option's name. */
type OptionCheck = (value: unknown, option: string) => string | undefined;

const numberUpTo = (most: number): OptionCheck => (value, option) =>
  typeof value === "number" && value >= 1 && value <= most
    ? undefined
    : `${option} is ${value}, expected a number from 1 to ${most}`;

export const activityOptionChecks: Readonly<Record<ActivityOption, OptionCheck>> = {
  timeoutMs: numberUpTo(timerMsMax),
  attempts: numberUpTo(Infinity),
  retryMs: numberUpTo(timerMsMax),
  retryMsMax: numberUpTo(timerMsMax),
  concurrency: numberUpTo(Infinity),
  perSecond: validatePerSecond,
  queue: validateQueue,
};

const queueOptions: OptionTable<ActivityQueue> = {
  by: true,
  concurrency: true,
};

const declarationOptions = {
  input: true,
  output: true,
  ...mapValues(activityOptionChecks, () => true),
};

/** Returns the first mistake in the options of the activity at `path`; undefined if all are valid. */
export function validateActivityOptions(declared: object, path: string): string | undefined {
  const options = fieldsOf(declared);
  const queue = isObject(options.queue) ? options.queue : undefined;
  const unknown = validateOptions(options, declarationOptions, path) ??
    validateOptions(queue, queueOptions, `${path}.queue`);
  if (unknown !== undefined) return unknown;
  for (const [option, check] of Object.entries(activityOptionChecks)) {
    const problem = options[option] === undefined ? undefined : check(options[option], option);
    if (problem !== undefined) return `${path}.${problem}`;
  }
}

function validatePerSecond(value: unknown): string | undefined {
  if (typeof value === "number" && value > 0) return undefined;
  const found = typeof value === "number" || value === null
    ? value
    : typeof value === "string"
    ? JSON.stringify(value)
    : `of type ${typeof value}`;
  return `perSecond is ${found}, expected a number above 0, such as 25, or 1 / 60 for one a minute`;
}

/** Each admission to a queue counts up to this many rows. */
const queueConcurrencyMax = 1000;

function validateQueue(queue: unknown): string | undefined {
  const { by, concurrency = 1 } = fieldsOf(queue);
  if (typeof by !== "function") {
    return "queue.by is not a function; write queue: { by: (input, key) => key }";
  }
  const count = Number.isInteger(concurrency) ? Number(concurrency) : 0;
  if (concurrency === Infinity || (count >= 1 && count <= queueConcurrencyMax)) return undefined;
  return `queue.concurrency is ${concurrency}, expected a whole number from 1 to ${queueConcurrencyMax}, or Infinity`;
}
