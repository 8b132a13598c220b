// How the status of a workflow counts its runs.

import { fieldsOf } from "../data/record.ts";

/** The statuses of a run that has started. */
export const runStatuses = ["running", "stuck", "done", "failed", "cancelled"] as const;

/** The number of runs with each of {@linkcode runStatuses}; null while they are being counted, or the status of one is unknown. */
export type RunsByStatus = { readonly [status: string]: number } | null;

/** Adds up what the shards of an agent report; undefined if none of them counts runs. */
export function sumRuns(reports: readonly unknown[]): RunsByStatus | undefined {
  if (reports.every((report) => report === undefined)) return undefined;
  if (reports.includes(null)) return null;
  const sumOf = (status: string) =>
    reports.reduce((sum: number, report) => sum + (Number(fieldsOf(report)[status]) || 0), 0);
  return Object.fromEntries(runStatuses.map((status) => [status, sumOf(status)]));
}

/** The alarms that an open run waits for. The alarm that deletes a run is not pending work. */
export const waitAlarms = ["step", "resume"] as const;

/** A stuck run is stored as an alarm that has failed. Its error begins with this. */
export const stuckPrefix = "the run is stuck: ";

/** Whether some pending work stands for a stuck run. */
export const isStuckRun = (
  { kind, name, error }: { readonly kind: string; readonly name: string; readonly error?: string },
): boolean => kind === "alarm" && name === "resume" && error?.startsWith(stuckPrefix) === true;
