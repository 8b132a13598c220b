// How far two logs are equal, found without sending them: section 5.3. An entry's viewstamp is its view and op-number.
// A primary gives each op-number to one entry, so two logs are equal up to any viewstamp that both have. A view change
// therefore need not carry or fetch entries that a replica holds and does not yet know to be committed, which after a
// restart are all that follow its checkpoint.

import { countBefore } from "../../core/data/binary_search.ts";
import type { DeepReadonly } from "../../core/data/data.ts";
import { type Lengths, lengths } from "../../core/data/lengths.ts";
import { type Viewstamp, viewstampsMax } from "./protocol.ts";
import { entryAt, opNumber, type VrDurable } from "./state.ts";

type Log = DeepReadonly<VrDurable>;

/** The op-number before the first entry of this epoch that the log holds. Views of other epochs mean nothing here. */
const firstAfter = ({ base, epochOp }: Log): number => Math.max(base, epochOp);

/** The latest op-number whose entry is of `view` or an earlier one. Views grow along the log. */
function endOfView(durable: Log, view: number): number {
  const first = firstAfter(durable);
  const isUpToView = (at: number) => (entryAt(durable, first + at + 1)?.view ?? Infinity) <= view;
  return first + countBefore(opNumber(durable) - first, isUpToView);
}

/** The viewstamp of the last entry of each of the latest views in a log, the latest first; undefined for none. */
export function viewstampsOf(durable: Log, { part }: Lengths = lengths): Viewstamp[] | undefined {
  // They must fit in what a line has to spare beside a whole part.
  const countMax = Math.min(viewstampsMax, Math.floor(part / 1000));
  const viewstamps: Viewstamp[] = [];
  for (let op = opNumber(durable); op > firstAfter(durable) && viewstamps.length < countMax;) {
    const view = entryAt(durable, op)?.view ?? 0;
    viewstamps.push({ view, op });
    op = endOfView(durable, view - 1);
  }
  return viewstamps.length === 0 ? undefined : viewstamps;
}

/** Up to which op-number this log is certainly equal to one of the same epoch with these viewstamps; 0 if unknown. */
export function sharedOp(durable: Log, viewstamps: readonly Viewstamp[] = []): number {
  if (!durable.complete) return 0;
  for (const { view, op } of viewstamps) {
    // The entries of a view begin at the same op-number in all logs, so the earlier end lies within both.
    const end = Math.min(op, endOfView(durable, view));
    if (end > firstAfter(durable) && entryAt(durable, end)?.view === view) return end;
  }
  return 0;
}
