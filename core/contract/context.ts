// What a handler may do: the types of `ctx`. agent.ts has the definition around it.

import type { ActivityDeclarations } from "./activity.ts";
import type { QuestionTo, ReceiverName } from "./calls.ts";
import type { DeepReadonly, Json } from "../data/data.ts";
import type { DeviceName, DeviceOutputs } from "./devices.ts";
import type { AgentId, AgentName, VirtualId } from "../id.ts";
import type { InferInput } from "../schema/schema.ts";
import type {
  AnswerByType,
  AnswerMessage,
  DirectMessage,
  Message,
  Protocol,
  Question,
  WrittenMessage,
} from "./message.ts";

import type { RowSchemas, RowsContext } from "./rows.ts";

/**
 * Advice for the compiler's error.
 *
 * @internal
 */
type UndeclaredTimer = "Declare this name in timers, and handle it in onTimer";

/** How an agent asks; see `Context.ask`. */
export interface AskOptions {
  /** After how many milliseconds to give up and call `onTimeout`; default: never. */
  readonly timeoutMs?: number;
  /**
   * After how many milliseconds without an answer to ask again; default 100. Later waits grow up to 16 times as long.
   * `Infinity` asks only once. For a durable question, this or `timeoutMs` must be at most a day.
   *
   * While more than eight questions are open, one is repeated only if it may be lost: a later one was answered first,
   * or the receiver has fallen silent. So a receiver may ignore a question until it is ready, unless that is one of its
   * `requests`.
   */
  readonly retryMs?: number;
  /**
   * How many of the agents behind the route must answer; default 1.
   *
   * The others are not asked again after that.
   */
  readonly answers?: number;
  /**
   * Whether the question survives a crash or a move. Default: true in a service, unless a query asks. In any other
   * agent, true if the handler of an alarm, an activity's result or a durable question asks one agent.
   *
   * A durable question is recorded with this step. It goes to one agent, and takes effect once if that declares it in
   * `requests`.
   */
  readonly durable?: boolean;
}

/** @internal */
export type Update<F> = [F] extends [never] ? never
  : NoInfer<
    { readonly [K in keyof F]?: DeepReadonly<F[K]> | (undefined extends F[K] ? undefined : never) }
  >;

/**
 * Refuses undefined for each field that `Given` always has. This works without `exactOptionalPropertyTypes`.
 * The last branch lets the compiler infer a union, as for `isOpen ? { a } : { b }`.
 *
 * @internal
 */
type WithoutUndefined<U, Given> = Given extends object ? {
    readonly [K in keyof Given as K & FieldName<U>]: Nothing extends Pick<Given, K> ? unknown
      : unknown extends U[K & keyof U] ? unknown
      : NonNullable<unknown> | null;
  }
  : Given;

/**
 * The names of the fields of an update, in any option of a union.
 *
 * @internal
 */
type FieldName<U> = U extends unknown ? keyof U : never;

/**
 * Has no values, and serves to infer the type of a message. The compiler's error then shows only the fields of that type.
 *
 * @internal
 */
type TypeToInfer<K> = K extends string ? never : { readonly type: K };

/** Why an agent starts: for the first time, from what its box's disk holds, or from another box. */
export type StartReason = "new" | "recovered" | "moved";

/**
 * Everything that a handler can do to the world. The context records each request, which takes effect after the handler
 * has returned. If the handler throws, its requests are dropped. A context is dead once its handler has returned.
 * That of a strict agent lacks `send`, `sendTo`, `reply`, `setTimer` and `clearTimer`.
 */
export interface Context<
  A,
  P extends Protocol,
  R extends string,
  T extends string,
  Rec,
  Dev extends DeviceName,
  Q extends keyof P = never,
  Ans = Nothing,
  Act extends ActivityDeclarations = Nothing,
  Key extends string = never,
  U = never,
