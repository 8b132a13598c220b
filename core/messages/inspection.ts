// The questions that a host answers for any agent: lists of entities, one entity, and an operator's actions on pending
// work. They have tags, as requests and queries do (../contract/tags.ts), and each is answered by `ovid.result` or by a failure.
//
// A caller need not know of shards. The proxy asks them all at once for their parts of a list or a count. An action is
// relayed: it passes from one shard to the next, with what was found so far.

import type { ThrowSite } from "../contract/activity.ts";
import type { AnyMessage } from "../contract/agent.ts";
import { isFields, type Json } from "../data/data.ts";
import type { IndexedFields, IndexFields, IndexValue } from "../contract/index_fields.ts";
import { fieldsOf } from "../data/record.ts";
import { parseCursor } from "./cursor.ts";
import { type Filter, type Ordering, validateQuery } from "./list_query.ts";
import type { TimelineEntry } from "../contract/timeline.ts";
import { type Invalid, invalidAt } from "./failure.ts";
import type { RowId } from "../contract/rows.ts";
import type { ChangesQuery, ChangesResult } from "./changes.ts";

/**
 * The types of inspections, each a request or a query. All but the first three need the right to
 * control.
 */
export const inspections = {
  "ovid.list": "query",
  "ovid.count": "query",
  "ovid.changes": "query",
  "ovid.entities": "query",
  "ovid.entity": "query",
  "ovid.failing": "query",
  "ovid.work": "request",
  "ovid.correct": "request",
} as const;

export type InspectionType = keyof typeof inspections;

export const resultType = "ovid.result";

export const isInspection = (type: string): type is InspectionType =>
  Object.hasOwn(inspections, type);

/** Whether a question is a list or a count. Agents may ask these too. */
export const isListing = (type: string): boolean => type === "ovid.list" || type === "ovid.count";

export const needsControl = (type: string): boolean =>
  isInspection(type) && !isListing(type) && type !== "ovid.changes";

/** How many items a page has by default, and at most. */
export const pageLimits = { usual: 100, most: 1000 } as const;

/** Which page is wanted. */
export type Paging = {
  /** How many items it has at most, from 1 to 1,000; default 100. */
  readonly limit?: number | undefined;
  /** The `next` of the page before; default: the first page. */
  readonly after?: string | undefined;
};

/** Which entities a list has. */
export type ListOptions<Index = IndexFields> = Paging & {
  /** Only those whose index has these values; default: all. */
  readonly where?: Partial<Index> | undefined;
  /** Whether a page may lack entities, and name them in `failed`; default false: the list fails. */
  readonly partial?: boolean | undefined;
};

/** Some entities, in the order of their keys. */
export type EntityList<Index = IndexFields> = {
  /** The key of each, and what `index` has returned for it. */
  readonly entities: readonly { readonly key: string; readonly index: Index }[];
  /** With `partial`: the entities that are too large for a message, that the code cannot index, or that a damaged store has lost; usually undefined. */
  readonly failed?: readonly FailedEntity[] | undefined;
  /** The `after` for the next page; undefined at the end. */
  readonly next?: string | undefined;
};

export const workActions = ["retry", "hold", "release", "cancel", "resolve"] as const;

/** What an operator can do with pending work. */
export type WorkAction = "retry" | "hold" | "release" | "cancel" | "resolve";

/** Asks for the fields that only the console shows. */
type ConsoleOption = { readonly forConsole?: boolean };

