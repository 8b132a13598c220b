// Resharding: divides the stored data of an agent with `keyedBy` among a new number of shards. Each
// new shard takes its share of each old shard, applies the later records that concern this share,
// and joins its shares when the old shards have closed.
//
// - Entities, their rows, their pending work and their idempotency keys go to the shard of the entity's key.
// - Callers' sessions go to all shards, since a session does not say which entities it addressed.
// - Markers, such as holds on activities, go to all shards too.
//
// Each replica of a shard joins the shares by itself, and again when it replays its log. So a
// change to how shares are joined is a change of the stored format.

import { firstStringOf } from "../../data/json.ts";
import { keepShared } from "../../data/sharing.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { Entities } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { shardOf } from "../../grid/shard.ts";
import { joinAnswers } from "./joined_answers.ts";
import {
  formatLedgerRecord,
  isLedgerRecord,
  isMarker,
  type Ledger,
  ledgerOf,
  ownOf,
  parseLedgerRecord,
  storedOf,
  type Work,
} from "../records/ledger.ts";
import { isEntityRow, parseEntityRow } from "../records/row_records.ts";
import {
  goesWith,
  isOwnedEntry,
  isOwnedRecord,
  migratedKey,
  ownerOf,
} from "../../contract/owned_keys.ts";

/**
 * Identifies one new `shard` when the number of shards changes `from` one count `into` another. For
 * an unsharded agent the count is undefined, and the agent counts as shard 0.
 */
export interface Division {
  readonly from: number | undefined;
  readonly into: number | undefined;
  readonly shard: number;
}

/** Whether the entity with this key belongs to a new shard. */
export type IsMine = (key: string) => boolean;

type Keyed = Pick<AgentDefinition, "keyedBy">;

/** How many keys are filtered between two yields. */
const keysAtOnce = 10_000;

/** Returns a test for whether a key belongs to the new shard. */
export function isMineOf({ into = 1, shard }: Omit<Division, "from">): IsMine {
  return (key) => into === 1 || shardOf(key, into) === shard;
}

