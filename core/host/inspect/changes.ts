// Answers `ovid.changes` (../../messages/changes.ts): what has changed in one entity after a position.

import type { AnyMessage } from "../../contract/agent.ts";
import { clientsMayList, type RowId, type RowRange } from "../../contract/rows.ts";
import type { Json } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { lengths, roughLength } from "../../data/lengths.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { messageOf, unlessThrown } from "../../error.ts";
import {
  type Change,
  changeLimits,
  type ChangeNotice,
  type ChangePosition,
  type ChangesQuery,
  type ChangesResult,
  lostPosition,
} from "../../messages/changes.ts";
import { missed } from "../../messages/events.ts";
import { invalidAt } from "../../messages/failure.ts";
import { isLostRow, isStoreError } from "../../store.ts";
import type { Interval } from "../../store_index.ts";
import { ChangeLog, epochOf, type LoggedChange } from "../collections/change_log.ts";
import { startMarkOf } from "../collections/step_changes.ts";
import type { Step } from "../step.ts";
import { emittedLogOf } from "../work/emitted_log.ts";
import { ListedCollection } from "./listed_collection.ts";
import { InspectionRefusal } from "./refusal.ts";
import type { Emitted } from "../../contract/activity.ts";

/** The most changes of one result. */
const changesMax = 256;

/** The most characters of changes in a notice. Even with escapes, they stay below the limit of an event. */
const attachedLengthMax = 32_000;

type Changes = [after: ChangePosition, change: Change][];

/** @throws {Refusal} if the agent has no such collection, or that has no `feed`. */
export function changesOf(step: Step, query: ChangesQuery): ChangesResult {
  const { key, rows } = query;
  if (step.scope !== undefined) {
    step.scope.listReads = { fields: [], shown: [key], isOutOfBudget: false };
  }
  return rows === undefined ? emittedAfter(step, query) : rowChangesAfter(step, rows, query);
}

/**
 * The current change position of each entity that a list of rows names, so that a subscription can
 * resume from the page. Undefined if no subscription could.
 */
export function positionsOf(
  step: Step,
  collection: ListedCollection,
): (readonly [key: string, ChangePosition])[] | undefined {
  const { name, owners = [], hasFeed } = collection;
  if (!hasFeed || owners.length === 0 || owners.length > changeLimits.keys) return undefined;
  const epoch = epochOf(step, name);
  return owners.map((key) => {
    const log = unlessThrown(() => new ChangeLog(collection.rowsOf(key), name, epoch));
    return [key, log?.positionAt(log.end) ?? lostPosition];
  });
}

/**
 * A step's notice with its changes, if they are short and may be read. Any client can subscribe to the notice, so only
 * rows that any client can list are attached.
 */
export function withChanges(step: Step, key: string, notice: AnyMessage): AnyMessage {
  const { rows, position } = notice as ChangeNotice;
  if (position === undefined || !clientsMayList(step.instance.definition, rows)) return notice;
  // Whether a step succeeds must not depend on its subscribers.
  const result = unlessThrown(() => rowChangesAfter(step, rows, { key, position }));
  const isShort = result !== undefined && roughLength(result) <= attachedLengthMax;
  return isShort ? { ...notice, result: result as Json } : notice;
}

function rowChangesAfter(step: Step, name: string, { key, position }: ChangesQuery): ChangesResult {
  const collection = new ListedCollection(step, name, { where: { key } });
  if (!collection.hasFeed) {
    const why = `the collection ${name} has no feed. Give it the option feed: true`;
    throw new InspectionRefusal(invalidAt("rows", why));
  }
  const log = new ChangeLog(collection.rowsOf(key), name, epochOf(step, name));
  const end = log.positionAt(log.end);
  if (position === undefined) return { changes: [], position: end };
  const start = log.placeOf(position);
  if (start === undefined) return { changes: [[end, missed]], position: end };
  const logged = log.after(start).take(changesMax).toArray();
  const changes: Changes = [];
  /**
   * The index of each row's last change. Its earlier changes would only show the same row again.
   */
  const latest = new Map(logged.map(([change], at) => [change, at]));
  let length = 0;
  for (const [at, [change, place]] of logged.entries()) {
    if (latest.get(change) !== at) continue;
    const [shown, shownLength] = showChange(step, collection, key, change);
    if ((length += shownLength) > lengths.page && changes.length > 0) break;
    changes.push([log.positionAt(place), shown]);
  }
  const [reached = end] = changes.at(-1) ?? [];
  return { changes, position: reached, ...reached !== end && { hasMore: true } };
}

/**
 * A logged change as its reader gets it, and its approximate length. An unreadable row is reported
 * as a gap, so that the reader lists the rows and sees the error.
 */
function showChange(
  step: Step,
  collection: ListedCollection,
  key: string,
  change: LoggedChange,
): readonly [Change, number] {
  const length = 2 * changeLimits.positionLength + String(change).length;
  if (typeof change !== "string") return [{ type: "deletedRange", range: rangeOf(change) }, length];
  const id = valueOfSortKey(change) as RowId;
  try {
    const text = collection.rowsOf(key).get(collection.name, change);
    if (text === undefined) return [{ type: "deleted", id }, length];
    const json = collection.jsonOf(key, text);
    return [{ type: "row", id, row: readJson(json) as Json }, length + json.length];
  } catch (error) {
    if (isStoreError(error) && !isLostRow(error)) throw error;
    step.note("entity.outdated", { key, why: messageOf(error) });
    return [missed, length];
  }
}

/**
 * Converts an interval of sort keys back to the bounds that a handler gave. A sort key that ends in
 * `!` comes right after its id.
 */
function rangeOf([low, high]: Interval): RowRange {
  const idOf = (bound: string) => valueOfSortKey(`${bound.slice(0, -1)} `) as RowId;
  // An end that the handler has left open is no sort key.
  const isGiven = (bound: string) => /.[ !]$/.test(bound);
  return {
    ...isGiven(low) && { [low.endsWith(" ") ? "gte" : "gt"]: idOf(low) },
    ...isGiven(high) && { [high.endsWith(" ") ? "lt" : "lte"]: idOf(high) },
  };
}

/**
 * The events that an entity's activities have emitted after a position. A reader without a
 * position, or after a gap, begins with the attempts that are running now.
 */
function emittedAfter(step: Step, { key, position }: ChangesQuery): ChangesResult {
  const log = emittedLogOf(step);
  const start = `${startMarkOf(step)}.`;
  const entries = position?.startsWith(start) && /^\d+$/.test(position.slice(start.length))
    ? log.after(key, Number(position.slice(start.length)))
    : undefined;
  if (entries === undefined) {
    const first = log.firstRunning(key, step);
    const begin = start + (first === undefined ? log.last : first.number - 1);
    const isWhole = !(first?.event as Emitted | undefined)?.["ovid.attempt"]?.index;
    const hasMore = first && { hasMore: true as const };
    if (position !== undefined) return { changes: [[begin, missed]], position: begin, ...hasMore };
    return { changes: [], position: isWhole ? begin : lostPosition, ...hasMore };
  }
  const changes: Changes = [];
  let length = 0;
  for (const { number, event, length: own } of entries) {
    const isFull = (length += own) > lengths.page || changes.length === changesMax;
    const [reached] = changes.at(-1) ?? [];
    if (isFull && reached !== undefined) return { changes, position: reached, hasMore: true };
    changes.push([start + number, { type: "emitted", event }]);
  }
  return { changes, position: start + log.last };
}
