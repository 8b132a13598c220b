// The types of the questions, answers and events of an `AgentClient`, as they follow from the type of its agent.

import type {
  answerTypes,
  AnyMessage,
  MessageAsWritten,
  Nothing,
  Numbered,
  Protocol,
  Question,
} from "../contract/agent.ts";
import type { AfterMistake } from "../contract/calls.ts";
import type { CompleteCopy, OwnCopy } from "../contract/message.ts";

/**
 * A type of agent, or its protocol.
 *
 * @internal
 */
export type AgentOrProtocol = Protocol | { readonly type: string; readonly protocol: Protocol };

/** @internal */
export type ProtocolOf<A> = A extends
  { readonly type: string; readonly protocol: infer P extends Protocol } ? P
  : A extends Protocol ? A
  : never;

/**
 * The types of the answers to the requests and queries of a protocol.
 *
 * @internal
 */
export type Declared<P> = typeof answerTypes extends keyof P ? NonNullable<P[typeof answerTypes]>
  : Nothing;

/**
 * The types of the requests and queries of an agent.
 *
 * @internal
 */
export type RequestOf<A> = string extends keyof ProtocolOf<A> ? string
  : keyof Declared<ProtocolOf<A>> & string;

/**
 * The types of messages that a client can ask.
 *
 * @internal
 */
export type Askable<P extends Protocol> = string extends keyof P ? string
  : Numbered<P> | (keyof Declared<P> & string);

/**
 * Advice for the compiler's error.
 *
 * @internal
 */
type NotFromClients = "fromClients does not list any other type";

/**
 * Those of the types `All` that `fromClients` lets a client send to the agent `A`.
 *
 * @internal
 */
export type Permitted<A, All = Askable<ProtocolOf<A>>> = A extends
  { readonly fromClients?: readonly (infer Listed)[] | undefined }
  ? [All] extends [Listed] ? All : Extract<All, Listed> | NotFromClients
  : All;

/** A question of type `K` for an agent with protocol `P`, without the `id` that the client fills in. */
export type AgentQuestion<P extends Protocol, K extends string> = string extends keyof P
  ? AnyMessage
  : K extends keyof Declared<P> ? Question<P, K>
  : Omit<MessageAsWritten<P, K>, "id">;

/**
 * What an agent with protocol `P` answers to a question of type `K`: the type that it declares for a request or a query,
 * or else any other numbered message.
 */
export type AgentAnswer<P extends Protocol, K extends string> = string extends keyof P ? AnyMessage
  : K extends keyof Declared<P> ? CompleteCopy<P, Declared<P>[K] & keyof P>
  // After a forbidden type, an answer of `any` causes no further errors.
  : K extends NotFromClients ? AfterMistake
  : { [A in Exclude<Numbered<P>, K>]: OwnCopy<P, A> }[Exclude<Numbered<P>, K>];

/** An event of an agent with protocol `P`: any of its messages. */
export type AgentEvent<P extends Protocol> = string extends keyof P ? AnyMessage
  : { [K in keyof P & string]: OwnCopy<P, K> }[keyof P & string];
