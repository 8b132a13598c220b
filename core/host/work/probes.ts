// The asker's side of ../requests/receipts.ts: which of its durable questions wait without a timer, and which one it repeats as a probe.

import type { AnyMessage } from "../../contract/agent.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentId } from "../../id.ts";
import type { DurableQuestion } from "../records/ledger.ts";
import { repeatLater } from "./repeats.ts";
import { type Step, volatilePart } from "../step.ts";

/** The timer, with a feed as its key, on which the next probe is sent. */
export const probeTimer = "ovid.probe";

const probeMs = 1000;

/** A question that times out within this time has a timer of its own. */
const nearMs = 10_000;

/** How many questions can wait on one feed. */
const takenMax = 2_000_000;

/** The questions that wait on one feed. */
interface Taken {
  readonly to: AgentId;
  count: number;
  /** By their numbers, the times of day at which they time out; and none does before `endsAt`. */
  readonly questions: Map<number, number>;
  endsAt: number;
  /** The number of the latest probe, and the time of day then. */
  probe: number;
  probedAt: number;
  /** The shortest `retryMs` among them. */
  retryMs: number;
}

const takenField = "ovid.taken";

function takenOf({ instance }: Pick<Step, "instance">): Map<string, Taken> | undefined {
  return fieldsOf(instance.state)[takenField] as Map<string, Taken> | undefined;
}

function feedWith(step: Pick<Step, "instance">, number: number): [string, Taken] | undefined {
  return takenOf(step)?.entries().find(([, { questions }]) => questions.has(number));
}

/** Whether an open question needs no timer, since its receiver has taken it. */
export const isTaken = (step: Pick<Step, "instance">, number: number): boolean =>
  feedWith(step, number) !== undefined;

/**
 * Handles a receipt. Returns whether its question {@linkcode isTaken} now.
 *
 * @param question Undefined if it is no longer open.
 */
export function takeReceipt(
  step: Step,
  { feed: name, count, answered }: AnyMessage,
  question: DurableQuestion | undefined,
): boolean {
  if (typeof name !== "string" || typeof count !== "number" || !Array.isArray(answered)) {
    return false;
  }
  const feed = `${step.from} ${name}`;
  const known = takenOf(step)?.get(feed);
  if (known !== undefined) {
    if (count < known.count) return false;
    askAgain(
      step,
      known,
      count <= known.count + answered.length ? answered : known.questions.keys(),
    );
    known.count = count;
  }
  if (question === undefined) return false;
  const { number, retryMs, endsAt = Infinity } = question;
  const [, former] = feedWith(step, number) ?? [];
  if (former !== undefined && former !== known) askAgain(step, former, former.questions.keys());
  if (retryMs === null || endsAt < step.wallNow + nearMs || known?.questions.size === takenMax) {
    return false;
  }
  const taken = volatilePart(step, takenField, () => new Map<string, Taken>()).getOrInsertComputed(
    feed,
    () => {
      step.armTimer(probeTimer, probeMs, feed);
      return {
        to: step.from,
        count,
        questions: new Map(),
        endsAt,
        probe: 0,
        probedAt: step.wallNow,
        retryMs,
      };
    },
  );
  taken.questions.set(number, endsAt);
  taken.endsAt = Math.min(taken.endsAt, endsAt);
  taken.retryMs = Math.min(taken.retryMs, retryMs);
  return true;
}

/** A question has ended or failed. If it was the probe, the next one follows at once: other answers may be lost too. */
export function forgetTaken(step: Step, number: number): void {
  const [feed, taken] = feedWith(step, number) ?? [];
  taken?.questions.delete(number);
  if (taken?.probe !== number) return;
  taken.probedAt = -Infinity;
  step.armTimer(probeTimer, 0, feed);
}

/** The number of the question to repeat now, if any. They take turns. */
export function nextProbe(step: Step, feed: string): number | undefined {
  const taken = takenOf(step)?.get(feed);
  if (taken === undefined) return undefined;
  const { wallNow } = step;
  const { questions } = taken;
  // The clock was set back, so their timeouts are wrong.
  if (wallNow < taken.probedAt - probeMs) askAgain(step, taken, questions.keys());
  if (taken.endsAt < wallNow + nearMs / 2) {
    askAgain(
      step,
      taken,
      questions.entries().flatMap(([number, at]) => at < wallNow + nearMs ? [number] : []),
    );
    taken.endsAt = [...questions.values()].reduce((a, b) => Math.min(a, b), Infinity);
  }
  const [first] = questions;
  if (first === undefined) return void takenOf(step)?.delete(feed);
  step.armTimer(probeTimer, probeMs, feed);
  if (wallNow < taken.probedAt + taken.retryMs) return undefined;
  questions.delete(first[0]);
  questions.set(...first);
  taken.probedAt = wallNow;
  return taken.probe = first[0];
}

function askAgain(step: Step, { to, questions }: Taken, numbers: Iterable<number>): void {
  for (const number of numbers) if (questions.delete(number)) repeatLater(step, to, number);
}