> {
  /**
   * The agent's own name.
   *
   * An agent on several boxes has the same one on each.
   */
  readonly self: AgentId;
  /** Who sent the message in hand, stamped by the host and checked against the link; `self` in a timer or start. */
  readonly from: AgentId;
  /** The key of the entity that the handler acts for, as a string, if the agent has `keyedBy`. */
  readonly key: unknown extends Key ? Key : [Key] extends [never] ? string | undefined : string;
  /**
   * Names the request or query that the handler serves. Keep it, also in a record, to `answer` in a later step.
   *
   * @throws {TypeError} if the handler serves none.
   */
  readonly request: string;
  /** In `onResult`, what `run` has returned. In `onAnswer`, `onTimeout` and `onFailure`, what `ask` has returned. */
  readonly completed?: string | number | undefined;
  /**
   * The attributes that the grid file gives this agent, with defaults filled in.
   *
   * They cannot be changed.
   */
  readonly attrs: A;
  /** Monotonic milliseconds, the same value for the whole step. Never store them or compare them between boxes. */
  readonly now: number;
  /**
   * The time of day in whole milliseconds. It can be set, so do not measure durations with it.
   *
   * Unlike `now`, it goes on while the machine is suspended.
   */
  readonly wallNow: number;
  /** Uniform in [0, 1), from this agent's seed. */
  random(): number;
  /** The agents behind a route, in the grid's order; none for an unknown route. */
  targets(route: R | VirtualId): readonly AgentId[];
  /**
   * Whether `agent` can receive messages of type `type`.
   *
   * False if its type does not take them, and for typed mail to a box that takes only text, as GoOvid's boxes do.
   */
  accepts(agent: AgentName, type: keyof P & string): boolean;
  /**
   * Sends to every agent behind `route`. Mail may be lost.
   *
   * A route without agents is noted, not an error.
   */
  send(route: R | VirtualId, message: Message<P> | WrittenMessage<P>): void;
  /** Sends to one agent by its physical name, as learnt from `from` or `targets`. */
  sendTo(agent: AgentName, message: DirectMessage<P> | WrittenMessage<P>): void;
  /** Sends to `from`. */
  reply(message: DirectMessage<P> | WrittenMessage<P>): void;
  /**
   * Sends a question to the agents behind the route `name`, or else to the agent `name`. It is repeated until enough of
   * them have answered or time runs out.
   *
   * Then `onAnswer`, `onTimeout` or `onFailure` is called. The agent is in `calls`, or the question in `asks`.
   *
   * A question may arrive several times, and takes effect once if its receiver declares it in `requests`. An open
   * question survives a crash if it is `durable`, which is the default in a service.
   *
   * @returns the question's number, which is its `id` if it has one.
   */
  ask(name: R | VirtualId | AgentName, question: Question<P, Q>, options?: AskOptions): number;
  /** Asks one agent, whatever the routes say; see {@linkcode ask}. */
  askTo(agent: AgentName, question: Question<P, Q>, options?: AskOptions): number;
  /**
   * Answers the request or query that the handler serves, or the one that `request` names.
   * The handler of an answer, a result or an alarm serves what the handler that asked for it did. Only the first answer
   * to a request counts. Any other message is answered to `from`, with its `id`.
   *
   * @throws {TypeError} if the handler serves no request or query, and the message in hand has no `id`.
   */
  answer<K extends keyof P & string = keyof P & string>(
    message: AnswerMessage<P> | AnswerByType<P, Ans>[K] | TypeToInfer<K>,
    request?: string,
  ): void;
  /**
   * Sets or restarts the timer `timer`, or its timer for `key`.
   *
   * From a range, the host draws the delay at random. Timers do not survive a crash.
   */
  setTimer(
    timer: T | UndeclaredTimer,
    ms: number | readonly [min: number, max: number],
    key?: string,
  ): void;
  /**
   * Cancels the timer `timer`, or its timer for `key`.
   *
   * Does nothing if that is not set.
   */
  clearTimer(timer: T | UndeclaredTimer, key?: string): void;
  /**
   * Sets or moves the alarm `timer`, or its alarm for `key`: a timer that is recorded with this step.
   *
   * Its handler in `onTimer` takes effect once, when `wallNow` has reached `at`, also after a crash or a move.
   *
   * @param error For an alarm that retries something within ten minutes: what has failed. Operators then see it as
   * failing work.
   * @throws {RangeError} if `at` is above 0 and before March 1973, as a duration is, unless `wallNow` is before then
   * too.
   */
  setAlarm(timer: T | UndeclaredTimer, at: number, key?: string, error?: string): void;
  /**
   * Cancels the alarm `timer`, or its alarm for `key`.
   *
   * Does nothing if that is not set.
   */
  clearAlarm(timer: T | UndeclaredTimer, key?: string): void;
  /**
   * Runs an activity once this step is durable: at least once, also after a crash or a move.
   *
   * Its handler in `onResult` takes effect once.
   *
   * @returns its idempotency key.
   */
  run<K extends keyof Act & string>(
    activity: K,
    input: DeepReadonly<InferInput<Act[K]["input"]>>,
  ): string;
  /**
   * Cancels an activity by what `run` has returned.
   *
   * Once this step is committed, its attempt's `signal` is aborted, and `onResult` gets a failure with `cancelled`. It
   * may have acted all the same.
   *
   * @returns false if it has a result already, or belongs to another entity. Nothing changes then.
   */
  cancel(run: string): boolean;
  /**
   * Deletes the entity that the handler acts for, with its timers and alarms.
   *
   * Its activities and questions go on. The handlers of those that earlier steps began get a temporary state, so they
   * change nothing that has the key. A request that waits on it, and that none of these serves, fails.
   *
   * @throws {TypeError} without `keyedBy`.
   */
  delete(): void;
  /**
   * Sets fields of the durable state at once, if `durable` is a schema, and records them as `append` does.
   *
   * A field that is not given keeps its value.
   *
   * @throws {TypeError} if a field is `undefined`, or if the schema refuses a value or would drop a part of it. Nothing
   * changes then.
   */
  update<Given>(fields: U & WithoutUndefined<U, Given>): void;
  /**
   * Removes the values of these fields from the durable state, as one update. A field with a default gets that default,
   * and keeps it if the schema's default changes later.
   *
   * @throws {TypeError} if the schema has no such field, or refuses the state without it.
   */
  clear(field: FieldName<U> & string, ...more: (FieldName<U> & string)[]): void;
  /**
   * Changes the durable state by `apply`, at once.
   *
   * The record is on disk before any send or output of this step leaves.
   */
  append(record: DeepReadonly<Rec>): void;
  /**
   * Sends a message of the protocol to the subscribers of this agent, and to those of the entity that the handler acts
   * for, once this step is committed.
   *
   * It is not stored: a subscriber that may have missed it is told so.
   *
   * @throws {TypeError} if the protocol refuses it, or the handler serves a query.
   */
  publish(event: DirectMessage<P>): void;
  /** Gives a command to a device, once all earlier appends are durable. */
  output<K extends Dev>(device: K, output: DeviceOutputs[K]): void;
  /** Notes an event, for the log, for transcripts, and for the counts of simulations. */
  note(event: string, detail?: Json): void;
  /** Ends this agent gracefully once the handler has returned; its box goes on. */
  stop(): void;
  /** Ends this agent with a fault; its box goes on. */
  fail(reason: string): never;
}

