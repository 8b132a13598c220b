// The time limit of users' code, as hosts and stores see it. They have no clock, so the program that owns the thread
// enforces it: see box/isolation/time_limit/. Without such a program, code runs for as long as it takes.

import type { AnyMessage } from "./message.ts";

/** The default of `handlerMs` in an agent's entry. With `boxes`, a loop holds up a whole group. */
export const handlerMsDefault = { box: 25_000, boxes: 10_000 } as const;

/** One call of a user's code. */
export interface LimitedCall {
  /** With `name`, what is called: `message` and `add`, or `function` and `index`. */
  readonly kind: string;
  readonly name: string;
  /** The key of its entity. */
  readonly key?: string | undefined;
  readonly message?: AnyMessage;
  /** The other values that the code gets, such as the input and the result of an activity. */
  readonly values?: readonly unknown[];
  /** A 32-bit number that all runs for one request share, or for work until it fails. */
  readonly id?: number | undefined;
  /** Set if a client waits for the call, and nothing would make it again. It then fails where others are deferred. */
  readonly isSentOnce?: boolean;
  /** The running agent. Each takeover makes a new one. */
  readonly instance?: { lengthOfEntity(key: string): number } | undefined;
  /** Whether the call changes nothing, and so can be made again. */
  readonly isPure?: boolean;
  /** How many times the limit it may take; default 1. */
  readonly factor?: number;
}

/** The time limit of one agent. */
export interface TimeLimit {
  /**
   * @param maySkip Whether `act` need not be called if it is known to take too long.
   * @throws {Interruption} if `act` is skipped, or takes too long. No `catch` or `finally` inside it has run then.
   */
  run<T>(call: LimitedCall, act: () => T, maySkip?: boolean): T;
  /** Called when an instance of the agent starts, as at a takeover. Its first call may come much later. */
  noteStart?(instance: object): void;
}

/** Finds time limits. Built-in agents have none. */
export interface TimeLimits {
  ofAgent(agent: string): TimeLimit | undefined;
  /** By the `type` in a definition: the longest limit among its agents. */
  ofType(type: string): TimeLimit | undefined;
}

/** A call was ended from outside, or was not made since it would not have returned. */
export class Interruption extends Error {
  override readonly name = "Interruption";
  /** Whether the call has failed. Otherwise it is deferred: no caller is told, and the call may be made again. */
  readonly isFinal: boolean;
  /** Whether any of the code has run. */
  readonly hasRun: boolean;

  constructor(message: string, { isFinal = true, hasRun = true } = {}) {
    super(message);
    this.isFinal = isFinal;
    this.hasRun = hasRun;
    // The stack of the interrupted code is gone, and this one has only Ovid's frames.
    this.stack = message;
  }
}

/** Whether a call was put off until later, through no fault of its code. */
export const isDeferral = (error: unknown): boolean =>
  error instanceof Interruption && !error.isFinal;

/** The most characters of a key that name a call. */
export const keyLengthMax = 100;

type Named = Pick<LimitedCall, "kind" | "name" | "key">;

export function describeCall(agent: string, { kind, name, key }: Named): string {
  const entity = key === undefined ? "" : ` for key ${JSON.stringify(key.slice(0, keyLengthMax))}`;
  return `${kind} ${JSON.stringify(name)}${entity} of agent ${agent}`;
}

/** Why a call counts as an overrun before its time is up. */
export type OverrunCause = "memory";

export function describeOverrun(
  agent: string,
  call: Named & { readonly cause?: OverrunCause },
  ms: number,
  setting = `"handlerMs" in the agent's entry`,
): string {
  const what = `and was interrupted: ${describeCall(agent, call)}`;
  if (call.cause === "memory") {
    return `It ran out of memory, ${what}. Look for an endless loop that collects values`;
  }
  return `It did not return within ${ms} ms, ${what}. Look for an endless loop, or raise ${setting}`;
}

// deno-lint-ignore ovid/pure -- An interruption acts on a whole thread, so the limits belong to the thread.
let current: TimeLimits | undefined;

/** Sets the limits of all code on this thread. Only a program that owns its thread may call this. */
export function setTimeLimits(limits: TimeLimits | undefined): void {
  current = limits;
}

export const timeLimits = (): TimeLimits | undefined => current;

/** The call of a function of a definition that changes nothing. */
export function pureCall(name: string, key?: string): LimitedCall {
  return { kind: "function", name, key, isPure: true };
}

/** Calls code of a definition outside of its handlers. */
export function withinLimit<T>(
  { type = "" }: { readonly type?: string },
  call: LimitedCall,
  act: () => T,
): T {
  const limit = current?.ofType(type);
  return limit === undefined ? act() : limit.run(call, act);
}