/** The fields of each question. */
export interface Inspections {
  "ovid.list": Paging & Filter & {
    readonly orderBy?: Ordering | undefined;
    /** The fields of the index that each item has; default: all. */
    readonly fields?: readonly string[] | undefined;
    /** A query for each entity, without the field of its key. */
    readonly ask?: AnyMessage | undefined;
    /** Set if the caller only skips the entities, and so needs no `index`. */
    readonly onlyKeys?: boolean;
    /** Set if the caller can read {@linkcode Page.packed}. */
    readonly mayPack?: boolean;
    /** Asks for answers without their type and tags, as HTTP shows them. Release 0.7.0 ignores it. */
    readonly bareAnswers?: boolean;
    /** Asks for {@linkcode Page.cursor}. */
    readonly wantsCursor?: boolean;
  };
  "ovid.changes": ChangesQuery;
  "ovid.count": Filter & {
    /** A field whose values are each counted. */
    readonly by?: string | undefined;
    /** A field whose numbers are added up. It cannot be combined with `by`. */
    readonly sum?: string | undefined;
    readonly resume?: CountPlace;
  };
  "ovid.entities": Inspections["ovid.list"] & ConsoleOption & {
    readonly prefix?: string;
    readonly failing?: boolean;
    /** Asks for `sortable` and `hasSearch` too, for a caller that has no definition. */
    readonly withSortable?: boolean;
  };
  /** With `value`, the id of a preview, the result has only that value, as a whole. With `from`, its timeline begins at that entry. */
  "ovid.entity": ConsoleOption & {
    readonly key: string;
    readonly value?: string;
    readonly from?: number;
    /** The fields of a correction. The result then has only its preview. */
    readonly set?: Json;
  };
  /** Updates the fields in `set`, unless the state differs from that of the preview with this `stamp`. */
  "ovid.correct": {
    readonly key: string;
    readonly set: Json;
    readonly stamp: string;
    /** As in `ovid.work`. */
    readonly by?: string;
  };
  /** The work that has an error, also of an agent without `keyedBy`. */
  "ovid.failing": Paging & ConsoleOption & {
    readonly name?: string;
    /** Lists only the failures that no handler has taken, or instead the held work, with or without an error. */
    readonly only?: "unhandled" | "held";
  };
  "ovid.work": {
    readonly action: WorkAction;
    /** The id of the work. With the `key` of its entity, only one shard is asked. */
    readonly work: string;
    readonly key?: string;
    /** For `resolve`: the output of the activity, or the fields of the answer to the question. An alarm has none. */
    readonly value?: Json;
    /** Skips work that no longer fails or whose handler got its failure, and replaces no result. For actions on many. */
    readonly ifFailing?: boolean;
    /** The stamp in the work's view. The action is skipped if the work has moved on; see ../contract/stamp.ts. */
    readonly stamp?: string;
    /** Set if `work` is the name of an activity: `hold` then holds its present and future work, until a `release`. */
    readonly isAll?: boolean;
    /** Who takes the action. The box of a client replaces it by what the client has proved. */
    readonly by?: string;
  };
}

/** The fields of each result. A page may be short, or empty, though it has a `next`: each step of a host is bounded. */
export interface Results {
  "ovid.list": Page<ItemAnswer & { readonly key: string; readonly index: IndexedFields }>;
  "ovid.changes": ChangesResult;
  /** What was counted since the question's `resume`. If the shards have changed, the count is restarted instead. */
  "ovid.count": {
    readonly count: number;
    readonly counts: readonly (readonly [value: IndexValue, count: number])[];
    /** Set if the question has `sum`, unless the step has counted nothing. Null if it is too large for a number. */
    readonly sum?: number | null;
    /** The sum before it was rounded: see `SumFields`. */
    readonly exactSum?: string;
    readonly resume?: CountPlace;
    readonly isRestarted?: true;
  };
  "ovid.entities": Page<EntitySummary> & {
    readonly sortable?: readonly string[];
    /** Set if the agent declares `search`. */
    readonly hasSearch?: true;
    /** With `sortable`: the names of the agent's collections of rows, if it has any. */
    readonly collections?: readonly string[];
    /** With `sortable`, in a list of rows: the fields of their index, as far as its source shows them. */
    readonly rowFields?: readonly string[];
  };
  /** `correction` answers `set`, if the entity exists. */
  "ovid.entity": EntityView & { readonly correction?: CorrectionPreview };
  /** `isStale`: the entity has changed since the preview, so nothing was written. */
  "ovid.correct": { readonly isStale?: true };
  "ovid.failing": Page<WorkView> & {
    readonly holds?: readonly ActivityHold[];
    /** Set if a restore holds all activities, in some shard. */
    readonly isHeldByRestore?: true;
    readonly limits?: readonly ActivityLimit[];
    readonly blocked?: readonly BlockedWork[];
    /** With `forConsole`: all activities that the agent declares. */
    readonly activities?: readonly ActivityLoad[];
    /** With `name`: the names that the work of the agent can have. Boxes of 0.7.0 send none. */
    readonly names?: readonly string[];
  };
  /** The work as it was before; missing if none has this id. */
  "ovid.work": {
    readonly work?: WorkView;
    readonly isSkipped?: true;
    /** Set with `isSkipped` if the work is not in the state that the stamp names. */
    readonly isStale?: true;
    /**
     * With `isAll`: whether the activity was held before.
     * For `hold` and `release` of one item: whether it had a hold of its own.
     */
    readonly wasHeld?: boolean;
  };
}

/** Stands for the name of an activity in a `release` with `isAll`, which then ends the hold of a restore. */
export const restoreHold = "ovid.restore";

/** How many pieces of work of an activity run an attempt, or wait for one. */
export type ActivityLoad = { readonly name: string; readonly pending: number };

