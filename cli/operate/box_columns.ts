// The table of boxes in `ovid status`.

import { format as formatBytes } from "@std/fmt/bytes";
import type { BoxStatus } from "../../box/operator/status.ts";
import { inSeconds } from "./pending.ts";

/** Each column's heading and cell, from left to right. An undefined cell shows as a dash. */
const columns: Readonly<Record<string, (status: BoxStatus) => string | number | undefined>> = {
  BOX: ({ box }) => box,
  VERSION: ({ version }) => version,
  UP: ({ upMs }) => inSeconds(upMs),
  AGENTS: ({ agents }) => agents,
  QUEUED: ({ queued }) => queued,
  UNSYNCED: ({ held }) => held,
  DATA: ({ journalBytes, storeBytes = 0 }) => inBytes(journalBytes + storeBytes),
  FREE: ({ freeBytes }) => inBytes(freeBytes),
  SYNC: ({ disk, syncMs }) => disk === "stalled" || disk === "slow" ? disk : inMs(syncMs),
  LINKS: ({ links }) => `${links.filter(({ up }) => up).length}/${links.length}`,
  PING: ({ links }) => inMs(longestRoundTripMs(links)),
};

/** The headings, and a row for each box; nothing if there is no box. */
export function tableOfBoxes(boxes: readonly BoxStatus[]): string[][] {
  const rows = boxes.map((box) => Object.values(columns).map((cell) => `${cell(box) ?? "-"}`));
  return rows.length === 0 ? [] : [Object.keys(columns), ...rows];
}

function longestRoundTripMs(links: BoxStatus["links"]): number | null {
  const known = links.flatMap(({ roundTripMs }) => roundTripMs ?? []);
  return known.length === 0 ? null : Math.max(...known);
}

function inBytes(bytes: number | undefined): string | undefined {
  return bytes === undefined ? undefined : formatBytes(bytes);
}

function inMs(ms: number | null): string | undefined {
  return ms === null ? undefined : `${ms.toFixed(1)} ms`;
}
