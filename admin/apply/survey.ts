// Where a running grid stands with respect to one change, by what its boxes report. Each box may be behind the others.

import type { ConfigReport } from "../../agents/config_agent/protocol.ts";
import {
  type ChangeProgress,
  type GridVersion,
  isFinished,
  standingBy,
} from "../../core/grid/change.ts";
import { isMajority } from "../../core/grid/majority.ts";

export type ChangeSurvey =
  /** Too few boxes have reported. */
  | { readonly kind: "unknown" }
  /** The boxes run the old grid. `latest` is the change that has led there, if any. */
  | { readonly kind: "before"; readonly latest: ChangeProgress | undefined }
  /** A change to the new grid is under way. */
  | { readonly kind: "during"; readonly latest: ChangeProgress }
  /** The boxes run the new grid. */
  | { readonly kind: "after"; readonly latest: ChangeProgress | undefined }
  /** A change to another grid is under way, or has ended. */
  | { readonly kind: "changed"; readonly latest: ChangeProgress }
  /** These boxes were started from another file. */
  | { readonly kind: "other"; readonly boxes: readonly string[] };

/** The change that a box knows to be agreed. */
export function agreedAt({ progress }: ConfigReport): ChangeProgress | undefined {
  return progress?.stage === standingBy ? undefined : progress;
}

/** Compares the progress of two boxes. Positive if `a` is further. */
export function compareProgress(
  a: ChangeProgress | undefined,
  b: ChangeProgress | undefined,
): number {
  return (a?.change.number ?? 0) - (b?.change.number ?? 0) || (a?.stage ?? 0) - (b?.stage ?? 0) ||
    (a?.done.length ?? 0) - (b?.done.length ?? 0);
}

/** Whether a box has come exactly as far as `latest`, and runs that stage. */
export function hasReached(
  report: ConfigReport | undefined,
  latest: ChangeProgress | undefined,
): boolean {
  return report !== undefined && report.hasEntered &&
    compareProgress(agreedAt(report), latest) === 0;
}

/** The fingerprint of the version with this number, among those that a grid has had or is about to have. */
export function fingerprintAfter({ change }: ChangeProgress, number: number): string | undefined {
  const all = [...change.earlier, change.from.fingerprint, change.to.fingerprint];
  return number > change.number ? undefined : all.at(number - change.number - 1);
}

export function surveyOf(
  from: GridVersion,
  to: GridVersion,
  reports: ReadonlyMap<string, ConfigReport>,
): ChangeSurvey {
  const old = [...reports].filter(([box]) => from.boxes.includes(box));
  // A new box may have been in another grid. It counts only once it has joined this one.
  const joined = [...reports].filter(([, report]) => {
    const { earlier = [], ...change } = agreedAt(report)?.change ?? { from: undefined };
    return [...earlier, change.from?.fingerprint].includes(from.fingerprint);
  });
  const latest = [...old, ...joined].map(([, report]) => agreedAt(report))
    .reduce((a, b) => compareProgress(a, b) >= 0 ? a : b, undefined);
  if (latest !== undefined && !isFinished(latest)) {
    return { kind: latest.change.to.fingerprint === to.fingerprint ? "during" : "changed", latest };
  }
  // A box that is behind will catch up. The others may have been started from files that were edited by hand.
  const level = [...old, ...joined].filter(([box, report]) =>
    latest === undefined ||
    compareProgress(agreedAt(report), latest) === 0 && (latest.change.to.boxes.includes(box))
  );
  const running = level.map(([, { fingerprint }]) => fingerprint);
  if (running.length === 0 && latest !== undefined) running.push(latest.change.to.fingerprint);
  if (running.length === 0) return { kind: "unknown" };
  if (running.every((each) => each === to.fingerprint)) {
    const count = to.boxes.filter((box) => reports.get(box)?.fingerprint === to.fingerprint).length;
    const isSure = latest !== undefined || isMajority(count, to.boxes.length);
    return isSure ? { kind: "after", latest } : { kind: "unknown" };
  }
  if (running.every((each) => each === from.fingerprint)) return { kind: "before", latest };
  if (latest !== undefined && running.every((each) => each === latest.change.to.fingerprint)) {
    return { kind: "changed", latest };
  }
  const others = level.filter(([, { fingerprint }]) => fingerprint !== from.fingerprint);
  return { kind: "other", boxes: others.map(([box]) => box) };
}