/** The old shards that can have keys of a new one. From 4 to 2, these are 0 and 2 for shard 0. */
export function sourcesOf({ from = 1, into = 1, shard }: Division): number[] {
  const divisor = greatestCommonDivisor(from, into);
  return Array.from({ length: from / divisor }, (_, index) => index * divisor + shard % divisor);
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

/**
 * Filters an old shard's data down to a new shard's keys, yielding now and then. The result shares
 * objects with `stored`, which must not change while the result is in use.
 */
export function* shareOf(
  { keyedBy }: Keyed,
  stored: unknown,
  isMine: IsMine,
): Generator<void, unknown> {
  if (keyedBy === undefined) return stored;
  const entities = keepShared(
    yield* filtered(
      entitiesIn(stored),
      (key, value) => isOwnedEntry(key, value) ? goesWith(key, isMine) : isMine(key),
    ),
  );
  const ledger = ledgerOf(stored);
  if (ledger === undefined) return entities;
  const { recent, older, since } = ledger.answers.keys;
  const isMineByName = (name: string) => isMine(entityOfKey(name));
  const keys = {
    recent: yield* filtered(recent, isMineByName),
    older: yield* filtered(older, isMineByName),
    since,
  };
  const work = yield* filtered(ledger.work, (_id, each) => isInShare(each, isMine));
  return storedOf(entities, { ...ledger, answers: { ...ledger.answers, keys }, work });
}

/** Whether a later record of an old shard must be applied to a share of it. */
export function concerns({ keyedBy }: Keyed, text: string, isMine: IsMine): boolean {
  if (keyedBy === undefined) return true;
  if (isOwnedRecord(text)) return goesWith(firstStringOf(text), isMine);
  if (!isLedgerRecord(text)) return isMine(firstStringOf(text));
  const record = parseLedgerRecord(text);
  switch (record[0]) {
    case "served":
    case "answered": {
      const [, table, name] = record;
      return table !== "keys" || isMine(entityOfKey(name));
    }
    case "begun": {
      const [, , work, number] = record;
      // Numbered work is applied whatever its key, since no shard may ever reuse its number. Other
      // shards' work is dropped when the shares are joined.
      return number !== undefined || isInShare(work, isMine);
    }
    default:
      return true;
  }
}

/**
 * Translates a record in an old shard's stream (../store/stream.ts) for a new shard; undefined if
 * the new shard skips it. Sessions are skipped, since they are joined at the end. Rotations of the
 * dedup table are skipped too, so an idempotency key may be kept a day longer.
 */
export function dividedRecord(
  text: string,
  ledger: Ledger | undefined,
  division: Division,
): string | undefined {
  const ifMine = (key: string, own = text) => isMineOf(division)(key) ? own : undefined;
  if (isOwnedRecord(text)) {
    const key = firstStringOf(text);
    if (key !== migratedKey) return ifMine(ownerOf(key));
    // What is true of all entities of an old shard is true of a new one only if that has no other source.
    return sourcesOf(division).length === 1 ? text : undefined;
  }
  if (!isLedgerRecord(text)) return ifMine(firstStringOf(text));
  if (isEntityRow(text)) return ifMine(parseEntityRow(text)[0]);
  const record = parseLedgerRecord(text);
  switch (record[0]) {
    case "served":
    case "answered": {
      const [, table, name] = record;
      return table === "keys" ? ifMine(entityOfKey(name)) : undefined;
    }
    case "older":
      return ifMine(entityOfKey(record[1]));
    case "begun": {
      const [, id, work] = record;
      if (division.from === division.into || isMarker(work)) return text;
      return ifMine(
        entityOfWork(work),
        formatLedgerRecord(["begun", id, dividedWork(work, ledger, division)]),
      );
    }
    case "delayed":
    case "amended":
    case "ended":
      return text;
    default:
      return undefined;
  }
}

/**
 * Merges a new shard's shares of the old shards into its initial data. The shares are consumed.
 *
 * @param shares One for each of {@linkcode sourcesOf}, in any fixed order; null or undefined for
 * one without data.
 */
export function joinShares(
  { keyedBy }: Keyed,
  shares: readonly unknown[],
  division: Division,
): unknown {
  if (division.from === division.into && shares.length === 1) return shares[0];
  assert(keyedBy !== undefined, "only entities are divided");
  // The other shares are merged into the largest, which copies the fewest entries.
  const [entities = new Map(), ...others] = shares.map(entitiesIn).sort((a, b) => b.size - a.size);
  for (const other of others) other.forEach((entity, key) => entities.set(key, entity));
  if (others.length > 0 && isOwnedEntry(migratedKey, entities.get(migratedKey))) {
    entities.delete(migratedKey);
  }
  const ledgers = shares.flatMap((share) => ledgerOf(share) ?? []);
  const ledger = ledgers.length === 0 ? undefined : joinLedgers(ledgers, division);
  return storedOf(keepShared(entities), ledger);
}

/**
 * Merges the ledgers of old shards, and names the new shard's session.
 *
 * A shard asks its durable questions in a session of its own, and acknowledges all numbers below
 * its oldest open question. So a new shard must not continue the session of an old one:
 *
 * 1. Shard 1 of 2 has asked question 100, which is lost. Its entity goes to shard 3 of 4.
 * 2. Shard 1 of 4 asks question 200 in the old session, and so acknowledges all below 200.
 * 3. Shard 3 of 4 repeats question 100, and is refused for ever.
 *
 * A session is named after its shard's set of keys, such as `2of4`. A shard that has these keys
 * again later also has all open questions of that session, and continues it. So sessions do not
 * pile up at the receivers with each resharding.
 */
function joinLedgers(ledgers: readonly Ledger[], division: Division): Ledger {
  const isMine = isMineOf(division);
  const session = sessionOf(division);
  const work: [id: string, work: Work][] = [];
  for (const ledger of ledgers) {
    for (const [id, each] of ledger.work) {
      if (each.kind === "alarm" || isMine(entityOfWork(each))) {
        work.push([id, dividedWork(each, ledger, division)]);
      }
    }
  }
  return {
    answers: joinAnswers(ledgers.map(({ answers }) => answers)),
    work: new Map(inOrder(work)),
    last: Math.max(...ledgers.map(({ last }) => last)),
    session,
  };
}

const sessionOf = ({ into = 1, shard }: Division): string => `${shard + 1}of${into}`;

/** Converts a piece of pending work from an old shard's ledger for the new shard. */
function dividedWork(work: Work, ledger: Ledger | undefined, division: Division): Work {
  if (work.starts !== undefined && work.waitedAfter === undefined) {
    // The resharding has cut the attempt short, so it must not count towards a crash loop.
    const { starts: _, ...rest } = work;
    return rest;
  }
  if (work.kind !== "question") return work;
  // Before the first resharding, a session is named after its shard, which is the last two digits
  // of its questions' numbers.
  const first = division.from === undefined ? "" : String(work.number % 100);
  const { session = ledger?.session ?? first, ...question } = work;
  return session === sessionOf(division) ? question : { ...question, session };
}

/**
 * Sorts work by when it began. Questions sort by their numbers, whatever the old shards' clocks
 * said, so that the first open question has the lowest number.
 */
function inOrder(work: [id: string, work: Work][]): [id: string, work: Work][] {
  const beginOf = (each: Work) => each.kind === "question" ? each.number : each.since * 1000;
  // Alarms are not sorted: their order does not matter, and there may be many. Of the markers with
  // one id, the highest comes last, and so is kept.
  const isAlarm = (each: Work) => each.kind === "alarm" && !isMarker(each);
  const alarms = work.filter(([, each]) => isAlarm(each));
  const others = work.filter(([, each]) => !isAlarm(each));
  return [...alarms, ...others.sort(([, a], [, b]) => beginOf(a) - beginOf(b))];
}

function entitiesIn(stored: unknown): Entities {
  const own = ownOf(stored) ?? new Map();
  assert(own instanceof Map, "an agent with keyedBy stores a Map");
  return own;
}

const isInShare = (work: Work, isMine: IsMine): boolean =>
  isMarker(work) || isMine(entityOfWork(work));

function entityOfWork({ origin: { entity } }: Work): string {
  assert(entity !== undefined, "each handler of an agent with keyedBy acts for an entity");
  return entity;
}

/** Extracts the entity's key from a stored idempotency key, which is `[ENTITY,KEY]`. */
const entityOfKey = firstStringOf;

function* filtered<V>(
  map: ReadonlyMap<string, V>,
  keeps: (key: string, value: V) => boolean,
): Generator<void, Map<string, V>> {
  const kept = new Map<string, V>();
  let count = 0;
  for (const [key, value] of map) {
    if (++count % keysAtOnce === 0) yield;
    if (keeps(key, value)) kept.set(key, value);
  }
  return kept;
}
