// Pending work, as the terminal shows it.

import { inColumns } from "../../core/text/wording.ts";
import {
  type ActivityHold,
  type ActivityLimit,
  describeLimit,
  type WorkView,
} from "../../core/messages/inspection.ts";
import { pastable } from "../grid/next_command.ts";
import { nameWork, shortError } from "../operate/pending.ts";
import type { Inspector } from "./inspector.ts";

const statusWords = {
  waiting: "waiting",
  running: "running",
  held: "held",
  ending: "has its result",
  givenUp: "given up",
} satisfies Record<WorkView["status"], string>;

/** An alarm may have a time that no date can hold. */
export function timeOf(at: number): string {
  return new Date(at).toJSON()?.replace(/\.\d+Z$/, "Z") ?? `${at}`;
}

export const describeHold = ({ name, since, pending }: ActivityHold): string =>
  `Activity ${name} has been held since ${timeOf(since)}, with ${pending} pending`;

export const describeWaiting = (limit: ActivityLimit): string =>
  `Activity ${limit.name} has ${limit.waiting} waiting for its limit, ${describeLimit(limit)}`;

export const toEndHold = (lineOf: Inspector["lineOf"], name: string): string =>
  `No attempt starts until you end the hold: ${lineOf("work", ["release"], ["--all", name])}`;

/** The beginning of the last error, and where it was thrown. */
export const errorCell = ({ error = "-", thrownAt }: WorkView): string =>
  shortError(error) + (thrownAt ? ` (at ${thrownAt.place})` : "");

/** One row for each. */
export function tableOfWork(all: readonly WorkView[]): string[] {
  const hasKeys = all.some(({ key }) => key !== undefined);
  return inColumns([
    ["ID", "WORK", hasKeys ? "KEY" : "", "STATUS", "FAILURES", "LAST ERROR"],
    ...all.map((work) => [
      pastable(work.id),
      nameWork(work),
      work.key === undefined ? "" : pastable(work.key),
      statusWords[work.status],
      `${work.attempts}`,
      errorCell(work),
    ]),
  ]);
}

/** All that is known of it. */
export function describeWork(work: WorkView): string[] {
  const { id, status, since, nextAt, input, attempts, error, queue, waitsFor } = work;
  return inColumns([
    ["work", `${nameWork(work)}, ${statusWords[status]}`],
    ["  id", pastable(id)],
    ...input === undefined ? [] : [["  input", JSON.stringify(input)]],
    ["  since", timeOf(since)],
    ...queue === undefined ? [] : [["  queue", JSON.stringify(queue)]],
    ...waitsFor === undefined ? [] : [["  waits for", waitsFor]],
    ...nextAt === undefined ? [] : [["  next at", timeOf(nextAt)]],
    ...error === undefined ? [] : [["  failures", `${attempts}`], ["  last error", error]],
    ...work.thrownAt?.stack.split("\n").map((frame) => ["", `  ${frame}`]) ?? [],
  ]);
}
