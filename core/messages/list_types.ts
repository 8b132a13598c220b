// The types of lists and counts, as they follow from the type of an agent. Without one, every field is allowed.

import type { AnyMessage, Protocol, Question } from "../contract/agent.ts";
import type { IndexFields } from "../contract/index_fields.ts";
import type { IndexField } from "../contract/index_types.ts";
import type { EntityList, FailedEntity, Paging } from "./inspection.ts";
import type { AgentAnswer, Declared, ProtocolOf } from "./client_types.ts";
import type { ListedRow, RowId, RowOf, RowsOf } from "../contract/rows.ts";
import type { ListOperator, RangeBounds } from "./list_operators.ts";

/**
 * A type that a definition carries. An untyped protocol has every key, and carries nothing.
 *
 * @internal
 */
type Carried<A, Name, Otherwise> = string extends keyof A ? Otherwise
  : Name extends keyof A ? NonNullable<A[Name]>
  : Otherwise;

/**
 * What `index` returns.
 *
 * @internal
 */
export type IndexOf<A> = Carried<A, "~index", IndexFields>;

/**
 * The names of the fields of an agent's index.
 *
 * @internal
 */
export type FieldOf<A> = IndexField<IndexOf<A>>;

/**
 * The names of the fields that can have numbers.
 *
 * @internal
 */
export type NumberFieldOf<A, F = FieldOf<A>> = F extends string
  ? [ValueOf<IndexOf<A>, F> & number] extends [never] ? never : F
  : never;

/**
 * A string, unless the definition shows that the agent declares no `search`.
 *
 * @internal
 */
type SearchOf<A> = Carried<Carried<A, "~lists", unknown>, "search", true> extends false ? never
  : string;

/** @internal */
type SortableOf<A> = Carried<Carried<A, "~lists", unknown>, "sortable", string> & string;

/**
 * The types of the queries of an agent. A protocol alone does not tell them from other messages.
 *
 * @internal
 */
export type QueryOf<A> =
  & keyof Carried<Carried<A, "~lists", unknown>, "queries", ProtocolOf<A>>
  & string;

/** @internal */
type ElementOf<Value> = Value extends readonly (infer Element)[] ? Element : Value;

/**
 * The values by which a field finds its entity.
 *
 * @internal
 */
export type ValueOf<Index, F> = Index extends unknown
  ? F extends keyof Index ? Exclude<ElementOf<Index[F]>, undefined> : never
  : never;

/** @internal */
type RangeOf<Value> = Value extends string ? RangeBounds<string> & { readonly startsWith?: string }
  : Value extends number ? RangeBounds<number>
  : never;

/** @internal */
type AnyOf<Value> = { readonly in: readonly Value[] };

/**
 * `all` is for arrays. In an untyped index, any field may be one.
 *
 * @internal
 */
type AllOf<Value, F> = string extends F ? { readonly all: readonly Value[] }
  : Value extends readonly (infer Element)[] ? { readonly all: readonly Element[] }
  : never;

/** @internal */
type ConditionByOperator<Index, Sort, F extends keyof Index> =
  & {
    readonly in: AnyOf<ValueOf<Index, F>>;
    readonly not: { readonly not: ValueOf<Index, F> | AnyOf<ValueOf<Index, F>> };
    readonly all: AllOf<Exclude<Index[F], undefined>, F>;
  }
  & {
    readonly [_ in keyof RangeBounds<never> | "startsWith"]: [F & Sort] extends [never] ? never
      : RangeOf<Index[F]>;
  };

/** @internal */
type Conditions<Index, Sort> = {
  readonly [F in keyof Index]?:
    | ElementOf<Index[F]>
    | ConditionByOperator<Index, Sort, F>[ListOperator];
};

/** A filter for the entities of agent `A`. A field takes a value, `in`, `not`, `all` if it is an array, and a range if it is sortable. */
export type Where<A = Protocol> = Conditions<IndexOf<A>, SortableOf<A>>;

/** @internal */
type Orders<F extends string, All extends string = F> = F extends unknown
  ? { readonly [_ in F]: "asc" | "desc" } & { readonly [_ in Exclude<All, F>]?: "asc" | "desc" }
  : never;

/** Sortable fields of agent `A`, with their directions. Each field breaks the ties of those before it. */
export type OrderBy<A = Protocol> = Orders<SortableOf<A>>;

/**
 * A query without the field of its key. If that field is not known, any may be missing.
 *
 * @internal
 */
type WithoutKey<Query, Key> = string extends Key ? Partial<Query>
  : { [F in keyof Query as Exclude<F, Key>]: Query[F] };

/** @internal */
type AskOf<A, K> = string extends keyof ProtocolOf<A> ? AnyMessage : WithoutKey<
  Question<ProtocolOf<A>, K & keyof ProtocolOf<A>>,
  Carried<Carried<A, "~lists", unknown>, "key", string>
