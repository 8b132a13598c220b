// A list or a count that a gateway has under way. Each of its steps is a call of its own, and the HTTP client gets the sum.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { roughLength } from "../../core/data/lengths.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Results } from "../../core/messages/inspection.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  type CountProgress,
  largestCounts,
  type ListProgress,
  type ListQuery,
} from "../../core/messages/list_steps.ts";
import { errorAnswer, type GatewayAnswer } from "../http/answer.ts";

/** A page ends early once it has roughly this many characters, since the gateway holds it in memory. */
export const pageLengthMax = 2 << 20;

type Entity = Results["ovid.list"]["items"][number];

interface OpenList {
  readonly type: "ovid.list";
  readonly progress: ListProgress<ListQuery, Entity>;
  /** The rough length of the page so far. */
  length: number;
}

interface OpenCount {
  readonly type: "ovid.count";
  readonly progress: CountProgress;
  /** The options of `countBy`. */
  readonly field: string | undefined;
  readonly limit: number | undefined;
}

export type Listing = OpenList | OpenCount;

export function beginListing(
  type: Listing["type"],
  options: ListQuery & { readonly field?: string },
): Listing {
  if (type === "ovid.list") return { type, progress: beginList(options), length: 0 };
  const { field, limit, ...filter } = options;
  return {
    type,
    progress: beginCount({ ...filter, ...field !== undefined && { by: field } }),
    field,
    limit,
  };
}

export const nextMessageOf = ({ type, progress }: Listing): AnyMessage => ({
  ...progress.question,
  type,
});

/** Takes the result of a step. Returns the answer for the HTTP client; undefined if another step is needed. */
export function advanceListing(listing: Listing, result: object): GatewayAnswer | undefined {
  if (listing.type === "ovid.count") {
    advanceCount(listing.progress, result as Results["ovid.count"]);
    return listing.progress.question === undefined ? countAnswer(listing) : undefined;
  }
  const { progress } = listing;
  const isSkipping = progress.offset > 0;
  advanceList(progress, result as Results["ovid.list"]);
  if (progress.question === undefined) return pageAnswer(listing);
  if (!isSkipping) listing.length += roughLength(result);
  return listing.length >= pageLengthMax ? pageAnswer(listing) : undefined;
}

/** The short page of a list whose time is over; undefined if it has no cursor to go on from. */
export function partialAnswer(listing: Listing | undefined): GatewayAnswer | undefined {
  const canResume = listing?.type === "ovid.list" && listing.progress.page.next !== undefined;
  return canResume ? pageAnswer(listing) : undefined;
}

function pageAnswer({ progress: { page: { items, failed, next } } }: OpenList): GatewayAnswer {
  // An answer has no `type`, as at the query's own path.
  const entities = items.map((item) =>
    item.answer === undefined
      ? item
      : { ...item, answer: { ...fieldsOf(item.answer), type: undefined } }
  );
  return { status: 200, body: JSON.stringify({ entities, failed, next }) };
}

function countAnswer({ progress, field, limit }: OpenCount): GatewayAnswer {
  const { count, problem } = progress;
  if (problem !== undefined) return errorAnswer(500, problem, true, { code: "tooLarge" });
  const body = field === undefined ? { count } : { counts: largestCounts(progress, limit) };
  return { status: 200, body: JSON.stringify(body) };
}
