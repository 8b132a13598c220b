// Cuts a list into stretches: ranges of places that a store can scan and sort with bounded work.
// The index has each value once, and each order once, so there are two ways to read a list:
//
//   - If one condition has few entities, or the search has, one stretch reads them all.
//   - Otherwise many entities probably match, and the stretches follow the order of the list. If
//     many entities have the same value there, the next field of the order cuts them further.
//
// How few is few enough depends on what the second way is expected to cost.

import { inverted } from "../../data/sort_key.ts";
import { keyAfter } from "../../store.ts";
import {
  allSortKeys,
  type Candidates,
  endOf,
  type FieldCondition,
  type IndexFilter,
  type IndexScan,
  type Interval,
  intervalsOf,
  type KeyCandidates,
  onlyValueOf,
  type SortOrder,
  splitPlace,
  type StoreIndex,
} from "../../store_index.ts";

export interface StretchRequest extends IndexFilter {
  readonly order: SortOrder;
  /** The place at which the stretch begins. */
  readonly from: string;
  /** How many entities it may look up one by one. */
  readonly size: number;
  /** How many places a list reads of it at most. */
  readonly limit?: number;
  /** How many more entities a list would look up in its order, judging by its last stretch. */
  readonly likelySize?: number;
  /** Set for a count, which reads the whole stretch and sorts nothing. */
  readonly totals?: { readonly readsFields: boolean };
}

export interface Stretch {
  readonly scan: IndexScan;
  /** The place at which the next stretch begins; undefined after the last one. */
  readonly rest: string | undefined;
}

/** A set of candidates that includes all matches, and the filter that is left to apply to them. */
interface Source extends IndexFilter {
  readonly candidates: Candidates;
}

/** What a count spends on an entity, as a share of looking it up. */
const shares = { sequential: 1 / 8, words: 1 / 4 };

/** Reading all entities of a condition ends the list, so that may cost several stretches. */
const wholeFactor = 4;

export function stretchOf(index: StoreIndex, request: StretchRequest): Stretch {
  return stretchWithin(index, request, "");
}

/** @param head The start of all places that the filter allows: the sort keys of some first fields. */
function stretchWithin(index: StoreIndex, request: StretchRequest, head: string): Stretch {
  const { order, from, size } = request;
  const depth = splitPlace(order, head).sortKeys.length;
  const start = splitPlace(order, from.startsWith(head) ? from : head);
  const sources = sourcesOf(request, depth === order.length ? start.rowKey : "");
  const whole = cheapestOf(index, request, sources, wholeMaxOf(request));
  if (whole !== undefined) return { scan: { ...whole, order, from }, rest: undefined };
  if (depth < order.length) return stretchOfValues(index, request, head, start.sortKeys[depth]);
  const ranges = sources.filter(({ candidates }) => candidates.kind === "keys");
  const source = cheapestOf(index, request, ranges, Infinity) as Source & {
    candidates: KeyCandidates;
  };
  const through = index.keyAt(source.candidates, Math.ceil(size / shareOf(request, source)) - 1);
  return {
    scan: { ...source, candidates: { ...source.candidates, through }, order, from },
    rest: through === undefined ? undefined : head + keyAfter(through),
  };
}

/** The most work for which reading a source whole is better than following the order. */
function wholeMaxOf(request: StretchRequest): number {
  const { size, likelySize = Infinity, totals } = request;
  if (totals !== undefined) return size;
  return sureSizeOf(request) ?? Math.min(wholeFactor * size, Math.max(size, likelySize));
}

/**
 * The size of a stretch that fills a read, if a list only bounds the first field of its order. Every
 * entity of a stretch then matches. It is twice the limit, since a stretch ends before any ties.
 */
function sureSizeOf({ conditions, terms, order, size, limit }: StretchRequest): number | undefined {
  if (limit === undefined || order.length === 0 || terms.length > 0) return undefined;
  const isBound = ({ field, sortKeys, intervals, isNegated }: FieldCondition): boolean =>
    field === order[0]?.field && !isNegated && sortKeys === undefined && intervals?.length === 1;
  return conditions.every(isBound) ? Math.min(size, 2 * limit) : undefined;
}