/** An operator's hold on all work of an activity. */
export type ActivityHold = {
  readonly name: string;
  /** The time of day at which the hold began. */
  readonly since: number;
  /** How many pieces of work it applies to. */
  readonly pending: number;
  /** Set if only some shards have the hold, as after a command that was interrupted. */
  readonly shards?: { readonly held: number; readonly all: number };
};

/** The activities of one name that cannot start, because others take up all places of their queues. */
export type BlockedWork = {
  readonly name: string;
  /** `held` if all of those others are held. */
  readonly behind: "failing" | "held";
  readonly waiting: number;
  /** Set if there was too much work to count it all. */
  readonly isLowerBound?: true;
  /** The longest of these queues, each with the id of an activity that is in the way. */
  readonly queues: readonly {
    readonly queue: string;
    readonly waiting: number;
    readonly id: string;
  }[];
};

/** A limit that an activity has reached, so that its work waits. */
export type ActivityLimit = {
  readonly name: string;
  readonly option: "concurrency" | "perSecond";
  /** The option's value, which applies to each shard. */
  readonly value: number;
  /** How many pieces of work have no running attempt. */
  readonly waiting: number;
};

/** A limit as `perSecond: 25`. A fraction is rounded. */
export const describeLimit = ({ option, value }: ActivityLimit): string =>
  `${option}: ${Number.isInteger(value) ? value : Number(value.toPrecision(3))}`;

export type Page<Item> = {
  readonly items: readonly Item[];
  readonly next?: string;
  /** For the rows of some entities in a collection with `feed`: where a subscription goes on from. */
  readonly cursor?: string;
  /** The JSON of the items, in their place. Hosts and proxies pass one string on much faster than many objects. */
  readonly packed?: string;
  /** How many items `packed` has. Set only if none has an `error`, and all have `bareAnswers`. */
  readonly bareCount?: number;
  /** Entities whose place in the list is unknown. They do not count towards its limit. */
  readonly lost?: readonly FailedEntity[];
  /** Set by list_steps.ts, from `lost` and the items that have an `error`. */
  readonly failed?: readonly FailedEntity[];
};

/** An entity of a list whose query has failed, or that is too large. */
export type FailedEntity = {
  /** The entity's key. */
  readonly key: string;
  /** `threw`, `unanswered`, `tooLarge`, or `invalid` if the schema refuses the query for this key. */
  readonly code: string;
  /** The reason, in words. */
  readonly why: string;
};

/** The outcome of a list's `ask` for one entity: its answer or its error. */
export type ItemAnswer = { readonly answer?: Json; readonly error?: Omit<FailedEntity, "key"> };

/** The first place that a count has not covered. A relay takes the shards one after another. */
export type CountPlace = {
  readonly shard: number;
  readonly shards: number;
  readonly from: string;
  /** If the shards count at once: the place of each, or null at its end. `shards` is then 0, so a relay restarts the count. */
  readonly places?: readonly (string | null)[];
  /** With `places`: how many shards the next step asks. */
  readonly window?: number;
};

export type EntitySummary = ItemAnswer & {
  readonly key: string;
  /** In a list of rows, these take the place of all other fields. Maps, Sets and the like are written as in a snapshot. */
  readonly id?: RowId;
  readonly row?: Json;
  /** Missing if the agent has no `index`. */
  readonly index?: IndexedFields;
  /**
   * Some work of the entity that has an error. A failure that a handler has taken counts only in a
   * run that has failed.
   */
  readonly failing?: WorkView;
  /** With `forConsole`: the name of the first of its work that is held. */
  readonly held?: string;
  /** Only in a list of failing entities: why the code cannot use its state. */
  readonly problem?: string;
};

/** An entry with its place in the whole timeline, from 1. */
export type NumberedEntry = TimelineEntry & { readonly number: number };

/** What the agent's `timeline` says of an entity. */
export type TimelineView = {
  /** The entries in order. A long timeline is cut to its waiting and its latest entries. */
  readonly timeline?: readonly NumberedEntry[];
  /** How many entries the whole timeline has, and how many of them are waiting. */
  readonly timelineLength?: number;
  readonly timelineWaiting?: number;
  /** Why the timeline is missing. */
  readonly timelineProblem?: string;
};

/** A range of a timeline's entries that a view leaves out. */
export type TimelineGap = { readonly from: number; readonly count: number };

