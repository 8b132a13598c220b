// Cuts a list into stretches: ranges of places that a store can scan and sort with bounded work.
// The index has each value once, and each order once, so there are two ways to read a list:
//
//   - If one condition has few entities, or the search has, one stretch reads them all.
//   - Otherwise many entities probably match, and the stretches follow the order of the list. If
//     many entities have the same value there, the next field of the order cuts them further. With a
//     composite entry (composites.ts), they follow it only within the values that the list filters by.
//
// How few is few enough depends on what the second way is expected to cost.

import type { Composite } from "../../contract/sortable.ts";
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
import { intervalIn, sortedRangeOf } from "./composites.ts";

export interface StretchRequest extends IndexFilter {
  readonly order: SortOrder;
  /** The composite entries that the index has; default: none. */
  readonly composites?: readonly Composite[];
  /** The place at which the stretch begins. */
  readonly from: string;
  /** How many entities the stretch may look up one by one. */
  readonly size: number;
  /** The most places that a list reads from the stretch. */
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
  /** Set if the stretch reads all entities of a condition or a search: about how many there are. */
  readonly wholeCount?: number;
}

/** A set of candidates that includes all matches, and the filter that is left to apply to them. */
interface Source extends IndexFilter {
  readonly candidates: Candidates;
}

interface CountedSource {
  readonly source: Source;
  readonly count: number;
}

/** The cost of counting one entity, as a fraction of the cost of looking it up. */
const shares = { sequential: 1 / 8, words: 1 / 4 };

/**
 * Reading all entities of a condition may cost as much as this many stretches, since it finishes
 * the list.
 */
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
  if (whole !== undefined) {
    return { scan: { ...whole.source, order, from }, rest: undefined, wholeCount: whole.count };
  }
  if (depth < order.length) return stretchOfValues(index, request, head, start.sortKeys[depth]);
  const ranges = sources.filter(({ candidates }) => candidates.kind === "keys");
  const source = cheapestOf(index, request, ranges, Infinity)?.source as Source & {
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
 * The size of a stretch that is sure to fill a read, since all of its entities match. That holds if
 * the list only bounds the first field of its order, within a composite or not; otherwise this is
 * undefined. The size is twice the limit, since a stretch ends before any ties.
 */
function sureSizeOf(request: StretchRequest): number | undefined {
  const { conditions, terms, order: [first], size, limit, composites } = request;
  if (limit === undefined || first === undefined || terms.length > 0) return undefined;
  const { met } = sortedRangeOf(first.field, conditions, composites);
  const isBound = ({ field, sortKeys, intervals, isNegated }: FieldCondition): boolean =>
    field === first.field && !isNegated && sortKeys === undefined && intervals?.length === 1;
  const isSure = conditions.every((each) => met.includes(each) || isBound(each));
  return isSure ? Math.min(size, 2 * limit) : undefined;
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
  const depth = splitPlace(order, head).sortKeys.length;
  const { field, isDescending } = order[depth] as SortOrder[number];
  const startOf = (sortKey: string) => head + (isDescending ? inverted(sortKey) : sortKey);
  const ofField = conditions.find((each) => each.field === field && !each.isNegated);
  const allowed = ofField === undefined ? [allSortKeys] : intervalsOf(ofField);
  let low = allowed[0]?.[0] ?? "";
  let high = allowed.at(-1)?.[1] ?? "";
  if (start !== undefined && isDescending && endOf(start) < high) high = endOf(start);
  if (start !== undefined && !isDescending && start > low) low = start;
  const range = sortedRangeOf(field, conditions, request.composites);
  const left = allowed.length === 1 ? conditions.filter((each) => each !== ofField) : conditions;
  const unmet = left.filter((each) => !range.met.includes(each));
  const scanOf = (interval: Interval): IndexScan => {
    const intervals = [intervalIn(range, interval)];
    const candidates = { kind: "values", field: range.field, intervals } as const;
    return { candidates, conditions: unmet, terms, order, from };
  };
  const valueAt = (interval: Interval, offset: number): string | undefined =>
    index.valueAt({ field: range.field, isDescending }, intervalIn(range, interval), offset)
      ?.slice(range.prefix.length);
  const offset = Math.ceil(size / shareOf(request, scanOf([low, high])));
  const edge = valueAt([low, high], offset);
  if (edge === undefined) return { scan: scanOf([low, high]), rest: undefined };
  if (edge !== valueAt([low, high], 0)) {
    return { scan: scanOf(isDescending ? [endOf(edge), high] : [low, edge]), rest: startOf(edge) };
  }
  const ties = { ...request, conditions: [...left, { field, sortKeys: new Set([edge]) }] };
  const stretch = stretchWithin(index, ties, startOf(edge));
  if (stretch.rest !== undefined) return stretch;
  const next = valueAt(isDescending ? [low, edge] : [endOf(edge), high], 0);
  return { ...stretch, rest: next && startOf(next) };
}

/** The sources of a filter, in the order of the effort that it takes to count their candidates. */
function sourcesOf({ conditions, terms, composites }: StretchRequest, from: string): Source[] {
  const ranges: Source[] = [];
  const others: Source[] = [];
  for (const condition of conditions) {
    const range = sortedRangeOf(condition.field, conditions, condition.isNegated ? [] : composites);
    const unmet = conditions.filter((each) => each !== condition && !range.met.includes(each));
    const left = { conditions: unmet, terms };
    const { field, prefix } = range;
    const value = onlyValueOf(condition);
    if (value !== undefined) {
      const own = { field, sortKey: prefix + value.sortKey };
      ranges.push({ ...left, candidates: { kind: "keys", value: own, from } });
    } else if (prefix === "") {
      others.push({ ...left, candidates: { kind: "values", ...condition } });
    } else {
      const intervals = intervalsOf(condition).map((interval) => intervalIn(range, interval));
      others.push({ ...left, candidates: { kind: "values", field, intervals } });
    }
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
): CountedSource | undefined {
  let cheapest: CountedSource | undefined;
  for (const source of sources) {
    const share = shareOf(request, source);
    const count = index.count(source.candidates, Math.floor(most / share));
    const cost = share * count;
    if (cost > most || (cost === most && cheapest !== undefined)) continue;
    cheapest = { source, count };
    most = cost;
  }
  return cheapest;
}

function shareOf({ totals }: StretchRequest, { candidates, conditions, terms }: Source): number {
  if (totals === undefined || terms.length > 0) return 1;
  if (candidates.kind === "words") return shares.words;
  const isAll = candidates.kind === "keys" && candidates.value === undefined;
  return isAll || (conditions.length === 0 && !totals.readsFields) ? shares.sequential : 1;
}