/** A stretch of the values of the first field that `head` leaves open, from the sort key `start`. */
function stretchOfValues(
  index: StoreIndex,
  request: StretchRequest,
  head: string,
  start: string | undefined,
): Stretch {
  const { conditions, terms, order, from } = request;
  const size = sureSizeOf(request) ?? request.size;
  const by = order[splitPlace(order, head).sortKeys.length] as SortOrder[number];
  const { field, isDescending } = by;
  const startOf = (sortKey: string) => head + (isDescending ? inverted(sortKey) : sortKey);
  const ofField = conditions.find((each) => each.field === field && !each.isNegated);
  const allowed = ofField === undefined ? [allSortKeys] : intervalsOf(ofField);
  let low = allowed[0]?.[0] ?? "";
  let high = allowed.at(-1)?.[1] ?? "";
  if (start !== undefined && isDescending && endOf(start) < high) high = endOf(start);
  if (start !== undefined && !isDescending && start > low) low = start;
  const left = allowed.length === 1 ? conditions.filter((each) => each !== ofField) : conditions;
  const scanOf = (interval: Interval): IndexScan => {
    const candidates = { kind: "values", field, intervals: [interval] } as const;
    return { candidates, conditions: left, terms, order, from };
  };
  const offset = Math.ceil(size / shareOf(request, scanOf([low, high])));
  const edge = index.valueAt(by, [low, high], offset);
  if (edge === undefined) return { scan: scanOf([low, high]), rest: undefined };
  if (edge !== index.valueAt(by, [low, high], 0)) {
    return { scan: scanOf(isDescending ? [endOf(edge), high] : [low, edge]), rest: startOf(edge) };
  }
  const ties = { ...request, conditions: [...left, { field, sortKeys: new Set([edge]) }] };
  const stretch = stretchWithin(index, ties, startOf(edge));
  if (stretch.rest !== undefined) return stretch;
  const next = index.valueAt(by, isDescending ? [low, edge] : [endOf(edge), high], 0);
  return { scan: stretch.scan, rest: next && startOf(next) };
}

/** The sources of a filter, in the order of the effort that it takes to count their candidates. */
function sourcesOf({ conditions, terms }: IndexFilter, from: string): Source[] {
  const ranges: Source[] = [];
  const others: Source[] = [];
  for (const condition of conditions) {
    const left = { conditions: conditions.filter((each) => each !== condition), terms };
    const value = onlyValueOf(condition);
    if (value !== undefined) ranges.push({ ...left, candidates: { kind: "keys", value, from } });
    else others.push({ ...left, candidates: { kind: "values", ...condition } });
  }
  ranges.push({ conditions, terms, candidates: { kind: "keys", from } });
  if (terms.length === 0) return [...ranges, ...others];
  return [...ranges, ...others, { conditions, terms: [], candidates: { kind: "words", terms } }];
}

/** The source that takes the least work to read whole; undefined if each takes more than `most`. */
function cheapestOf(
  index: StoreIndex,
  request: StretchRequest,
  sources: readonly Source[],
  most: number,
): Source | undefined {
  let cheapest: Source | undefined;
  for (const source of sources) {
    const share = shareOf(request, source);
    const cost = share * index.count(source.candidates, Math.floor(most / share));
    if (cost < most || (cost === most && cheapest === undefined)) [cheapest, most] = [source, cost];
  }
  return cheapest;
}

function shareOf({ totals }: StretchRequest, { candidates, conditions, terms }: Source): number {
  if (totals === undefined || terms.length > 0) return 1;
  if (candidates.kind === "words") return shares.words;
  const isAll = candidates.kind === "keys" && candidates.value === undefined;
  return isAll || (conditions.length === 0 && !totals.readsFields) ? shares.sequential : 1;
}
