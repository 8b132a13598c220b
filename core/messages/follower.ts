// The readers' side of changes.ts, for clients, gateways and the simulator. It has neither links nor a clock.
//
// Readers at the same position of the same entity form a group, and share one query. A reader that catches up is alone
// in its group, and joins the others by reaching their position.

import type { AnyMessage } from "../contract/agent.ts";
import { fieldsOf } from "../data/record.ts";
import {
  type Change,
  changedType,
  type ChangeNotice,
  type ChangePosition,
  type ChangesQuery,
  type ChangesResult,
  cursorPartOf,
  joinCursor,
  positionsIn,
  type Resumable,
} from "./changes.ts";
import { missed } from "./events.ts";
import type { Topic } from "./subscriber.ts";

/** After how many ticks (subscriber.ts) a query without an answer is asked again. */
const retryTicks = 4;

/** One subscription. `Owner` is what its ports need to know of it. */
export interface Reader<Owner> {
  readonly owner: Owner;
  /** The collection to follow; undefined for the events that activities emit. */
  readonly rows: string | undefined;
  /** The reader's position for each key; undefined until the agent has said where to begin. */
  readonly positions: Map<string, ChangePosition | undefined>;
  /** The group of each key. A key has none while its reader waits for other keys to start, or is paused. */
  readonly groups: Map<string, ReaderGroup<Owner>>;
  status: "starting" | "reading" | "paused" | "ended";
}

export interface ReaderGroup<Owner> {
  readonly query: ChangesQuery;
  readonly readers: Set<Reader<Owner>>;
  /** Whether there may be changes that no query so far can have seen. */
  isStale: boolean;
  /** The ticks since the group's open query was last sent; undefined if none is open. */
  ticks: number | undefined;
  /** Counts the group's queries, so that a late answer to an earlier one is dropped. */
  round: number;
}

/** The readers of one entity. */
interface Followed<Owner> {
  /** Whether the entity's events are arriving, so that no change after a query can go unnoticed. */
  isLive: boolean;
  readonly readers: Set<Reader<Owner>>;
  readonly groups: Map<string, ReaderGroup<Owner>>;
}

/** The readers of one agent, by key. */
export type ChangeFollower<Owner> = Map<string, Followed<Owner>>;

/** One query, for {@linkcode takeChanges}. */
export type OpenQuery<Owner> = { readonly group: ReaderGroup<Owner>; readonly round: number };

/** The callbacks of a follower. Only `started`, `deliver` and `failed` may remove a reader. */
export interface FollowerPorts<Owner> {
  /** Subscribes to the events of a key. Returns true if they arrive already; otherwise {@linkcode noteLive} follows. */
  want(key: string): boolean;
  unwant(key: string): void;
  /** Sends a query, or sends it again. {@linkcode takeChanges} or {@linkcode takeFailure} may follow. */
  ask(open: OpenQuery<Owner>): void;
  /**
   * Called when a reader has started. From `cursor` on, it gets each change, or notice of a gap.
   */
  started(owner: Owner, cursor: string): void;
  /**
   * Delivers events to a reader. Returns false to pause it until {@linkcode resumeReader}. Readers
   * with the same cursors get the same array.
   */
  deliver(owner: Owner, events: readonly (Change & Resumable)[]): boolean;
  /** Called when the agent has refused a reader, which is then removed. */
  failed(owner: Owner, why: string, code: "invalid" | "forbidden"): void;
}

export interface Wanted {
  readonly rows: string | undefined;
  /** The keys of the entities to follow: distinct, and at least one. */
  readonly keys: readonly string[];
  /** The cursor to resume from; undefined to begin now. */
  readonly after: string | undefined;
}

export function addReader<Owner>(
  follower: ChangeFollower<Owner>,
  owner: Owner,
  { rows, keys, after }: Wanted,
  ports: FollowerPorts<Owner>,
): Reader<Owner> {
  const positions = after === undefined
    ? new Map(keys.map((key) => [key, undefined]))
    : positionsIn(after, rows, keys);
  const reader: Reader<Owner> = { owner, rows, positions, groups: new Map(), status: "starting" };
  for (const key of keys) {
    const isNew = !follower.has(key);
    const followed = follower.getOrInsertComputed(
      key,
      () => ({ isLive: false, readers: new Set(), groups: new Map() }),
    );
    followed.readers.add(reader);
    if (isNew) followed.isLive = ports.want(key);
    askIfDue(followed, join(followed, reader, key, true), ports);
  }
  return reader;
}

