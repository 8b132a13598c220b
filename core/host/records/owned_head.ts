// The head of an entity that owns rows: one key that lists its collections, and the ranges of
// deleted keys that wait for their purge.

import { readJson } from "../../data/json.ts";
import type { Interval } from "../../store_index.ts";
import { isOwnedKey } from "../../contract/owned_keys.ts";

export interface Head {
  /** The highest {@linkcode CollectionHead.life} that has been assigned. */
  lives: number;
  /** The entity's collections by name, including those that the present code does not declare. */
  readonly collections: Map<string, CollectionHead>;
  /** The keys that are deleted, and wait for their purge. */
  dead: readonly Interval[];
}

export interface CollectionHead {
  /**
   * The collection's generation, which is part of each of its keys. Starting a new one deletes all
   * rows at once, and frees their ids for reuse.
   */
  readonly life: number;
  count: number;
  /** The highest numeric id so far, or 0. */
  last: number;
  /** The collection's last segment (../collections/segments.ts), which most new rows fall into. */
  tail: Segment;
}

/** The rows from a position up to the next segment. A position is the sort key of an id. */
export interface Segment {
  /**
   * The position of the segment's first row, so that no deleted id stays stored; "" for the first
   * segment.
   */
  readonly from: string;
  readonly count: number;
}

export const usualSegmentSize = 1024;

/**
 * The key prefixes of a collection's rows and of its segments, and an upper bound of both. All are
 * relative to the key of the head.
 */
export function keysOf(name: string, { life }: Pick<CollectionHead, "life">) {
  return { rows: `${name} ${life} `, segments: `${name} ${life}#`, end: `${name} ${life}$` };
}

/** The parts of the key of a row or a segment, as {@linkcode keysOf} begins it; undefined for the head. */
export function parseOwnKey(key: string) {
  const [, name, life, sign, position = ""] = /^(\w+) (\d+)([ #])(.*)$/.exec(key) ?? [];
  if (name === undefined) return undefined;
  return { name, life: Number(life), isSegment: sign === "#", position };
}

/** The collection and the position of the row under a whole key; undefined for any other key of the table. */
export function placeOfRow(key: string): { name: string; position: string } | undefined {
  const parts = isOwnedKey(key) ? parseOwnKey(key.slice(key.indexOf(" ") + 1)) : undefined;
  return parts?.isSegment ? undefined : parts;
}

/** @throws {Error} if the text stands for a key that all replicas have lost. */
export function parseHead(text: string | undefined): Head {
  if (text === undefined) return { lives: 0, collections: new Map(), dead: [] };
  const head = readJson(text) as Omit<Head, "collections"> & {
    collections?: [string, CollectionHead][];
  };
  if (head.collections === undefined) {
    throw new Error("The rows of the entity were damaged on all replicas, and are lost");
  }
  return { ...head, collections: new Map(head.collections) };
}

/** Null if the entity needs no head. */
export function formatHead({ lives, collections, dead }: Head): string | null {
  if (collections.size + dead.length === 0) return null;
  return JSON.stringify({ lives, collections: [...collections], dead });
}
