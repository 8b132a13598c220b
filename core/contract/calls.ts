// The types of `calls`: the agents that a definition asks, whose own definitions type its questions.

import type { Schema } from "../schema/schema.ts";
import type {
  Answering,
  Answers,
  answerTypes,
  OwnCopy,
  Protocol,
  Question,
  Received,
} from "./message.ts";
import type {
  AnswerNames,
  MessagesOf,
  QueryTable,
  RequestTable,
  ServedBy,
} from "./declared_requests.ts";

/** The definition of a called agent, or a part of it: `{ requests, queries } as const`. */
export interface CalledDefinition {
  /** See {@linkcode Agent.protocol}. */
  readonly protocol?: Protocol;
  /** See {@linkcode Agent.requests}. */
  readonly requests?: RequestTable;
  /** See {@linkcode Agent.queries}. */
  readonly queries?: QueryTable;
}

/**
 * The agents that a definition asks, by their names in the grid.
 *
 * @internal
 */
export type CalledDefinitions = { readonly [agent: string]: CalledDefinition };

/** The type of the answer to a request that is declared with `null`. */
export const doneType = "done";

/**
 * The protocol of an agent as its callers see it.
 *
 * @internal
 */
export type Offered<P extends Protocol, Ans> = null extends Ans[keyof Ans] ? Answering<
    P & { readonly done: Schema<Record<string, never>> },
    { readonly [K in keyof Ans]: Ans[K] extends null ? typeof doneType : Ans[K] }
  >
  : Answering<P, Ans>;

/**
 * The protocol of the agent `N` in the calls `C`. That of a definition carries its answers already.
 *
 * @internal
 */
type ProtocolAt<C, N> = C[N & keyof C] extends infer D extends CalledDefinition
  ? D extends { readonly protocol: infer P extends Protocol }
    ? typeof answerTypes extends keyof P ? P : OfferedBy<D>
  : OfferedBy<D>
  : never;

/** @internal */
type OfferedBy<Parts> = Offered<MessagesOf<Parts>, AnswerNames<ServedBy<Parts>>>;

/** @internal */
type AnswersIn<P> = P extends { readonly [answerTypes]?: infer Ans } ? Ans : never;

/**
 * The requests and queries of the agent `N`.
 *
 * @internal
 */
export type ServedAt<C, N> = keyof AnswersIn<ProtocolAt<C, N>> & keyof ProtocolAt<C, N> & string;

/** @internal */
export type QuestionAt<C, N, K> = K extends keyof ProtocolAt<C, N> ? Question<ProtocolAt<C, N>, K>
  : never;

/** @internal */
export type AnswerAt<C, N, K> = ProtocolAt<C, N> extends infer P extends Protocol
  ? Received<P, AnswersIn<P>[K & keyof AnswersIn<P>] & keyof P>
  : never;

/** @internal */
type OwnAnswerAt<C, N, K> = ProtocolAt<C, N> extends infer P extends Protocol
  ? OwnCopy<P, AnswersIn<P>[K & keyof AnswersIn<P>] & keyof P>
  : never;

/**
 * The names to which a question of type `K` can go: those of `calls`, and any other if the question
 * may be one of `Q`, which `asks` has.
 *
 * @internal
 */
export type ReceiverName<C, Q, K> = [Q] extends [never] ? keyof C & string
  : [K] extends [{ [N in keyof C]: ServedAt<C, N> }[keyof C]] ? keyof C & string
  : string;

/**
 * A question of type `K` to the name `N`. For a misspelt type it is any question to that name, so
 * that the compiler's error lists them. The last option has no values, and serves to infer `K`.
 *
 * @internal
 */
export type QuestionTo<P extends Protocol, Q extends keyof P, C, N, K> =
  | (N extends keyof C ? QuestionAt<C, N, K extends ServedAt<C, N> ? K : ServedAt<C, N>>
    : Question<P, K extends Q ? K : Q>)
  | (K extends string ? never : { readonly type: K });

/**
 * The answer to such a question. After a misspelt name it is `any`, which causes no further errors.
 *
 * @internal
 */
export type AnswerFrom<P extends Protocol, Q, C, N, K> = N extends keyof C
  ? K extends ServedAt<C, N> ? OwnAnswerAt<C, N, K> : AfterMistake
  : K extends keyof Q ? OwnCopy<P, Q[K] & keyof P>
  : AfterMistake;

/** @internal */
// deno-lint-ignore no-explicit-any
export type AfterMistake = any;

/**
 * The names of the handlers in `onAnswer`, `onTimeout` and `onFailure`, such as `stock.reserve`.
 *
 * @internal
 */
export type QuestionName<P, Q, C> =
  | (keyof Q & keyof P)
  | { [N in keyof C & string]: `${N}.${ServedAt<C, N>}` }[keyof C & string];

/**
 * The question that the handlers named `Name` get.
 *
 * @internal
 */
export type QuestionNamed<P extends Protocol, C, Name> = Name extends
  `${infer N extends keyof C & string}.${infer K}`
  ? Received<ProtocolAt<C, N>, K & keyof ProtocolAt<C, N>>
  : Received<P, Name & keyof P>;

/**
 * The answers that the handler named `Name` gets.
 *
 * @internal
 */
export type AnswersNamed<P extends Protocol, Q, C, Name> = Name extends
  `${infer N extends keyof C & string}.${infer K}` ? readonly [AnswerAt<C, N, K>]
  : Answers<P, Q[Name & keyof Q]>;