/**
 * The methods of a context whose effects a crash can undo.
 *
 * @internal
 */
export type VolatileMethod = "send" | "sendTo" | "reply" | "setTimer" | "clearTimer";

/**
 * The context of a strict agent. The compiler prints `_Advice` in its error for a missing method.
 *
 * @internal
 */
type StrictContext<_Advice, C> = Omit<C, VolatileMethod>;

/** @internal */
type StrictAdvice = "Use ask, answer and setAlarm, or set strict: false";

/**
 * The context `C`, as an agent gets it that has the requests and queries `Ans`. `Strict` is its option `strict`, or
 * `never` without that.
 *
 * @internal
 */
export type ContextBy<C, Ans, Strict> = [Strict] extends [never]
  ? [keyof Ans] extends [never] ? C : StrictContext<StrictAdvice, C>
  : [Strict] extends [true] ? StrictContext<StrictAdvice, C>
  : C;

/**
 * The context `X`, as an agent gets it that has the calls `C`, and the questions `Q` in `asks`.
 *
 * @internal
 */
export type WithCalls<X, P extends Protocol, Q extends keyof P, C> = [keyof C] extends [never] ? X
  : Omit<X, "ask"> & CallingContext<P, Q, C>;

/** @internal */
interface CallingContext<P extends Protocol, Q extends keyof P, C> {
  /** Sends a request or a query to an agent in `calls`; see {@linkcode Context.ask}. */
  ask<K extends string, N extends ReceiverName<C, Q, K>>(
    name: N,
    question: QuestionTo<P, Q, C, N, K>,
    options?: AskOptions,
  ): number;
}

/** @internal */
export type HandlerContext<
  A,
  P extends Protocol,
  R extends string,
  T extends string,
  Rec,
  Dev extends DeviceName,
  Q,
  Ans,
  Act extends ActivityDeclarations,
  Key extends string,
  F,
  Strict,
  C = Nothing,
  Rows extends RowSchemas = Nothing,
> =
  & RowsContext<Rows>
  & ContextBy<
    WithCalls<
      Context<A, P, R, T, Rec, Dev, keyof Q & keyof P, Ans, Act, NoInfer<Key>, Update<F>>,
      P,
      keyof Q & keyof P,
      NoInfer<C>
    >,
    Ans,
    Strict
  >;

/** The longest that a timer may be set for: a year, in milliseconds. */
export const timerMsMax: number = 365 * 24 * 3_600_000;

/** An object without fields. */
export type Nothing = Readonly<Record<never, never>>;
