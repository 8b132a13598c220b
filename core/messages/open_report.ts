// A sender's report of its open requests. The `acked` of a tag stops before the oldest open request, so one long wait would
// make the receiver keep all later answers. A report is a selective acknowledgement, and is sent only on demand:
//
//   1. The receiver keeps many answers. Before it answers the next request, it sends a receipt that names a range of numbers.
//   2. The sender repeats that request, with the open numbers of the range in its tag. So the report reaches the right shard.
//   3. The receiver forgets the other requests of the range, and refuses their late copies: see ../host/requests/confirmation.ts.

import type { AnyMessage } from "../contract/agent.ts";
import { fieldsOf } from "../data/record.ts";
import {
  isCount,
  optionsOf,
  requestField,
  type RequestTag,
  requestTagOf,
} from "../contract/tags.ts";

/** The field `wants` of a receipt: a range of numbers, and how many open ones the report may list. */
export type WantedReport = readonly [after: number, upTo: number, countMax: number];

/** Of the requests in a range, the sender has finished with all but `open`, which is sorted. */
export type OpenReport = readonly [after: number, upTo: number, open: readonly number[]];

/** The report that a receipt asks for; undefined if it asks for none. */
export function wantedBy({ wants }: AnyMessage): WantedReport | undefined {
  const [after, upTo, countMax] = Array.isArray(wants) ? wants : [];
  return [after, upTo, countMax].every(isCount) && countMax > 0
    ? [after, upTo, countMax]
    : undefined;
}

/**
 * The report for as much of a range as fits.
 *
 * @param last The sender's latest number. Higher ones have not ended: they are yet to come.
 * @param numbers Its open numbers, in any order. The lowest `countMax` of the range are enough.
 */
export function reportFor(
  [after, upTo, countMax]: WantedReport,
  last: number,
  numbers: Iterable<number>,
): OpenReport {
  const end = Math.min(upTo, last);
  const open = [...numbers].filter((each) => each > after && each <= end).sort((a, b) => a - b);
  return [after, open[countMax - 1] ?? end, open.slice(0, countMax)];
}

/** A copy of a tagged request that carries a report. */
export function withReport(message: AnyMessage, report: OpenReport): AnyMessage {
  const tag = requestTagOf(message);
  if (tag === undefined) return message;
  const more = optionsOf(tag);
  // Options are part of a session's name. Only a tag of four elements has any.
  const rest = more === undefined ? [{}, { report }] : [{ ...more, report }];
  return { ...message, [requestField]: [tag[0], tag[1], tag[2], ...rest] };
}

/** The report in a tag; undefined if it has none that is valid. */
export function reportIn(tag: RequestTag): OpenReport | undefined {
  const report = tag.length === 3 ? undefined : fieldsOf(tag.at(-1)).report;
  if (!Array.isArray(report)) return undefined;
  const [after, upTo, open] = report;
  const isValid = isCount(after) && isCount(upTo) && Array.isArray(open) &&
    open.every((each, index) => isCount(each) && each > (open[index - 1] ?? after) && each <= upTo);
  return isValid ? [after, upTo, open] : undefined;
}
