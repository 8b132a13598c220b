// The sender's side of ../requests/receipts.ts. A durable question is "taken" once a receipt says
// that it will be answered later, and then needs no retry timer. A "feed" is the sequence of
// receipts from one receiver since its start. For each feed, one taken question at a time is resent
// as a probe, to detect lost answers.

import type { AnyMessage } from "../../contract/agent.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentId } from "../../id.ts";
import type { DurableQuestion } from "../records/ledger.ts";
import { noteLost } from "../../messages/loss_detector.ts";
import { agendaOf, type Step, volatilePart } from "../step.ts";

/** The timer that sends the next probe. Its key names the receiver's feed of receipts. */
export const probeTimer = "ovid.probe";

const probeMs = 1000;

/** A question that times out within this time keeps its own timer, even after a receipt. */
const nearMs = 10_000;

export const isNearTimeout = ({ wallNow }: Step, { endsAt = Infinity }: DurableQuestion): boolean =>
  endsAt < wallNow + nearMs;

/** How many questions can wait without a timer for each feed of receipts. */
const takenMax = 2_000_000;

/** The questions that one receiver has accepted in one feed of receipts, and not answered yet. */
interface Taken {
  readonly to: AgentId;
  count: number;
  /** Each question's wall-clock deadline, by its number. `endsAt` is a lower bound of them. */
  readonly questions: Map<number, number>;
  endsAt: number;
  /** The number of the question last resent as a probe. `probedAt` is the wall-clock time then. */
  probe: number;
  probedAt: number;
  /** The shortest `retryMs` among the questions, which is the least time between two probes. */
  retryMs: number;
}

const takenField = "ovid.taken";

function takenOf({ instance }: Pick<Step, "instance">): Map<string, Taken> | undefined {
  return fieldsOf(instance.state)[takenField] as Map<string, Taken> | undefined;
}

function feedWith(step: Pick<Step, "instance">, number: number): [string, Taken] | undefined {
  return takenOf(step)?.entries().find(([, { questions }]) => questions.has(number));
}

/** Whether an open question needs no retry timer, since a receipt has promised a later answer. */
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
  if (retryMs === null || isNearTimeout(step, question) || known?.questions.size === takenMax) {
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

/**
 * Stops tracking a question that has ended or failed. If it was the probe, the next probe is sent
 * at once, since other answers may have been lost too.
 */
export function forgetTaken(step: Step, number: number): void {
  const [feed, taken] = feedWith(step, number) ?? [];
  taken?.questions.delete(number);
  if (taken?.probe !== number) return;
  taken.probedAt = -Infinity;
  step.armTimer(probeTimer, 0, feed);
}

/** Picks the question to resend as a probe, round-robin. Returns its number, if a probe is due. */
export function nextProbe(step: Step, feed: string): number | undefined {
  const taken = takenOf(step)?.get(feed);
  if (taken === undefined) return undefined;
  const { wallNow } = step;
  const { questions } = taken;
  // The wall clock was set back, so the deadlines are wrong. Retrying the questions resets them.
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
  const [number, endsAt] = first;
  questions.delete(number);
  questions.set(number, endsAt);
  taken.probedAt = wallNow;
  return taken.probe = number;
}

function askAgain(step: Step, { to, questions }: Taken, numbers: Iterable<number>): void {
  const { losses } = agendaOf(step);
  for (const number of numbers) if (questions.delete(number)) noteLost(losses, step, to, number);
}
