// The types of requests and queries that are declared with their schemas: `{ post: { input, output } }`. They stand for
// entries in `protocol`, and for the names of answers, as ../definitions/declared_requests.ts makes them.

import type { Schema } from "../schema/schema.ts";
import type { Protocol } from "./message.ts";

/** A request or a query with its schemas. Its answer has the type `NAME.done`. */
export interface RequestDeclaration {
  /** The schema of its fields. */
  readonly input: Schema<unknown>;
  /** The schema of the fields of its answer. A request without it is answered with `{ type: "done" }`. */
  readonly output?: Schema<unknown>;
}

/**
 * An agent's `requests`. `Name` is a type of message in its `protocol`.
 *
 * @internal
 */
export type RequestTable<Name = string> = {
  readonly [type: string]: RequestDeclaration | Name | null;
};

/** @internal */
export type QueryTable<Name = string> = {
  readonly [type: string]: Required<RequestDeclaration> | Name;
};

/** @internal */
type Empty = Readonly<Record<never, never>>;

/** @internal */
type DeclaredIn<Table> = {
  [Type in keyof Table]: Table[Type] extends RequestDeclaration ? Type : never;
}[keyof Table];

/**
 * An agent's own `protocol`, and the messages that its requests and queries declare. Without the `as`, the compiler
 * would put `SchemaOf` in place of a generic index, and find a call to an agent with many requests too complex.
 *
 * @internal
 */
export type WholeProtocol<Own extends Protocol, Table> = [DeclaredIn<Table>] extends [never] ? Own
  : {
    readonly [Type in keyof Own | DeclaredIn<Table> | OutputTypes<Table> as Type & string]:
      SchemaOf<
        Own,
        Table,
        Type
      >;
  } extends infer Whole extends Protocol ? Whole
  : never;

/** @internal */
type OutputTypes<Table> = {
  [Type in keyof Table & string]: Table[Type] extends Required<RequestDeclaration> ? `${Type}.done`
    : never;
}[keyof Table & string];

/** @internal */
type SchemaOf<Own, Table, Type> = Type extends keyof Own ? Own[Type]
  : Type extends `${infer Name extends keyof Table & string}.done`
    ? Table[Name][keyof Table[Name] & "output"]
  : Type extends keyof Table ? Table[Type][keyof Table[Type] & "input"]
  : never;

/**
 * The type of the answer to each request or query of a table, or `null`.
 *
 * @internal
 */
export type AnswerNames<Table> = [DeclaredIn<Table>] extends [never] ? Table : {
  readonly [Type in keyof Table]: Table[Type] extends Required<RequestDeclaration>
    ? `${Type & string}.done`
    : Table[Type] extends RequestDeclaration ? null
    : Table[Type];
};

/**
 * The requests and queries in some parts of a definition.
 *
 * @internal
 */
export type ServedBy<Parts> =
  & (Parts extends { readonly requests: infer Requests } ? Requests : Empty)
  & (Parts extends { readonly queries: infer Queries } ? Queries : Empty);

/**
 * All messages in some parts of a definition.
 *
 * @internal
 */
export type MessagesOf<Parts> = WholeProtocol<
  Parts extends { readonly protocol: infer Own extends Protocol } ? Own : Empty,
  ServedBy<Parts>
>;
