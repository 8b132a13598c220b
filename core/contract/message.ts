// The types of messages, questions and answers, as they follow from the schemas of an agent's protocol.

import type { DeepReadonly, Json } from "../data/data.ts";
import type { Infer, InferInput, Schema } from "../schema/schema.ts";

/** An agent's protocol: a schema for the body of each type of message that it takes or sends. */
export type Protocol = { readonly [type: string]: Schema<unknown> };

/** The body of the built-in message `text`: GoOvid's mail, a line of text at a numbered port. */
export interface Text {
  /** From 0 to 65535. The receiver's `ports` say what it means. */
  readonly port: number;
  /** A single line: white space at its ends is removed, and line ends become spaces. */
  readonly text: string;
}

/** A message as a handler receives it: its type, and the fields that the schema of that type describes. */
export type Received<P extends Protocol, K extends keyof P> =
  & { readonly type: K }
  & Body<Infer<P[K]>>;

/**
 * A message as its sender writes it: its type, and the input of that type's schema.
 *
 * The tuple makes the compiler print these fields in an error, instead of this name with the schemas of the whole protocol.
 *
 * @internal
 */
export type MessageAsWritten<P extends Protocol, K extends keyof P> = [
  { readonly type: K } & Body<InferInput<P[K]>>,
][0];

/**
 * An answer. Programs get it as it was sent, so no field with a default may be left out. The first
 * branch is `Received` spelled out, so that an error shows its fields.
 *
 * @internal
 */
export type Complete<P extends Protocol, K extends keyof P> = [Infer<P[K]>] extends
  [InferInput<P[K]>] ? { readonly type: K } & Body<Infer<P[K]>> : MessageAsWritten<P, K>;

/**
 * As `Received`, for a workflow or a program that gets a copy of its own. That is not read-only, and so fits the type
 * that a library infers from the same schema.
 *
 * @internal
 */
export type OwnCopy<P extends Protocol, K extends keyof P> = [
  { readonly type: K } & Fields<Infer<P[K]>>,
][0];

/**
 * As `Complete`, for a program that gets a copy of its own.
 *
 * @internal
 */
export type CompleteCopy<P extends Protocol, K extends keyof P> = [Infer<P[K]>] extends
  [InferInput<P[K]>] ? OwnCopy<P, K> : { readonly type: K } & Fields<InferInput<P[K]>>;

/**
 * Any message of a protocol but plain text, as its sender writes it.
 *
 * @internal
 */
export type WrittenMessage<P extends Protocol> = {
  [K in keyof P & string]: K extends "text"
    ? keyof Infer<P[K]> extends keyof Text ? never : MessageAsWritten<P, K>
    : MessageAsWritten<P, K>;
}[keyof P & string];

/**
 * The schema of an object without fields infers a type that does not allow `type` either.
 *
 * @internal
 */
type Body<T> = T extends Record<string, never> ? unknown : DeepReadonly<T>;

/** @internal */
type Fields<T> = T extends Record<string, never> ? unknown : T;

/** A message that an agent with protocol `P` may send straight to another agent. */
export type DirectMessage<P extends Protocol> = {
  [K in keyof P & string]: Received<P, K>;
}[keyof P & string];

/** A message that an agent with protocol `P` may send along a route; text takes its port from the route. */
export type Message<P extends Protocol> = {
  [K in keyof P & string]: K extends "text" ? { readonly type: "text"; readonly text: string }
    : Received<P, K>;
}[keyof P & string];

/** The types of messages that can be questions and answers: those whose body has a number `id`. */
export type Numbered<P extends Protocol> = {
  [K in keyof P & string]: Infer<P[K]> extends { readonly id: number } ? K : never;
}[keyof P & string];

/** Some types of messages, each with the type of its answer: the questions, requests or queries of an agent. */
export type Asks<P extends Protocol> = { readonly [Q in keyof P & string]?: keyof P & string };

/** The key under which the type of a protocol carries the answers of its requests and queries. No value has it. */
export declare const answerTypes: unique symbol;

/** The protocol of an agent whose requests and queries have these types of answers. */
export type Answering<P extends Protocol, Ans> = keyof Ans extends never ? P
  : P & { readonly [answerTypes]?: Ans };

/** An answer to one of these requests and queries. If its schema has a number `id`, that is filled in. */
export type AnswerTo<P extends Protocol, Ans> = AnswerByType<P, Ans>[keyof P & string];

/**
 * Each answer by its type. If a parameter indexes this instead of naming `AnswerTo`, the compiler's error lists the answers.
 *
 * @internal
 */
export type AnswerByType<P extends Protocol, Ans> = {
  [K in keyof P & string]: K extends Ans[keyof Ans]
    ? K extends Numbered<P> ? WithoutId<Complete<P, K>> : Complete<P, K>
    : never;
};

/**
 * What the handler of the request or query `K` may return: its answer, without `type`. `then` refuses a promise.
 *
 * @internal
 */
export type ReturnedAnswer<P extends Protocol, Ans, K> = [P] extends [never] ? Literals
  : K extends keyof Ans
    ? Ans[K] extends keyof P & string
      ? WithoutType<AnswerByType<P, Ans>[Ans[K]] & { readonly then?: "To await, use ctx.run" }>
    : never
  : never;

/**
 * Keeps the compiler from widening the literals and tuples in a returned answer, such as `"busy"` to `string`. It types a
 * handler's result before it knows the protocol, by all branches of {@linkcode ReturnedAnswer}. No real protocol takes
 * the branch with this type.
 *
 * @internal
 */
type Literals =
  | ""
  | 0
  | boolean
  | readonly [Literals, ...Literals[]]
  | { readonly [field: string]: Literals };

/** @internal */
type WithoutType<T> = T extends unknown ? { [F in keyof T as Exclude<F, "type">]: T[F] } : never;

/** A question as an agent writes it. If its schema has a number `id`, that may be left out, and is filled in. */
export type Question<P extends Protocol, Q extends keyof P> = Q extends Numbered<P>
  ? WithoutId<MessageAsWritten<P, Q>> & { readonly id?: number }
  : Q extends keyof P ? MessageAsWritten<P, Q>
  : never;

/** An answer as an agent writes it: its `id` is filled in. */
export type AnswerMessage<P extends Protocol> = {
  [K in Numbered<P>]: WithoutId<Received<P, K>>;
}[Numbered<P>];

/** @internal */
type WithoutId<T> = T extends unknown ? Omit<T, "id"> : never;

/** The answers to a question, in the order in which they came: as many as it asked for, which is at least one. */
export type Answers<P extends Protocol, K> = K extends keyof P
  ? readonly [Received<P, K>, ...Received<P, K>[]]
  : never;

/** A message of any protocol, as hosts and links carry it. */
export type AnyMessage = { readonly type: string; readonly [field: string]: Json | undefined };
