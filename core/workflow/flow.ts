// The contract of a workflow: a generator that waits only through its `flow`, so that a replay of what it has waited for
// brings it back to the same line.

import type { ActivityDeclarations, TypedQueues } from "../contract/activity.ts";
import type {
  Asks,
  DirectMessage,
  Nothing,
  Protocol,
  Question,
  Received,
} from "../contract/agent.ts";
import type { DeepReadonly } from "../data/data.ts";
import type { Infer, InferInput, Schema } from "../schema/schema.ts";

/**
 * What a task yields. Only a flow makes one.
 *
 * @internal
 */
export interface Instruction {
  /** What the task waits for. */
  readonly waitsFor: "step" | "all" | "race" | "shield" | "restart";
}

/**
 * Something to wait for: a step, or the call of a generator function that takes steps. It begins only at `yield*`, or when
 * `all` or `race` does, and runs once.
 */
export interface Task<T> {
  /** Begins the task. */
  [Symbol.iterator](): Iterator<Instruction, T, unknown>;
}

/** @internal */
export type ResultOf<T> = T extends Task<infer Result> ? Result : never;

/**
 * Callers get an output as it was returned, so no field with a default may be left out.
 *
 * @internal
 */
export type Returned<S> = [Infer<S>] extends [InferInput<S>] ? Infer<S> : InferInput<S>;

/**
 * What `run` may return: an output, or a restart.
 *
 * @internal
 */
export type RunResult<O> = DeepReadonly<Returned<O>> | Task<never>;

/**
 * The workflows that another one runs, by their routes.
 *
 * @internal
 */
export type Children = {
  readonly [route: string]: { readonly input: Schema<unknown>; readonly output: Schema<unknown> };
};

/**
 * A signal's value, with an empty object in place of `undefined`.
 *
 * @internal
 */
type Present<T> = T extends void ? Record<string, undefined> : T;

/** All that the code of a workflow can do and know. */
export interface Flow<
  Act extends ActivityDeclarations = Nothing,
  Sig extends Protocol = Nothing,
  I = never,
  P extends Protocol = Nothing,
  Q extends Asks<P> = Nothing,
  C extends Children = Nothing,
  G = never,