/** The entries of a view in order, with the gaps before, between and after them. */
export function withGaps(
  { timeline = [], timelineLength = 0 }: TimelineView,
): (NumberedEntry | TimelineGap)[] {
  return [...timeline, undefined].flatMap((entry, at) => {
    const from = (timeline[at - 1]?.number ?? 0) + 1;
    const count = (entry?.number ?? timelineLength + 1) - from;
    return [...count > 0 ? [{ from, count }] : [], ...entry ? [entry] : []];
  });
}

/** The beginning of a value's JSON. */
export type Preview = { readonly text: string; readonly isCut?: true };

/** The ids of a run's own values. */
export const runValueIds = ["input", "progress", "output"];

/** The ids of the values of one entry of a run's timeline. */
export const valueIdsOf = ({ number }: NumberedEntry): string[] => [
  `${number}.input`,
  `${number}.result`,
];

/** An entity with its pending work, as an operator sees it. */
export type EntityView = TimelineView & {
  readonly key: string;
  /** Whether the entity is stored. One that is not may still have work. */
  readonly exists: boolean;
  /** Set if it is a stored run of a workflow. */
  readonly isRun?: true;
  /** Names the state of a run, for a repair, a cancel or a deletion. */
  readonly stamp?: string;
  /**
   * With `forConsole`: why no repair can reopen a run that has ended.
   *
   * @internal
   */
  readonly whyFinal?: string;
  /** Maps, Sets and the like are written as in a snapshot. Missing if it is not stored, or `problem` says why. */
  readonly state?: Json;
  readonly problem?: string;
  /** The beginning of the text of a state that is too large. */
  readonly excerpt?: string;
  /** For a run: its `input`, `progress` and `output`, and `3.input` and `3.result` for step 3. */
  readonly previews?: Readonly<Record<string, Preview>>;
  /** The whole value, if the question has named one. */
  readonly value?: Json;
  readonly index?: IndexedFields;
  /** How many rows it has in each collection, if the agent has any. */
  readonly rows?: Readonly<Record<string, number>>;
  /** The entity's pending work. Work with an error comes first. */
  readonly work: readonly WorkView[];
  readonly hasMoreWork?: true;
};

/** What a correction would make of an entity. The states are written as in {@linkcode EntityView}. */
export type CorrectionPreview = {
  /** Identifies the state `before`. */
  readonly stamp: string;
  /** The names of the fields that change. */
  readonly fields: readonly string[];
  readonly before: Json;
  readonly after: Json;
  /** Set for a large state. `before` and `after` then have only the start of the fields that change. */
  readonly isPartial?: true;
};

/** The note of a correction, with its key, the names of its fields, and its author. */
export const correctedEvent = "entity.corrected";

/** What the command and the console say about a correction. */
export const correctionTexts = {
  consequence:
    "No handler runs, and pending work stays as it is: alarms keep their times, and activities and questions their inputs.",
  unchanged: "It has these values already, so there is nothing to write.",
  partial: "The state is large, so this shows only the start of the fields that change.",
} as const;

/** What an operator can do with a piece of work, and what that would end or repeat. */
export type WorkOffer = {
  /** The actions that the agent accepts now, and that have an effect. */
  readonly actions: readonly WorkAction[];
  /** Set if the work is held by its id, whether or not its whole activity is held too. */
  readonly hasOwnHold?: true;
  /** Set if the work has an outcome that no handler has taken yet. */
  readonly hasOutcome?: true;
  /**
   * Set if the work has succeeded with an unusable result, so that a retry runs it a second time.
   */
  readonly wouldRepeat?: true;
};

/** Whether any hold applies to the next attempt of some work. */
export const isOnHold = ({ status, isActivityHeld, isHeldByRestore }: WorkView): boolean =>
  status === "held" || (status !== "givenUp" && (isActivityHeld ?? isHeldByRestore ?? false));

/** An alarm, an activity, a durable question, or a request that nothing can answer. */
export type WorkView = {
  readonly id: string;
  /** Names the state of the work, for an action on it. A request has only one state, and no stamp. */
  readonly stamp?: string;
  readonly kind: "alarm" | "activity" | "question" | "request";
  readonly name: string;
  /** The key of the work's entity. */
  readonly key?: string;
  /** `ending`: it has its result, and its handler has not taken that yet. `givenUp`: it has failed, and is over. */
  readonly status: "waiting" | "running" | "held" | "ending" | "givenUp";
  /** Set if it has given up, and can be retried because no handler got the failure. */
  readonly canRetry?: true;
  /** Set if no attempt can start because of an {@linkcode ActivityHold}. */
  readonly isActivityHeld?: true;
  /** Set instead if no attempt can start because a restore holds all activities. */
  readonly isHeldByRestore?: true;
  /** How many attempts or handlers have failed, and the latest error. */
  readonly attempts: number;
  readonly error?: string;
  /** Where an activity has thrown that error. Only the box that ran the attempt knows, until it restarts. */
  readonly thrownAt?: ThrowSite;
  /** The times of day at which it began, and at which it is tried next. */
  readonly since: number;
  readonly nextAt?: number;
  /** The value of an activity with `queue`. */
  readonly queue?: string;
  /** Why an activity has not started, in words. */
  readonly waitsFor?: string;
  /** The receiver of a question. */
  readonly to?: string;
  /** The activity's input, or the question; missing if it is long. */
  readonly input?: Json;
  /**
   * Set with `forConsole`.
   *
   * @internal
   */
  readonly offer?: WorkOffer;
};

