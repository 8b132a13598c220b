// Lets durable questions wait without being repeated. A receiver that has taken one, and will answer it later, says so by
// a receipt. That answer may be lost, so the asker goes on repeating one of all these questions, as a probe.
//
// The receipts for one asker form a feed. Each counts the late answers so far, and names those since the one before.
// If some names are lost, or the receiver has started again and has another feed, all its questions are asked again.

import type { AnyMessage } from "../agent.ts";
import { fieldsOf } from "../data/record.ts";
import type { AgentId } from "../id.ts";
import { receiptType, withAnswerTag } from "../tags.ts";
import type { Caller, DurableQuestion } from "./ledger.ts";
import { type Step, volatilePart } from "./step.ts";
import { repeatLater } from "./repeats.ts";

/** The timer, with a feed as its key, on which the next probe is sent. */
export const probeTimer = "ovid.probe";

const probeMs = 1000;

/** A question that times out within this time has a timer of its own. */
const nearMs = 10_000;

/** How many answers a receipt names, and how many questions can wait on one feed. */
const answeredMax = 10_000;
const takenMax = 2_000_000;

type Feed = { readonly feed: string; count: number; answered: number[] };

const feedsField = "ovid.feeds";

/** By the asker and its shard. */
type Feeds = Map<AgentId, Map<number | undefined, Feed>>;

/** Tells an agent that its durable question has taken effect, and has no answer yet. */
export function sendDurableReceipt(step: Step, { agent, number = 0, shard }: Caller): void {
  const feed = volatilePart(step, feedsField, (): Feeds => new Map())
    .getOrInsertComputed(agent, () => new Map())
    // Boxes with a fixed seed draw the same numbers at each start.
    .getOrInsertComputed(
      shard,
      () => ({ feed: `${step.wallNow} ${step.random()}`, count: 0, answered: [] }),
    );
  step.sendUnchecked(
    agent,
    withAnswerTag({ type: receiptType, asked: number, ...feed }, number, shard),
  );
  feed.answered = [];
}

/** Such a question has got its answer. All shards of the asker hear that, since the question may have moved. */
export function noteLateAnswer({ instance }: Step, { agent, number = 0 }: Caller): void {
  const feeds = fieldsOf(instance.state)[feedsField] as Feeds | undefined;
  for (const feed of feeds?.get(agent)?.values() ?? []) {
    if (feed.answered.push(number) > answeredMax) feed.answered = [];
    feed.count++;
  }
}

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
