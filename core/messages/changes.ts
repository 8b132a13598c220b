// How a subscription that can be resumed gets its changes: those of an entity's rows, or what its activities emit.
// ../host/inspect/changes.ts is the agent's side, and follower.ts the other one.
//
//   follower                          agent, or the entity's shard
//       <-------------  ovid.changed  an event (events.ts) that says that there is something to fetch
//       ovid.changes  ------------->  a query: what has changed after this position?
//       <-------------  ovid.result   the changes, each with the position after it
//
// So a lost event only costs time. The event of a small step also has the result for readers who had all earlier changes,
// which spares them the query.

import type { AnyMessage } from "../contract/agent.ts";
import type { RowId, RowRange } from "../contract/rows.ts";
import type { Json } from "../data/data.ts";
import { digestOf } from "../data/digest.ts";

export const changedType = "ovid.changed";

export const changeLimits = {
  /** The most keys in one subscription. Its cursor has a position for each. */
  keys: 100,
  /** The most characters in a position. */
  positionLength: 200,
} as const;

/**
 * A position in the changes of one entity, opaque to all but its host. It has only digits,
 * lowercase letters, `.` and `-`.
 */
export type ChangePosition = string;

/** A position that no host accepts, so that its reader is told of a gap. */
export const lostPosition: ChangePosition = "-";

/**
 * Matches the position of a collection that has never had a row. Shards that do not own the entity
 * return it too.
 */
const blankPosition = /^\w+\.0\.0\.0-0$/;

export type ChangesQuery = {
  readonly key: string;
  /** The collection; undefined for what the entity's activities emit. */
  readonly rows?: string | undefined;
  /** Where the reader has got to. Without it, the result has only a position to begin at. */
  readonly position?: ChangePosition | undefined;
};

/**
 * One change: a row as it is now (encoded as in a snapshot), deleted rows, an emitted event, or
 * notice that changes were missed.
 */
export type Change =
  | { readonly type: "row"; readonly id: RowId; readonly row: Json }
  | { readonly type: "deleted"; readonly id: RowId }
  | { readonly type: "deletedRange"; readonly range: RowRange }
  | { readonly type: "emitted"; readonly event: AnyMessage }
  | { readonly type: "ovid.missed" };

export type ChangesResult = {
  readonly changes: readonly (readonly [after: ChangePosition, change: Change])[];
  /** The position for the reader's next query. */
  readonly position: ChangePosition;
  readonly hasMore?: true;
};

/** The event that a collection has changed. */
export type ChangeNotice = {
  readonly type: typeof changedType;
  readonly rows: string;
  /** The position before the step, if that has few changes. */
  readonly position?: ChangePosition;
  /** The answer to a query for that position. */
  readonly result?: ChangesResult;
};

/** What a reader has of a change: whose it is, and the cursor to resume after it. */
export type Resumable = {
  /** The key of the entity. */
  readonly key: string;
  /** The `after` of a subscription that goes on behind this event. */
  readonly cursor: string;
};

const labelOf = (rows: string | undefined, key: string): string =>
  digestOf([rows ?? "", key]).toString(36);

/** One key's part of a cursor. */
export const cursorPartOf = (
  rows: string | undefined,
  key: string,
  position: ChangePosition,
): string => `${labelOf(rows, key)}_${position}`;

/** A cursor is safe in a URL, in a header and in a shell. */
export const joinCursor = (parts: Iterable<string>): string => [...parts].join("~");

/** The position of each key in a cursor. A key that it lacks gets {@linkcode lostPosition}. */
export function positionsIn(
  cursor: string,
  rows: string | undefined,
  keys: readonly string[],
): Map<string, ChangePosition> {
  const parts = cursor.matchAll(/(?:^|~)([\w-]+?)_([\da-z.-]+)(?=~|$)/g);
  const known = new Map(
    parts.filter(([, , position = ""]) => position.length <= changeLimits.positionLength)
      .map(([, label, position]) => [label, position]),
  );
  return new Map(keys.map((key) => [key, known.get(labelOf(rows, key)) ?? lostPosition]));
}

/** Joins what two shards know of the same entities. */
export function mergePositions(
  a: readonly (readonly [key: string, ChangePosition])[] | undefined,
  b: typeof a,
): typeof a {
  const others = new Map(b);
  return a?.map(([key, own]) => [key, blankPosition.test(own) ? others.get(key) ?? own : own]) ?? b;
}
