// What the type of a definition says about its index. Clients derive the types of their lists from it.

import type { SearchText } from "./search_text.ts";

/**
 * The names of the fields of an index. The compiler checks a definition once before it has inferred `Index`, so `never`
 * must allow all names.
 *
 * @internal
 */
export type IndexField<Index> = [Index] extends [never] ? string
  : Index extends unknown ? keyof Index & string
  : never;

/**
 * What `index` returns. A mistake in a handler leaves `Index` at `never`, and must not be reported at `index`.
 *
 * @internal
 */
export type IndexResult<Index> = Index | ([Index] extends [never] ? object : never);

/**
 * What `search` returns. As in {@linkcode IndexResult}, `Text` may be left at `never`.
 *
 * @internal
 */
export type SearchResult<Text> = Text | ([Text] extends [never] ? SearchText : never);

/**
 * The names of the fields that are never arrays.
 *
 * @internal
 */
export type ScalarField<Index> = Exclude<IndexField<Index>, ArrayField<Index>>;

/** @internal */
type ArrayField<Index, F = IndexField<Index>> = string extends F ? never
  // A field of type `any` may well be a scalar.
  : F extends keyof Index ? unknown extends Index[F] ? never
    : [Extract<Index[F], readonly unknown[]>] extends [never] ? never
    : F
  : never;

/**
 * Carries the types that a list needs. No value has these fields.
 *
 * @internal
 */
export type Indexed<Index, Sort, Queries, Key, Text = never> = [Index | Text] extends [never]
  ? unknown
  : {
    readonly "~index"?: [Index] extends [never] ? Record<never, never> : Index;
    readonly "~lists"?: {
      readonly sortable: Sort;
      readonly queries: Queries;
      readonly key: Key;
      readonly search: [Text] extends [never] ? false : true;
    };
  };