/** The field of a question on its way through the shards, and the field of a result that has the question for the next one. */
export const relayField = "ovid.relay";

export type Relay = {
  readonly shard: number;
  readonly shards: number;
  readonly found?: Json;
  readonly verdicts?: readonly FilterVerdict[] | undefined;
  /** Set if a proxy wants only this shard's part of the result. */
  readonly part?: PartAddress;
};

/** Which proxy waits for a part, from which of how many shards, and in which round of its question. */
export type PartAddress = {
  readonly proxy: string;
  readonly shard: number;
  readonly shards: number;
  readonly round: string;
  /** Set if the proxy takes the entities of a page as JSON, which that of release 0.7.0 does not. */
  readonly takesTexts?: boolean;
};

/** The `shards` of a relay that asks for a part. No agent has so many, so no shard is the last, and no proxy passes it on. */
export const partShards = 2 ** 30;

/** What is wrong with one value of a filter; true if a shard has found it right, and null if none can tell. */
export type FilterVerdict = string | true | null;

/** What is wrong with an inspection; undefined if nothing is. */
export function validateInspection(message: AnyMessage): Invalid | undefined {
  const { type, limit = 1, after, orderBy, resume, action } = message;
  if (!Number.isInteger(limit) || Number(limit) < 1 || Number(limit) > pageLimits.most) {
    return invalidAt("limit", `expected a whole number from 1 to ${pageLimits.most}`);
  }
  const problem = validateQuery(message);
  if (problem !== undefined) return problem;
  if (after !== undefined && parseCursor(after, orderBy as Ordering | undefined) === undefined) {
    const isOrdered = orderBy !== undefined || (typeof after === "string" && /^o\w+\./.test(after));
    const order = isOrdered ? " with the same order" : "";
    return invalidAt("after", `expected the "next" of an earlier page${order}`);
  }
  if (resume !== undefined && !isCountPlace(resume)) {
    return invalidAt("resume", "expected that of an earlier result");
  }
  const { from = 1 } = message;
  if (type === "ovid.entity" && !(Number.isInteger(from) && Number(from) >= 1)) {
    return invalidAt("from", "expected a whole number from 1");
  }
  const isCorrection = type === "ovid.correct";
  const hasSet = isCorrection || (type === "ovid.entity" && message.set !== undefined);
  if (hasSet && !isFields(message.set)) {
    return invalidAt("set", "expected an object with the fields to update");
  }
  if (isCorrection && typeof message.stamp !== "string") {
    return invalidAt("stamp", "expected that of a preview");
  }
  const isOfEntity = type === "ovid.entity" || type === "ovid.changes" || isCorrection;
  const needed = isOfEntity ? "key" : type === "ovid.work" ? "work" : undefined;
  const names = ["key", "work", "prefix", "name", "by", "sum", "stamp", "position"];
  const wrong = [...names, ...type === "ovid.entity" ? ["value"] : []]
    .find((field) =>
      typeof message[field] !== "string" && (message[field] !== undefined || field === needed)
    );
  if (wrong !== undefined) return invalidAt(wrong, `expected a string`);
  if (message.sum !== undefined && message.by !== undefined) {
    return invalidAt("sum", 'give either "sum" or "by"');
  }
  if (type !== "ovid.work" || workActions.some((each) => each === action)) return undefined;
  return invalidAt("action", `expected one of ${workActions.join(", ")}`);
}

function isCountPlace(place: unknown): boolean {
  const { shard, shards, from, places = [from], window = 1 } = fieldsOf(place);
  const isPlace = (each: unknown) => typeof each === "string" && each.isWellFormed();
  return [shard, shards, window].every(Number.isInteger) && Number(window) >= 1 && isPlace(from) &&
    Array.isArray(places) && places.some(isPlace) &&
    places.every((each) => each === null || isPlace(each));
}