> {
  /** The key of this run. */
  readonly key: string;
  /** The `version` under which this run began, or last restarted. Changed code takes its old path by it. */
  readonly version: number;
  /** The time of day, in milliseconds, at which the latest wait ended. A replay gets the same. */
  readonly wallNow: number;
  /** Uniform in [0, 1). A replay gets the same. */
  random(): number;
  /**
   * Runs an activity, and returns its output.
   *
   * @throws {StepFailedError} if it fails for good.
   */
  run<K extends keyof Act & string>(
    activity: K,
    input: DeepReadonly<InferInput<Act[K]["input"]>>,
  ): Task<Infer<Act[K]["output"]>>;
  /** Waits until `wallNow + ms`. */
  sleep(ms: number): Task<void>;
  /** Waits for a signal, and returns its fields. Those that came earlier are taken first, in order. */
  signal<K extends keyof Sig & string>(signal: K): Task<Infer<Sig[K]>>;
  /** The same, and returns undefined if none has come after `timeoutMs`. A signal without a value then gives `{}`. */
  signal<K extends keyof Sig & string>(
    signal: K,
    options: { readonly timeoutMs?: number },
  ): Task<Present<Infer<Sig[K]>> | undefined>;
  /**
   * Asks an agent a durable question, by its name or a route, and returns its answer. If its handler throws, the question is
   * repeated, and shows as failing work.
   *
   * @throws {StepFailedError} after `timeoutMs`, or if an operator cancels the question.
   */
  ask<K extends keyof Q & keyof P & string>(
    route: string,
    question: { readonly type: K } & Question<P, K>,
    options?: { readonly timeoutMs?: number },
  ): Task<Received<P, Q[K] & keyof P>>;
  /**
   * Runs a workflow, by its name or a route, and returns its output. Its key is a new one that begins with this run's, unless
   * `key` is given. Cancelling this step cancels the child, and waits for its end.
   *
   * @throws {StepFailedError} if the child fails, or somebody else cancels it.
   */
  child<K extends keyof C & string>(
    route: K,
    input: DeepReadonly<InferInput<C[K]["input"]>>,
    options?: { readonly key?: string },
  ): Task<Infer<C[K]["output"]>>;
  /** Runs tasks side by side, and returns all results. If one throws, it cancels the others, and throws once they have ended. */
  all<const T extends readonly Task<unknown>[]>(
    tasks: T,
  ): Task<{ -readonly [K in keyof T]: ResultOf<T[K]> }>;
  /** Runs tasks side by side, and returns or throws as the first to end does, once the others are cancelled and have ended. */
  race<const T extends readonly Task<unknown>[]>(tasks: T): Task<ResultOf<T[number]>>;
  /** Runs a task to its end. A cancellation that comes meanwhile throws at the next step that is not shielded. */
  shield<T>(task: Task<T>): Task<T>;
  /** Sends a message of `protocol` to the run's subscribers; a replay does not. It needs no `yield*`. */
  publish(event: DirectMessage<P>): Task<void>;
  /**
   * Sets the value that `status` returns as `progress`, until the next call. It needs no `yield*`.
   * It is not a step, so you can add, move or remove a call while runs are open. A value that the
   * schema refuses, or one above 256 KiB of JSON, makes the run stuck.
   *
   * @example A mailing that reports how far it has come.
   * ```ts
   * import { defineWorkflow } from "ovid";
   * import { z } from "zod";
   *
   * export default defineWorkflow({
   *   type: "mailing",
   *   strict: true,
   *   input: z.array(z.email()),
   *   output: z.null(),
   *   progress: z.object({ sent: z.int(), total: z.int() }),
   *   activities: { send: { input: z.email(), output: z.null() } },
   *   *run(flow, addresses) {
   *     for (const [index, address] of addresses.entries()) {
   *       yield* flow.run("send", address);
   *       flow.progress({ sent: index + 1, total: addresses.length });
   *     }
   *     return null;
   *   },
   * });
   * ```
   */
  progress(value: DeepReadonly<Returned<G>>): Task<void>;
  /** Begins anew under the same key, once shielded tasks and `finally` blocks have ended. Kept signals and waiting callers stay. */
  restart(input: DeepReadonly<InferInput<I>>): Task<never>;
}

/** The flow of a definition with these parts, for the generator functions that `run` calls. */
export type FlowOf<S> = Omit<
  Flow<
    S extends { readonly activities: infer Act extends ActivityDeclarations } ? Act : Nothing,
    S extends { readonly signals: infer Sig extends Protocol } ? Sig : Nothing,
    S extends { readonly input: infer I } ? I : never,
    ProtocolIn<S>,
    S extends { readonly asks: infer Q extends Asks<ProtocolIn<S>> } ? Q : Nothing,
    S extends { readonly children: infer C extends Children } ? C : Nothing,
    S extends { readonly progress: infer G } ? G : never
  >,
  MethodOfPart[Exclude<keyof MethodOfPart, keyof S>]
>;

/** @internal */
type MethodOfPart = {
  activities: "run";
  signals: "signal";
  input: "restart";
  protocol: "publish";
  asks: "ask";
  children: "child";
  progress: "progress";
};

/** @internal */
type ProtocolIn<S> = S extends { readonly protocol: infer P extends Protocol } ? P : Nothing;

/** @internal */
export type OwnRequest =
  | "start"
  | "result"
  | "status"
  | "cancel"
  | "workflow.rewind"
  | "workflow.delete";

/** The definition of a type of workflow. Give it to `defineWorkflow`, which infers every parameter. */
export interface Workflow<
  I extends Schema<unknown> = Schema<unknown>,
  O extends Schema<unknown> = Schema<unknown>,
  Act extends ActivityDeclarations = ActivityDeclarations,
  Sig extends Protocol = Protocol,
  P extends Protocol = Protocol,
  Q extends Asks<P> = Asks<P>,
  C extends Children = Children,
  R = RunResult<O>,
  G extends Schema<unknown> = Schema<unknown>,
