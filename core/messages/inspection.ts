// The questions that a host answers for any agent: lists of entities, one entity, and an operator's actions on pending
// work. They have tags, as requests and queries do (../contract/tags.ts), and each is answered by `ovid.result` or by a failure.
//
// A caller need not know of shards. The proxy passes a question from one shard to the next, with what was found so far.

import type { AnyMessage } from "../contract/agent.ts";
import type { Json } from "../data/data.ts";
import { type IndexFields, validateIndexFields } from "../contract/index_fields.ts";
import type { TimelineEntry } from "../contract/timeline.ts";

/** Whether each is a request or a query. All but the first need the right to control. */
export const inspections = {
  "ovid.list": "query",
  "ovid.entities": "query",
  "ovid.entity": "query",
  "ovid.failing": "query",
  "ovid.work": "request",
} as const;

export type InspectionType = keyof typeof inspections;

export const resultType = "ovid.result";

export const isInspection = (type: string): type is InspectionType =>
  Object.hasOwn(inspections, type);

export const needsControl = (type: string): boolean => type !== "ovid.list" && isInspection(type);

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
};

/** Some entities, in the order of their keys. */
export type EntityList<Index = IndexFields> = {
  /** The key of each, and what `index` has returned for it. */
  readonly entities: readonly { readonly key: string; readonly index: Index }[];
  /** The `after` for the next page; undefined at the end. */
  readonly next?: string | undefined;
};

export const workActions = ["retry", "hold", "cancel", "resolve"] as const;

/** What an operator can do with pending work. */
export type WorkAction = "retry" | "hold" | "cancel" | "resolve";

/** The fields of each question. */
export interface Inspections {
  /** With `asText`, "7" also finds 7, for callers that have only text. */
  "ovid.list": ListOptions & { readonly asText?: boolean };
  "ovid.entities": Inspections["ovid.list"] & {
    readonly prefix?: string;
    readonly failing?: boolean;
  };
  "ovid.entity": { readonly key: string };
  /** The work that has an error, also of an agent without `keyedBy`. */
  "ovid.failing": Paging & { readonly name?: string };
  "ovid.work": {
    readonly action: WorkAction;
    /** The id of the work. With the `key` of its entity, only one shard is asked. */
    readonly work: string;
    readonly key?: string;
    /** For `resolve`: the output of the activity, or the fields of the answer to the question. An alarm has none. */
    readonly value?: Json;
    /** Skips work that no longer fails or has given up, and replaces no result. For actions on many. */
    readonly ifFailing?: boolean;
    /** Who takes the action. The box of a client replaces it by what the client has proved. */
    readonly by?: string;
  };
}

/** The fields of each result. A page may be short, or empty, though it has a `next`: each step of a host is bounded. */
export interface Results {
  "ovid.list": Page<EntityList["entities"][number]>;
  "ovid.entities": Page<EntitySummary>;
  "ovid.entity": EntityView;
  "ovid.failing": Page<WorkView>;
  /** The work as it was before; missing if none has this id. */
  "ovid.work": { readonly work?: WorkView; readonly isSkipped?: true };
}

export type Page<Item> = { readonly items: readonly Item[]; readonly next?: string };

export type EntitySummary = {
  readonly key: string;
  /** Missing if the agent has no `index`. */
  readonly index?: IndexFields;
  /** The first of its work that has an error. */
  readonly failing?: WorkView;
  /** Only in a list of failing entities: why the code cannot use its state. */
  readonly problem?: string;
};

/** An entry with its place in the whole timeline, from 1. */
export type NumberedEntry = TimelineEntry & { readonly number: number };

/** What the agent's `timeline` says of an entity. */
export type TimelineView = {
  /** In order. Of a long one, those that wait and the latest. */
  readonly timeline?: readonly NumberedEntry[];
  /** How many entries the whole has, and how many of them wait. */
  readonly timelineLength?: number;
  readonly timelineWaiting?: number;
  /** Why the timeline is missing. */
  readonly timelineProblem?: string;
};

/** An entity with its pending work, as an operator sees it. */
export type EntityView = TimelineView & {
  readonly key: string;
  /** Whether it is stored. One that is not may have work all the same. */
  readonly exists: boolean;
  /** Maps, Sets and the like are written as in a snapshot. Missing if it is not stored, or `problem` says why. */
  readonly state?: Json;
  readonly problem?: string;
  /** The beginning of the text of a state that is too large. */
  readonly excerpt?: string;
  readonly index?: IndexFields;
  /** That with an error comes first. */
  readonly work: readonly WorkView[];
  readonly hasMoreWork?: true;
};

/** An alarm, an activity or a durable question. */
export type WorkView = {
  readonly id: string;
  readonly kind: "alarm" | "activity" | "question";
  readonly name: string;
  /** That of its entity. */
  readonly key?: string;
  /** `ending`: it has its result, and its handler has not taken that yet. `givenUp`: it has failed, and is over. */
  readonly status: "waiting" | "running" | "held" | "ending" | "givenUp";
  /** How many attempts or handlers have failed, and the latest error. */
  readonly attempts: number;
  readonly error?: string;
  /** The times of day at which it began, and at which it is tried next. */
  readonly since: number;
  readonly nextAt?: number;
  /** The value of an activity with `queue`. */
  readonly queue?: string;
  /** Why such an activity has not started, in words. */
  readonly waitsFor?: string;
  /** The receiver of a question. */
  readonly to?: string;
  /** That of an activity, or the question; missing if it is long. */
  readonly input?: Json;
};

/** The field of a question on its way through the shards, and the field of a result that has the question for the next one. */
export const relayField = "ovid.relay";

export type Relay = { readonly shard: number; readonly shards: number; readonly found?: Json };

/** A place in the order of rows, as a text that is safe in a URL and in a shell. */
export const formatCursor = (order: string): string =>
  `c${
    order.replace(
      /[^a-zA-Z0-9-]/g,
      (unit) => `_${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
    )
  }_`;

/** Undefined unless {@linkcode formatCursor} has made it. */
export function parseCursor(cursor: unknown): string | undefined {
  if (typeof cursor !== "string") return undefined;
  const order = cursor.slice(1, -1).replace(
    /_([0-9a-f]{4})/g,
    (_, hex) => String.fromCharCode(parseInt(hex, 16)),
  );
  return order.isWellFormed() && formatCursor(order) === cursor ? order : undefined;
}

/** What is wrong with such a question, beginning with the field; undefined if nothing is. */
export function validateInspection(message: AnyMessage): string | undefined {
  const { type, limit = 1, after, where = {}, action } = message;
  if (!Number.isInteger(limit) || Number(limit) < 1 || Number(limit) > pageLimits.most) {
    return `limit: expected a whole number from 1 to ${pageLimits.most}`;
  }
  if (after !== undefined && parseCursor(after) === undefined) {
    return 'after: expected the "next" of an earlier page';
  }
  const problem = validateIndexFields(where);
  if (problem !== undefined) return `where: ${problem}`;
  const needed = type === "ovid.entity" ? "key" : type === "ovid.work" ? "work" : undefined;
  const wrong = ["key", "work", "prefix", "name", "by"]
    .find((field) =>
      typeof message[field] !== "string" && (message[field] !== undefined || field === needed)
    );
  if (wrong !== undefined) return `${wrong}: expected a string`;
  if (type !== "ovid.work" || workActions.some((each) => each === action)) return undefined;
  return `action: expected one of ${workActions.join(", ")}`;
}
