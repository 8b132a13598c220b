// What the status of an agent says of its pending work.

import { isWorkflow } from "../../contract/is_workflow.ts";
import type { Json } from "../../data/data.ts";
import { firstIn } from "./agenda.ts";
import { isQueued, type Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import type { AgentData } from "../store/overlay.ts";
import {
  alarmQueues,
  failingCounter,
  givenUpQueue,
  heldCounter,
  parseQueue,
} from "../rows/queues.ts";
import { nameOf } from "./stored_work.ts";

/** How many activities and durable questions a status lists. */
const listedMax = 10;

/** What an agent has pending, as its status shows it. */
export type PendingStatus = {
  readonly alarms: number;
  readonly activities: number;
  readonly questions: number;
  /** How many of all these have an error, and how many an operator holds; missing if none. */
  readonly failing?: number;
  readonly held?: number;
  /** How many runs of a workflow are stuck. Each has a failing alarm, by which it tries again. */
  readonly stuck?: number;
  /** How many activities have given up lately. They are not pending. */
  readonly givenUp?: number;
  /** The time of day of the earliest alarm. */
  readonly nextAlarmAt?: number;
  /** The oldest activities and questions, and alarms whose handlers have thrown. */
  readonly oldest: readonly Json[];
};

/** The sizes of the queues and counters, and the first work of each queue. */
type Sample = { readonly sizes: ReadonlyMap<string, number>; readonly work: readonly Work[] };

/** Undefined if nothing is pending. */
export function pendingStatusOf(
  step: Pick<Step, "instance" | "wallNow">,
): PendingStatus | undefined {
  const { definition, data } = step.instance;
  if (data === undefined || definition["~isIdle"]) return undefined;
  const { sizes, work } = sampleOfStore(data);
  if (sizes.size === 0) return undefined;
  const counts = { alarm: 0, activity: 0, question: 0 };
  for (const [queue, size] of sizes) {
    const { kind } = parseQueue(queue);
    if (kind !== undefined) counts[kind] += size;
  }
  const [failing, held, givenUp] = [failingCounter, heldCounter, givenUpQueue].map((name) =>
    sizes.get(name)
  );
  const stuck = isWorkflow(definition) ? sizes.get(alarmQueues[1]) : undefined;
  const nextAlarmAt = work.reduce(
    (least, each) => each.kind === "alarm" && !each.isHeld ? Math.min(least, each.at) : least,
    Infinity,
  );
  const oldest = work.values().filter(({ kind, error }) => kind !== "alarm" || error !== undefined)
    .take(listedMax);
  return {
    alarms: counts.alarm,
    activities: counts.activity,
    questions: counts.question,
    ...failing !== undefined && { failing },
    ...held !== undefined && { held },
    ...stuck !== undefined && { stuck },
    ...givenUp !== undefined && { givenUp },
    ...nextAlarmAt < Infinity && { nextAlarmAt },
    oldest: Array.from(oldest, (each) => statusOfWork(each, step.wallNow)),
  };
}

function sampleOfStore(data: AgentData): Sample {
  const { queues: sizes } = data.ledger;
  const work = [...sizes.keys()].filter((queue) => parseQueue(queue).kind !== undefined)
    .flatMap((queue) => firstIn(data, queue, queue === alarmQueues[0] ? 1 : listedMax));
  return { sizes, work: work.sort((a, b) => a.since - b.since) };
}

function statusOfWork(work: Work, now: number): Json {
  const { kind, since, origin: { entity }, failures = 0, error } = work;
  return {
    kind,
    name: nameOf(work),
    ...kind === "question" && { to: work.to },
    ...entity !== undefined && { key: entity },
    ageMs: Math.max(0, Math.round(now - since)),
    ...kind === "activity" && { attempt: failures + 1 },
    ...work.queue && { queue: work.queue.value, isQueued: isQueued(work) },
    ...error !== undefined && { error },
  };
}