export function removeReader<Owner>(
  follower: ChangeFollower<Owner>,
  reader: Reader<Owner>,
  ports: FollowerPorts<Owner>,
): void {
  reader.status = "ended";
  for (const key of reader.positions.keys()) {
    const followed = follower.get(key);
    if (!followed?.readers.delete(reader)) continue;
    leave(followed, reader, key);
    if (followed.readers.size > 0) continue;
    follower.delete(key);
    ports.unwant(key);
  }
}

/** Lets a paused reader catch up. */
export function resumeReader<Owner>(
  follower: ChangeFollower<Owner>,
  reader: Reader<Owner>,
  ports: FollowerPorts<Owner>,
): void {
  if (reader.status !== "paused") return;
  reader.status = "reading";
  for (const key of reader.positions.keys()) {
    const followed = follower.get(key);
    if (followed === undefined || reader.groups.has(key)) continue;
    askIfDue(followed, join(followed, reader, key, true), ports);
  }
}

/** Call this when the subscription to a topic has started. */
export function noteLive<Owner>(
  follower: ChangeFollower<Owner>,
  topic: Topic,
  ports: FollowerPorts<Owner>,
): void {
  const followed = topic === null ? undefined : follower.get(topic);
  if (followed === undefined) return;
  followed.isLive = true;
  for (const group of followed.groups.values()) askIfDue(followed, group, ports);
}

/** Call this for each event of a topic. Returns true if it is only for followers, so that no subscriber may get it. */
export function hearEvent<Owner>(
  follower: ChangeFollower<Owner>,
  topic: Topic,
  event: AnyMessage,
  ports: FollowerPorts<Owner>,
): boolean {
  const isNotice = event.type === changedType;
  const followed = topic === null ? undefined : follower.get(topic);
  if (followed === undefined) return isNotice;
  const notice = isNotice ? event as ChangeNotice : undefined;
  const { position, result } = notice ?? {};
  /** The readers who had all earlier changes. They are served last, since they then change the groups. */
  let current: ReaderGroup<Owner> | undefined;
  for (const group of followed.groups.values()) {
    const { query, query: { rows } } = group;
    if (result !== undefined && rows === notice?.rows) {
      const isIdle = !group.isStale && group.ticks === undefined;
      if (isIdle && query.position === position) current = group;
      if (group === current || query.position === result.position) continue;
    }
    group.isStale ||= event.type === missed.type ||
      (rows === undefined ? "ovid.attempt" in event : rows === notice?.rows);
    askIfDue(followed, group, ports);
  }
  if (current !== undefined && result !== undefined) advance(follower, current, result, ports);
  return isNotice;
}

/** Repeats the queries that have had no answer. */
export function tickFollower<Owner>(
  follower: ChangeFollower<Owner>,
  ports: FollowerPorts<Owner>,
): void {
  for (const { groups } of follower.values()) {
    for (const group of groups.values()) {
      if (group.ticks === undefined || ++group.ticks < retryTicks) continue;
      group.ticks = 0;
      ports.ask({ group, round: group.round });
    }
  }
}

/** Takes the answer to a query. */
export function takeChanges<Owner>(
  follower: ChangeFollower<Owner>,
  { group, round }: OpenQuery<Owner>,
  result: ChangesResult,
  ports: FollowerPorts<Owner>,
): void {
  if (group.round !== round || group.ticks === undefined) return;
  group.ticks = undefined;
  advance(follower, group, result, ports);
}