>;

/** Which entities of agent `A` are counted. */
export type CountOptions<A = Protocol> = {
  /** Only those whose index meets all these conditions; default: all. */
  readonly where?: Where<A> | undefined;
  /** Only those whose text has all these words, the last as a prefix; default: all. The agent must declare `search`. */
  readonly search?: SearchOf<A> | undefined;
};

/** Which entities of agent `A` are counted, and how many values are wanted. */
export type CountByOptions<A = Protocol> = CountOptions<A> & {
  /** How many values the result has at most, from 1 to 1,000; default: all. */
  readonly limit?: number | undefined;
};

/** Which entities of agent `A` a page has, in which order, the type `K` of the query that each is asked, and its fields `F`. */
export type PageOptions<A = Protocol, K = undefined, F = FieldOf<A>> = Paging & CountOptions<A> & {
  /** Default: the order of the keys, which also breaks ties. */
  readonly orderBy?: OrderBy<A> | undefined;
  /** The fields that the `index` of each entity has; default: all. */
  readonly fields?: readonly F[] | undefined;
  /** How many entities to skip, up to 10,000; default 0. It cannot be combined with `after`. */
  readonly offset?: number | undefined;
  /** A query for each entity, without the field of its key; default: none. */
  readonly ask?: { readonly type: K } & NoInfer<AskOf<A, K>>;
  /** Whether a page may lack entities, and name them in `failed`; default false: the list fails. */
  readonly partial?: boolean | undefined;
};

/** A page of a list with `ask`. */
export type AnsweredList<Index = IndexFields, Answer = AnyMessage> = {
  /** The key of each entity, its fields in the index, and its answer. */
  readonly entities: readonly {
    readonly key: string;
    readonly index: Index;
    readonly answer: Answer;
  }[];
  /** With `partial`: the entities of this page whose query has failed; undefined if all have answered. */
  readonly failed?: readonly FailedEntity[] | undefined;
  /** The `after` for the next page; undefined at the end. */
  readonly next?: string | undefined;
};

/**
 * An index with only the fields `F`.
 *
 * @internal
 */
type Narrowed<Index, F> = [IndexField<Index>] extends [F] ? Index
  : Index extends unknown ? Pick<Index, F & keyof Index>
  : never;

/** @internal */
export type PageOf<A, K, F = FieldOf<A>> = [K] extends [string] ? AnsweredList<
    Narrowed<IndexOf<A>, F>,
    K extends keyof Declared<ProtocolOf<A>> ? AgentAnswer<ProtocolOf<A>, K> : AnyMessage
  >
  : EntityList<Narrowed<IndexOf<A>, F>>;

/**
 * The collection `R` of agent `A`, as if it were an agent whose entities are its rows. Without `R`, the agent itself.
 *
 * @internal
 */
export type ListedOf<A, R> = [R] extends [string]
  ? "~rows" extends keyof A ? string extends keyof A ? Protocol
    : CollectionAsAgent<RowsOf<A>[R & keyof RowsOf<A>]>
  : Protocol
  : A;

/** @internal */
type CollectionAsAgent<Collection> = {
  readonly "~index": (Collection extends { index(row: never): infer Index } ? Index : unknown) & {
    readonly key: string;
    readonly id: RowId;
  };
  readonly "~lists": {
    readonly sortable:
      | "id"
      | (Collection extends { sortable: readonly (infer Entry)[] } ? LastOf<Entry> : never);
    readonly search: "search" extends keyof Collection ? true : false;
  };
};

/** @internal */
type LastOf<Entry> = Entry extends readonly [...unknown[], infer Last] ? Last
  : Entry extends readonly (infer Any)[] ? Any
  : Entry;

/**
 * Turns a list or a count into one of rows.
 *
 * @internal
 */
export type RowOptions<R> = {
  /** The collection whose rows are wanted; default: the entities themselves. */
  readonly rows?: R;
  /** With `rows`: the entity that owns them, or several; default: all. */
  readonly key?: [R] extends [string] ? string | number | AnyOf<string | number> : never;
};

/** A page of a list with `rows`. */
export type RowList<Row = Record<string, unknown>> = {
  /** Each row with the key of its entity, and its id. */
  readonly rows: readonly ListedRow<Row>[];
  /** On a first page with `key`, of a collection with `feed`: the `after` of a subscription that goes on from it. */
  readonly cursor?: string | undefined;
  /** With `partial`: the entities that have a row which cannot be read; usually undefined. */
  readonly failed?: readonly FailedEntity[] | undefined;
  /** The `after` for the next page; undefined at the end. */
  readonly next?: string | undefined;
};

/** @internal */
export type ListResult<A, K, F, R> = [R] extends [string] ? RowList<RowOf<A, R>> : PageOf<A, K, F>;