> {
  /** The name that grid files use for this type. */
  readonly type: string;
  /** From 1, which is the default. Raise it when `run` changes; see {@linkcode Flow.version}. */
  readonly version?: number;
  /** What it is for, in a sentence or two; default: empty. */
  readonly doc?: string;
  /** The schema of what a run begins with, which must be JSON. */
  readonly input: I;
  /** The schema of what `run` returns, which must be JSON. */
  readonly output: O;
  /** The schema of what `flow.progress` sets and `status` returns, which must be JSON. */
  readonly progress?: G;
  /** The activities that `flow.run` can run, declared as for any agent. */
  readonly activities?: Act | TypedQueues<Act>;
  /** For each signal the schema of its fields, without `key`. */
  readonly signals?: Sig;
  /** The messages and signals that clients and gateways may send; default: all but `workflow.delete`. An operator can send any. */
  readonly fromClients?: readonly (OwnRequest | NoInfer<keyof Sig & string>)[];
  /** The schemas of its questions, their answers, and its events. */
  readonly protocol?: P;
  /** The questions that `flow.ask` can ask, each with the type of its answer. */
  readonly asks?: Q;
  /** The agents or routes that it asks, so that a check of the grid can know them. */
  readonly routes?: readonly string[];
  /** The workflows that `flow.child` can run, by their names or routes: their definitions, or just `input` and `output`. */
  readonly children?: C;
  /** Selects the rules for a service, which drop unknown fields; default false. */
  readonly strict?: boolean;
  /**
   * Lets a run fail only on purpose; default false. The `attempts` of its activities default to `Infinity`. An error that
   * escapes from `run` makes it stuck until the code is fixed, unless that is a `NonRetryableError`, a `StepFailedError`
   * or a cancellation. An ended run keeps the values of its steps until `retentionMs`.
   */
  readonly recover?: boolean;
  /**
   * What becomes of fields that a schema does not name. `"drop"` drops them at every depth: from the input, signals,
   * results, questions, answers, events, the progress and the output. Default: `"drop"` with `strict`; otherwise
   * as `"keep"`, with a warning.
   */
  readonly unknownFields?: "drop" | "keep";
  /** For how many milliseconds an ended run is kept; default a week. Then its key can run again. `Infinity` keeps all. */
  readonly retentionMs?: number;
  /** The code of a run. It must depend on nothing but `flow` and its input. */
  run(
    flow: Flow<Act, Sig, I, P, Q, C, G>,
    input: Infer<I>,
  ): Generator<Instruction, R, unknown>;
}

/** Thrown where a workflow waits for an activity, a question or a child that has failed. It may have acted all the same. */
export class StepFailedError extends Error {
  /** Tells it from other errors where `instanceof` cannot. */
  override readonly name = "StepFailedError";
  /** The `code` of the error that the activity or the child has thrown, if it had one. */
  declare readonly code?: string | number;
  /** The `name` of the error that the activity or the child has thrown, such as `TimeoutError`. */
  declare readonly errorName?: string;
  /** The unique field, if a question was refused with the code `taken`. */
  declare readonly field?: string;

  /** Makes one with the message of the failure, and the name and code of the original error. */
  constructor(
    /** The name of the activity, the type of the question, or the route of the child. */
    readonly step: string,
    message: string,
    original?: { readonly name?: string; readonly code?: string | number; readonly field?: string },
  ) {
    super(message, original && { cause: Object.assign(new Error(message), original) });
    if (original?.code !== undefined) this.code = original.code;
    if (original?.field !== undefined) this.field = original.field;
    if (original?.name !== undefined) this.errorName = original.name;
  }
}

/** Thrown where a task waits, each time its run is cancelled, or once `all` or `race` no longer needs it. */
export class CancelledError extends Error {
  /** Tells it from other errors where `instanceof` cannot. */
  override readonly name = "CancelledError";
  /** Always the same. */
  override readonly message = "it was cancelled";
}
