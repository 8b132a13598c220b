// Summarizes an agent's pending work for its status.

import { awaitsNextStart } from "../../contract/next_start.ts";
import { isWorkflow } from "../../contract/is_workflow.ts";
import type { BlockedWork } from "../../messages/inspection.ts";
import { firstIn } from "./agenda.ts";
import { isQueued, rateName, releaseName, type Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import {
  countWork,
  failedAlarmQueue,
  failingCounter,
  freshAlarmQueue,
  givenUpQueue,
  heldCounter,
  parseQueue,
  parseQueueKey,
  prefixOf,
  queueKeysIn,
} from "../rows/queues.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { waitAlarmPrefixes } from "../store/run_counts.ts";
import { nameOf } from "./stored_work.ts";
import { unhandledIds } from "./given_up.ts";
import { findWork } from "./work.ts";
import { abandonedIn } from "./abandoned.ts";
import { abandonedError, type AbandonedReport } from "../reports.ts";
import { holdsIn } from "./activity_holds.ts";
import { blockedIn } from "./blocked_queues.ts";
import { markersIn } from "./markers.ts";

/** How many activities and durable questions a status lists. */
const listedMax = 10;

/** How many alarms of a workflow are searched for the first that a run waits for. */
const searchedMax = 256;

/** An activity, durable question, alarm or abandoned request, as a status lists it. */
export type PendingItem = {
  readonly kind: string;
  readonly name: string;
  /** The agent that a question goes to. */
  readonly to?: string;
  /** The entity that it belongs to. */
  readonly key?: string;
  readonly ageMs: number;
  readonly attempt?: number;
  readonly queue?: string;
  /** Whether it waits behind other work in its `queue`. */
  readonly isQueued?: boolean;
  readonly error?: string;
};

/** What an agent has pending, as its status shows it. */
export type PendingStatus = {
  /** How many alarms are set, without those that delete the ended runs of a workflow. */
  readonly alarms: number;
  readonly activities: number;
  readonly questions: number;
  /**
   * `failing` counts the work with an error, plus abandoned requests. `held` counts the work that
   * waits for an operator. Each is missing if 0.
   */
  readonly failing?: number;
  readonly held?: number;
  /** The names of the activities whose present and future work is held. */
  readonly heldActivities?: readonly string[];
  /** How much work each of `heldActivities` has pending, in the same order. */
  readonly heldPending?: readonly number[];
  /** The work that waits in its queue behind failing or held work. */
  readonly blocked?: readonly BlockedWork[];
  /**
   * How many alarms of a workflow have an error and are not held. These are its stuck runs
   * (`isStuckRun`), and any alarm whose handler has thrown: the size of a queue cannot tell them
   * apart, and a status must not read every alarm.
   */
  readonly stuck?: number;
  /** How many activities have recently failed for good. They are not pending. */
  readonly givenUp?: number;
  /** How many `givenUp` failures reached no handler, counted up to `unhandledCountMax`. */
  readonly unhandled?: number;
  readonly oldestUnhandled?: readonly PendingItem[];
  /** The wall-clock time of the earliest alarm. It may be missing for a workflow. */
  readonly nextAlarmAt?: number;
  /** The oldest activities and questions, and alarms whose handlers have thrown. */
  readonly oldest: readonly PendingItem[];
};

/** Summarizes an agent's pending work; undefined if it has none. */
export function pendingStatusOf(
  step: Pick<Step, "instance" | "wallNow">,
): PendingStatus | undefined {
  const { definition, data } = step.instance;
  if (data === undefined || definition.system?.isIdle) return undefined;
  const { queues: sizes } = data.ledger;
  const requests = abandonedIn(step);
  const otherMarkers = markersIn(step, rateName).size + markersIn(step, releaseName).size;
  if (countWork(sizes) === otherMarkers && requests.length === 0) return undefined;
  /** The first few pieces of work from each queue. */
  const work: Work[] = [];
  const counts = { alarm: 0, activity: 0, question: 0 };
  const { runCounts } = baseOf(data);
  for (const [queue, size] of sizes) {
    const { kind } = parseQueue(queue);
    if (kind === undefined) continue;
    counts[kind] += size;
    if (queue !== freshAlarmQueue) work.push(...firstIn(data, queue, listedMax));
    else if (runCounts === undefined) work.push(...firstIn(data, queue, 1));
    else if (runCounts.alarms > 0) work.push(...firstWaitAlarm(data));
  }
  work.sort((a, b) => a.since - b.since);
  const [failingWork = 0, heldEntries = 0, givenUp] = [failingCounter, heldCounter, givenUpQueue]
    .map((name) => sizes.get(name));
  // Each marker is stored as a held alarm, but is no work itself.
  const holds = holdsIn(step);
  const markers = holds.length + otherMarkers;
  const held = holds.reduce((sum, { pending }) => sum + pending, heldEntries - markers);
  const blocked = blockedIn(step);
  const failing = failingWork + requests.length;
  const stuck = isWorkflow(definition) ? sizes.get(failedAlarmQueue) : undefined;
  const nextAlarmAt = work.reduce(
    (least, each) =>
      each.kind === "alarm" && !each.isHeld && !awaitsNextStart(each)
        ? Math.min(least, each.at)
        : least,
    Infinity,
  );
  const oldest = work.values().filter(({ kind, error }) => kind !== "alarm" || error !== undefined)
    .take(listedMax);
  return {
    alarms: runCounts?.alarms ?? counts.alarm - markers,
    activities: counts.activity,
    questions: counts.question,
    ...failing > 0 && { failing },
    ...held > 0 && { held },
    ...holds.length > 0 && {
      heldActivities: holds.map(({ name }) => name),
      heldPending: holds.map(({ pending }) => pending),
    },
    ...blocked.length > 0 && { blocked },
    ...stuck !== undefined && { stuck },
    ...givenUp !== undefined && { givenUp, ...statusOfUnhandled(step) },
    ...nextAlarmAt < Infinity && { nextAlarmAt },
    oldest: [
      ...oldest.map((each) => statusOfWork(each, step.wallNow)),
      ...requests.slice(0, listedMax).map((each) => statusOfRequest(each, step.wallNow)),
    ],
  };
}

function firstWaitAlarm({ rows, ledger }: AgentData): Work[] {
  return queueKeysIn(rows, prefixOf(freshAlarmQueue), searchedMax)
    .map((key) => parseQueueKey(key).id)
    .filter((id) => waitAlarmPrefixes.some((prefix) => id.startsWith(prefix)))
    .slice(0, 1).flatMap((id) => ledger.findWork(id) ?? []);
}

function statusOfRequest({ type, key, since }: AbandonedReport, now: number): PendingItem {
  const ageMs = Math.max(0, Math.round(now - since));
  return {
    kind: "request",
    name: type,
    ...key !== undefined && { key },
    ageMs,
    error: abandonedError,
  };
}

function statusOfUnhandled(step: Pick<Step, "instance" | "wallNow">): Partial<PendingStatus> {
  const ids = unhandledIds(step);
  const oldestUnhandled = ids.slice(0, listedMax).flatMap((id) => findWork(step, id) ?? [])
    .map((work) => statusOfWork(work, step.wallNow));
  return ids.length === 0 ? {} : { unhandled: ids.length, oldestUnhandled };
}

function statusOfWork(work: Work, now: number): PendingItem {
  const { kind, since, origin: { entity }, failures = 0, error } = work;
  return {
    kind,
    name: nameOf(work),
    ...kind === "question" && { to: work.to },
    ...entity !== undefined && { key: entity },
    ageMs: Math.max(0, Math.round(now - since)),
    ...kind === "activity" && { attempt: work.isGivenUp ? failures : failures + 1 },
    ...work.queue && { queue: work.queue.value, isQueued: isQueued(work) },
    ...error !== undefined && { error },
  };
}
