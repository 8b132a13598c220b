// A list or a count in progress. Each step is a separate call to the agent, and the HTTP client
// gets the combined result.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { roughLength } from "../../core/data/lengths.ts";
import type { FailedEntity, Results } from "../../core/messages/inspection.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  type CountProgress,
  describeIncomplete,
  largestCounts,
  type ListProgress,
  type ListQuery,
} from "../../core/messages/list_steps.ts";
import { errorAnswer, type GatewayAnswer } from "../http/answer.ts";
import { shownAnswer, shownFailure } from "./hidden_errors.ts";

/** A page ends early once it has roughly this many characters, since the gateway holds it in memory. */
export const pageLengthMax = 2 << 20;

type Entity = Results["ovid.list"]["items"][number];

interface OpenList {
  readonly type: "ovid.list";
  readonly isOfWorkflow: boolean;
  readonly progress: ListProgress<ListQuery, Entity>;
  /** The entities so far, in runs of JSON that commas separate. `progress` only counts them. */
  readonly texts: string[];
  /** The sum of the lengths of `texts`. */
  length: number;
  /**
   * The entities whose sort position is unknown, as of the latest step. A page that ends early may
   * lack them.
   */
  lost?: readonly FailedEntity[] | undefined;
}

interface OpenCount {
  readonly type: "ovid.count";
  readonly progress: CountProgress;
  /** The options of `countBy`. */
  readonly field: string | undefined;
  readonly limit: number | undefined;
  readonly isSum: boolean;
}

export type Listing = OpenList | OpenCount;

export function beginListing(
  type: Listing["type"],
  options: ListQuery & { readonly field?: string; readonly sum?: string },
  isOfWorkflow = false,
): Listing {
  if (type === "ovid.list") {
    // The gateway must read a workflow's answers, to hide the errors in them.
    const query = isOfWorkflow ? options : { ...options, bareAnswers: true };
    return { type, isOfWorkflow, progress: beginList(query), texts: [], length: 0 };
  }
  const { field, limit, ...filter } = options;
  return {
    type,
    progress: beginCount({ ...filter, ...field !== undefined && { by: field } }),
    field,
    limit,
    isSum: options.sum !== undefined,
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
  const part = result as Results["ovid.list"];
  addPart(listing, part);
  if (listing.progress.question === undefined) return pageAnswer(listing);
  listing.lost = part.lost;
  const length = listing.length + roughLength(listing.progress.page.failed);
  return length >= pageLengthMax ? pageAnswer(listing) : undefined;
}

/** Keeps the entities of a step as text. They are decoded only if HTTP shows them in another form. */
function addPart(listing: OpenList, part: Results["ovid.list"]): void {
  const { progress, isOfWorkflow } = listing;
  const keep = (json: string, count: number): void => {
    if (count === 0) return;
    listing.texts.push(json.slice(1, -1));
    listing.length += json.length;
    progress.keptCount = (progress.keptCount ?? 0) + count;
  };
  const { packed, bareCount, ...others } = part;
  if (packed !== undefined && bareCount !== undefined && !isOfWorkflow) {
    keep(packed, bareCount);
    return advanceList(progress, others);
  }
  advanceList(progress, part);
  const entities = progress.page.items.map((item) =>
    item.answer === undefined
      ? item
      : { ...item, answer: shownAnswer(item.answer as AnyMessage, isOfWorkflow) }
  );
  keep(JSON.stringify(entities), entities.length);
  progress.page = { ...progress.page, items: [] };
}

/**
 * The partial page of a list that has timed out; undefined if there is no cursor to resume from.
 */
export function partialAnswer(listing: Listing | undefined): GatewayAnswer | undefined {
  const canResume = listing?.type === "ovid.list" && listing.progress.page.next !== undefined;
  return canResume ? pageAnswer(listing) : undefined;
}

function pageAnswer(
  { progress: { query, question, page }, texts, lost }: OpenList,
): GatewayAnswer {
  const { items, next, cursor } = page;
  const failed = (question && lost ? [...page.failed ?? [], ...lost] : page.failed)?.map(
    shownFailure,
  );
  const name = query.rows === undefined ? "entities" : "rows";
  const option = `partial=true${name === "rows" ? "" : " to the path /entities/list"}`;
  const lack = query.partial
    ? undefined
    : describeIncomplete({ items, ...failed && { failed } }, option);
  if (lack !== undefined) return errorAnswer(500, lack, true, { code: "incomplete" });
  const others = JSON.stringify({ failed, next, cursor }).slice(1, -1);
  return { status: 200, body: `{"${name}":[${texts.join()}]${others && `,${others}`}}` };
}

function countAnswer({ progress, field, limit, isSum }: OpenCount): GatewayAnswer {
  const { count, problem } = progress;
  if (problem !== undefined) return errorAnswer(500, problem, true, { code: "tooLarge" });
  if (isSum) return { status: 200, body: JSON.stringify({ sum: progress.sum }) };
  const result = field === undefined ? { count } : { counts: largestCounts(progress, limit) };
  const body = JSON.stringify(result);
  if (limit !== undefined || body.length <= pageLengthMax) return { status: 200, body };
  const why =
    `the ${progress.counts.size} values of ${field} are too many for one answer; pass "limit" or "where"`;
  return errorAnswer(500, why, true, { code: "tooLarge" });
}
