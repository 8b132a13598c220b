// Pending work, as the terminal shows it.

import { nextCommand } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { blankStamp } from "../../core/contract/stamp.ts";
import { inColumns, quote } from "../../core/text/wording.ts";
import {
  type ActivityHold,
  type ActivityLimit,
  type BlockedWork,
  describeLimit,
  type WorkAction,
  type WorkView,
} from "../../core/messages/inspection.ts";
import { describeBlocked, describeReach } from "../../core/messages/work_wording.ts";
import { pastable } from "../grid/next_command.ts";
import { nameWork, startOfError } from "../operate/pending.ts";
import type { OperatorClient } from "./inspector.ts";
import { stampedIdOf } from "./work_id.ts";

const statusWords = {
  waiting: "waiting",
  running: "running",
  held: "held",
  ending: "has its result",
  givenUp: "given up",
} satisfies Record<WorkView["status"], string>;

/**
 * Formats a timestamp. It falls back to the number, since an alarm's time may be out of a date's
 * range.
 */
export function timeOf(at: number): string {
  return new Date(at).toJSON()?.replace(/\.\d+Z$/, "Z") ?? `${at}`;
}

/** A hold on an activity, and the commands that change it. */
export function describeHold(hold: ActivityHold, lineOf: OperatorClient["lineOf"]): string[] {
  const { name, since, pending, shards } = hold;
  const extent = `since ${timeOf(since)}${describeReach(hold)}`;
  const held = `Activity ${name} has been held ${extent}, with ${pending} pending`;
  if (shards === undefined) return [held, toEndHold(lineOf, name)];
  const commandOf = (action: string) => lineOf("work", [action], ["--all", name]);
  return [
    held,
    `Attempts still start in the other shards. To hold those too: ${commandOf("hold")}`,
    `To end the hold: ${commandOf("release")}`,
  ];
}

/** Describes blocked queues, with the commands that end the holds that block them. */
export function describeQueues(blocked: BlockedWork, { agent, lineOf }: OperatorClient): string[] {
  const held = blocked.behind === "held" ? blocked.queues : [];
  return [
    `Agent ${agent} has ${describeBlocked(blocked)}`,
    ...held.map(({ queue, id }) =>
      `To let ${quote(queue)} go on: ${lineOf("work", ["release", id])}`
    ),
  ];
}

export const describeWaiting = (limit: ActivityLimit): string =>
  `Activity ${limit.name} has ${limit.waiting} waiting for its limit, ${describeLimit(limit)}`;

export const toEndHold = (lineOf: OperatorClient["lineOf"], name: string): string =>
  `No attempt starts until you end the hold: ${lineOf("work", ["release"], ["--all", name])}`;

/** The beginning of the last error, and where it was thrown. */
export const errorCell = ({ error = "-", thrownAt }: WorkView): string =>
  startOfError(error) + (thrownAt ? ` (at ${thrownAt.place})` : "");

/** A table with one row for each piece of work. */
export function tableOfWork(all: readonly WorkView[]): string[] {
  const hasKeys = all.some(({ key }) => key !== undefined);
  return inColumns([
    ["ID", "WORK", hasKeys ? "KEY" : "", "STATUS", "FAILURES", "LAST ERROR"],
    ...all.map((work) => [
      pastable(stampedIdOf(work)),
      nameWork(work),
      work.key === undefined ? "" : pastable(work.key),
      statusWords[work.status],
      `${work.attempts}`,
      errorCell(work),
    ]),
  ]);
}

/** Describes one piece of work in full. */
export function describeWork(work: WorkView): string[] {
  const { status, since, nextAt, input, attempts, error, queue, waitsFor } = work;
  return inColumns([
    ["work", `${nameWork(work)}, ${statusWords[status]}`],
    ["  id", pastable(stampedIdOf(work))],
    ...input === undefined ? [] : [["  input", JSON.stringify(input)]],
    ["  since", timeOf(since)],
    ...queue === undefined ? [] : [["  queue", JSON.stringify(queue)]],
    ...waitsFor === undefined ? [] : [["  waits for", waitsFor]],
    ...nextAt === undefined ? [] : [["  next at", timeOf(nextAt)]],
    ...error === undefined ? [] : [["  failures", `${attempts}`], ["  last error", error]],
    ...work.thrownAt?.stack.split("\n").map((frame) => ["", `  ${frame}`]) ?? [],
  ]);
}

/** Says why an action with this stamp was refused, what the work is now, and how to act on that. */
export function describeStale(
  action: WorkAction,
  work: WorkView,
  stamp: string,
  command: string,
): string {
  const why = stamp === blankStamp
    ? "it has an outcome or has been retried, so its ID needs the stamp"
    : "it has moved on since you looked at it";
  return [
    `Cannot ${action} the work: ${why}. Nothing has changed`,
    ...describeWork(work),
    `If you still mean it: ${command}`,
  ].join("\n");
}

/** Says that a restore holds all activities, and how to end that. */
export const toEndRestoreHold = (call: ParsedArguments): string =>
  `A restore holds all activities. To release them: ${nextCommand(call, "release", [])}`;
