// The rule that `index`, `search`, `apply` and `upgrade` read neither the clock nor random numbers.
// They run again after a restart and on each replica, and must give the same result there. A box
// enforces the rule in box/isolation/pure_guards.ts, and the simulator in sim/world/ambient.ts.

/** What a global function reads. */
export type Reading = "chance" | "timeOfDay" | "clock";

/** The global functions that the rule forbids, by their owner. `Date` without arguments is another. */
export const impureFunctions:
  readonly (readonly [owner: string, names: readonly string[], Reading])[] = [
    ["Math", ["random"], "chance"],
    ["crypto", ["getRandomValues", "randomUUID"], "chance"],
    ["Date", ["now"], "timeOfDay"],
    ["performance", ["now"], "clock"],
    ["process.hrtime", ["bigint"], "clock"],
    ["process", ["hrtime", "uptime"], "clock"],
    [
      "Temporal.Now",
      ["instant", "plainDateISO", "plainDateTimeISO", "plainTimeISO", "zonedDateTimeISO"],
      "timeOfDay",
    ],
  ];

const inState = "Let a handler store ctx.wallNow or ctx.random() in the state";

/** For each function, why the rule holds and what to do. */
const advice = {
  index: `its result is stored. ${inState}. ` +
    "To list what is overdue, index the time, and compare it in the list: where: { due: { lt: now } }",
  search: `its result is stored. ${inState}`,
  apply:
    "it runs again at each restart. Let the handler put ctx.wallNow or ctx.random() into the record. " +
    "Stored records are kept; give them a fixed value, as in record.at ?? 0",
  upgrade: "it may run more than once for the same data. " +
    "Use a fixed value, or leave the field empty until a handler sets it",
} as const;

type PureName = keyof typeof advice;

/** The function that is running under the rule, if any. A guard reads it at each call. */
// deno-lint-ignore ovid/pure -- The guards act on a whole thread, so this belongs to the thread.
export let runningPure: PureName | undefined;

/** The message that refuses a call such as `Date.now()`; undefined unless the rule holds just now. */
export const describeImpureCall = (call: string): string | undefined =>
  runningPure && `${runningPure}() must not call ${call}, since ${advice[runningPure]}`;

/** Calls an author's function under the rule. */
export function callPure<A extends unknown[], T>(
  name: PureName,
  own: (...args: A) => T,
  self: unknown,
  ...args: A
): T {
  const before = runningPure;
  runningPure = name;
  try {
    return own.apply(self, args);
  } finally {
    runningPure = before;
  }
}

/** Lifts the rule after an interruption, which runs no `finally`. */
export function endPureCode(): void {
  runningPure = undefined;
}