/** Gives the readers of a group the changes after its position, and moves them to the next one. */
function advance<Owner>(
  follower: ChangeFollower<Owner>,
  group: ReaderGroup<Owner>,
  result: ChangesResult,
  ports: FollowerPorts<Owner>,
): void {
  const { key } = group.query;
  const followed = follower.get(key);
  if (followed === undefined) return;
  const isStale = group.isStale || result.hasMore === true;
  const shared = new Map<string, (Change & Resumable)[]>();
  const joined = new Set<ReaderGroup<Owner>>();
  for (const reader of [...group.readers]) {
    if (!group.readers.has(reader)) continue;
    leave(followed, reader, key);
    if (reader.positions.get(key) === undefined) reader.positions.set(key, result.position);
    if (reader.status === "starting" && isPlaced(reader)) start(follower, reader, key, ports);
    if (reader.status === "starting" || reader.status === "ended") continue;
    const events = eventsFor(reader, key, result, shared);
    reader.positions.set(key, result.position);
    const wantsMore = events.length === 0 || ports.deliver(reader.owner, events);
    if (reader.status !== "reading") continue;
    if (wantsMore) joined.add(join(followed, reader, key, isStale));
    else reader.status = "paused";
  }
  for (const each of joined) askIfDue(followed, each, ports);
}

/** Takes the failure of a query. Unless it is final, the query is asked again after a while. */
export function takeFailure<Owner>(
  follower: ChangeFollower<Owner>,
  { group }: OpenQuery<Owner>,
  failure: unknown,
  ports: FollowerPorts<Owner>,
): void {
  const { code, why } = fieldsOf(failure);
  if (code !== "invalid" && code !== "forbidden") return;
  for (const reader of [...group.readers]) {
    removeReader(follower, reader, ports);
    ports.failed(reader.owner, String(why), code);
  }
}

const isPlaced = ({ positions }: Reader<unknown>): boolean =>
  positions.values().every((position) => position !== undefined);

/**
 * Starts a reader that has a position for each key. All of its keys except `answered` are queried
 * at once.
 */
function start<Owner>(
  follower: ChangeFollower<Owner>,
  reader: Reader<Owner>,
  answered: string,
  ports: FollowerPorts<Owner>,
): void {
  reader.status = "reading";
  for (const key of reader.positions.keys()) {
    const followed = follower.get(key);
    if (followed === undefined || key === answered || reader.groups.has(key)) continue;
    askIfDue(followed, join(followed, reader, key, true), ports);
  }
  ports.started(reader.owner, joinCursor(partsOf(reader)));
}

function partsOf({ rows, positions }: Reader<unknown>, except?: string): string[] {
  const parts: string[] = [];
  for (const [key, position] of positions) {
    if (key !== except && position !== undefined) parts.push(cursorPartOf(rows, key, position));
  }
  return parts;
}

/** @param shared The events that were made for other readers, by the positions of their other keys. */
function eventsFor(
  reader: Reader<unknown>,
  key: string,
  { changes }: ChangesResult,
  shared: Map<string, (Change & Resumable)[]>,
): (Change & Resumable)[] {
  const others = changes.length === 0 ? [] : partsOf(reader, key);
  return shared.getOrInsertComputed(joinCursor(others), () =>
    changes.map(([position, change]) => {
      const cursor = joinCursor([...others, cursorPartOf(reader.rows, key, position)]);
      return { ...change, key, cursor };
    }));
}

const nameOf = ({ rows = "", position = "" }: Omit<ChangesQuery, "key">): string =>
  `${rows} ${position}`;

/** Puts a reader into the group at its position of a key. */
function join<Owner>(
  { groups }: Followed<Owner>,
  reader: Reader<Owner>,
  key: string,
  isStale: boolean,
): ReaderGroup<Owner> {
  const { rows } = reader;
  const position = reader.positions.get(key);
  const group = groups.getOrInsertComputed(nameOf({ rows, position }), () => ({
    query: { key, ...rows !== undefined && { rows }, ...position !== undefined && { position } },
    readers: new Set(),
    isStale: false,
    ticks: undefined,
    round: 0,
  }));
  group.isStale ||= isStale;
  group.readers.add(reader);
  reader.groups.set(key, group);
  return group;
}

function leave<Owner>({ groups }: Followed<Owner>, reader: Reader<Owner>, key: string): void {
  const group = reader.groups.get(key);
  reader.groups.delete(key);
  if (group?.readers.delete(reader) && group.readers.size === 0) groups.delete(nameOf(group.query));
}

function askIfDue<Owner>(
  { isLive }: Followed<Owner>,
  group: ReaderGroup<Owner>,
  ports: FollowerPorts<Owner>,
): void {
  if (!isLive || !group.isStale || group.ticks !== undefined || group.readers.size === 0) return;
  group.isStale = false;
  group.ticks = 0;
  ports.ask({ group, round: ++group.round });
}
