// Handles the rows that a backup could not read: asks the other replicas for them, and tracks those that stay lost.

import { entryOfData } from "../../core/grid/parts.ts";
import { concat } from "../../core/host/journal/journal_format.ts";
import { lostField } from "../../core/host/records/entity_row.ts";
import { countsAsLoss, listLost, type LostRow } from "../../core/host/store/lost_rows.ts";
import type { InputOf } from "../../box/operator/backup/protocol.ts";
import {
  checksumOfLost,
  isLoss,
  isMarkedLost,
  lineOf,
  lostValue,
  parseLine,
} from "../../box/store/row_lines.ts";
import { type BackupLink, Unavailable } from "./box_link.ts";
import { onlyUnavailable } from "./boxes.ts";
import type { Point } from "./target.ts";

const decoder = new TextDecoder();

/** A quick test for lost rows, so that intact ones need not be parsed. Text is searched faster than bytes. */
function mayHaveLoss(lines: Uint8Array): boolean {
  const text = decoder.decode(lines);
  return text.includes(lostValue) || text.includes(lostField.slice(1));
}

const changesIn = (lines: Uint8Array) =>
  decoder.decode(lines).split("\n").slice(0, -1).map(parseLine);

/** The lost rows of a store after these lines; undefined for none. */
export function lostAfter(
  before: readonly LostRow[] | undefined,
  lines: Uint8Array,
): readonly LostRow[] | undefined {
  if (before === undefined && !mayHaveLoss(lines)) return undefined;
  const lost = new Map(before?.map((row) => [row.join(" "), row]));
  for (const change of changesIn(lines)) {
    const [table, key] = change;
    if (isLoss(change) && countsAsLoss([table, key])) lost.set(`${table} ${key}`, [table, key]);
    else lost.delete(`${table} ${key}`);
  }
  return lost.size === 0 ? undefined : [...lost.values()];
}

/** The store of another replica of the same group. */
export interface Lender {
  readonly link: Pick<BackupLink, "call">;
  readonly store: string;
}

/**
 * The lines of a scan, with each unreadable row taken from another replica where possible.
 *
 * @throws {Unavailable} if a replica that cannot be read now may have such a row.
 */
export async function withBorrowed(
  lines: Uint8Array,
  lenders: readonly Lender[],
  moment: string | undefined,
): Promise<Uint8Array> {
  if (lenders.length === 0 || !mayHaveLoss(lines)) return lines;
  let text = "";
  for (const change of changesIn(lines)) {
    const [table, key, value] = change;
    const borrowed = isMarkedLost(change)
      ? await borrowFromAny(lenders, { table, key, checksum: checksumOfLost(value), moment })
      : undefined;
    text += lineOf([table, key, borrowed ?? value]);
  }
  return new TextEncoder().encode(text);
}

type WantedRow = Omit<InputOf<"row">, "store" | "at">;

async function borrowFromAny(
  lenders: readonly Lender[],
  row: WantedRow,
): Promise<string | undefined> {
  let failure: Unavailable | undefined;
  for (const lender of lenders) {
    const outcome = await borrow(lender, row).catch(onlyUnavailable);
    if (typeof outcome === "string") return outcome;
    failure ??= outcome;
  }
  // With the kind `damage`, the failure would count against the donor.
  if (failure !== undefined) throw new Unavailable(failure.what, failure.why);
}

async function borrow({ link, store }: Lender, row: WantedRow): Promise<string | undefined> {
  const parts: Uint8Array[] = [];
  for (let at = 0;;) {
    const { found } = await link.call("row", { ...row, store, at });
    if (found === undefined) return undefined;
    const part = Uint8Array.fromBase64(found.base64);
    parts.push(part);
    if ((at += part.length) >= found.bytes) return new TextDecoder().decode(concat(parts));
  }
}

/** Names the lost rows and disks of a point; undefined if it has none. */
export function describeLosses(
  { stores, disks = [] }: Pick<Point, "stores" | "disks">,
): string | undefined {
  const losses = [...Map.groupBy(stores, ({ owner }) => owner)].flatMap(([owner, own]) => {
    const rows = own.flatMap(({ lost = [] }) => lost);
    return rows.length === 0 ? [] : `${owner} has lost ${listLost(rows)}`;
  });
  for (const { box, lost = [] } of disks) {
    const names = new Set(lost.map(entryOfData));
    for (const name of names) {
      losses.push(`${name} has lost its data with a disk of ${box}`);
    }
  }
  return losses.sort().join("; ") || undefined;
}
