// Decides which of an agent's many open questions may be lost. A question's age cannot tell: in a
// burst, answers wait in long queues, and each needless copy would make those longer.
//
// Questions travel in flows, within which replies come in order. A reply is an answer, a failure or
// a receipt. Each flow has one timer, and repeats a question in two cases, as TCP does (RFC 8985):
//
// - After a gap: a later question of the flow has had its reply.
// - After silence: the newest question goes again as a probe, whose reply shows all gaps before it.
//   Where a receiver may ignore a question until it is ready, no probe speaks for the others. There
//   each question goes again when its backoff is over, until a reply ends the silence.
//
// No question is repeated before its own backoff is over. The state is plain, volatile data.

import { timerMsMax } from "../contract/agent.ts";
import { assert } from "../error.ts";
import { backoffMs } from "./retry.ts";

/**
 * The rate limit on retries in one flow, so that the retries after a failover do not cause another
 * failover.
 */
export const repeatPace = { atOnce: 200, everyMs: 100 } as const;

/**
 * While an agent awaits no more replies than this, each question is repeated by its own timer. So
 * few make no burst, and their loss would seldom show as a gap.
 */
export const fewQuestions = 8;

/** How many questions are watched at most. */
export const watchedMax = 500_000;

/** After this many silences in a row, the number of probes grows: a receiver may run other code than is known here. */
const singleProbes = 4;

/** A question that awaits its reply. */
interface Watched {
  readonly flow: string;
  /**
   * The question's position in the flow, from 1; 0 if it is known to be lost. A probe keeps its
   * position.
   */
  place: number;
  /**
   * What its latest copy was. The reply to a `repetition` may be meant for an earlier copy, and so
   * shows no gap. Only the reply to a `first` copy gives a round trip (Karn's rule).
   */
  copy: "first" | "repetition" | "probe";
  sentAt: number;
  /** How many copies went before the latest. */
  tries: number;
  readonly waitMsMin: number;
}

interface Flow {
  /** The questions by their numbers, in the order of their places. */
  readonly questions: Map<number, Watched>;
  readonly retryMs: number;
  /** Whether silence repeats all questions, and not only a probe. */
  readonly repeatsAll: boolean;
  lastPlace: number;
  /** The highest place that has had a reply. Questions up to it are in a gap. */
  repliedPlace: number;
  roundTripMs: number;
  /** When the flow began, had its latest reply, or sent its latest probes. */
  silentSince: number;
  /** How often the flow has sent probes since its latest reply, and the lowest place of the last ones. */
  silences: number;
  probedPlace: number;
  /** When the pace allows further repetitions. */
  pausedUntil: number;
  /** When the flow's timer fires. */
  wakeAt: number;
}

export interface LossDetector {
  /** The name of the flows' timers. The key of each is the name of its flow. */
  readonly timer: string;
  readonly flows: Map<string, Flow>;
  readonly watched: Map<number, Watched>;
}

/** The part of a handler's context that a detector needs. */
export interface TimerContext {
  readonly now: number;
  armTimer(timer: string, ms: number, key: string): void;
}

/** A copy of a question that has just been sent. */
export interface SentCopy extends Pick<Watched, "flow" | "tries" | "waitMsMin"> {
  readonly number: number;
  readonly retryMs: number;
  /** See {@linkcode Flow.repeatsAll}; default false. */
  readonly repeatsAll?: boolean;
  /** Whether the caller has repeated the question by itself, as after a restart; default false. */
  readonly isRepeated?: boolean;
}

export function newLossDetector(timer: string): LossDetector {
  return { timer, flows: new Map(), watched: new Map() };
}

/** Begins to watch a question. Returns false if there is no room, so that the caller must repeat it. */
export function watch(detector: LossDetector, ctx: TimerContext, sent: SentCopy): boolean {
  if (detector.watched.size >= watchedMax) return false;
  add(detector, ctx, sent, false);
  return true;
}

/** Has {@linkcode takeDue} return a question whose answer is known to be lost, and then forget it. */
export function noteLost(
  detector: LossDetector,
  ctx: TimerContext,
  to: string,
  number: number,
): void {
  add(
    detector,
    ctx,
    { number, flow: to, retryMs: repeatPace.everyMs, tries: 0, waitMsMin: 0 },
    true,
  );
}

function add(detector: LossDetector, ctx: TimerContext, sent: SentCopy, isLost: boolean): void {
  const { number, retryMs, tries, waitMsMin, repeatsAll = false } = sent;
  unwatch(detector, number);
  const name = `${sent.flow} ${retryMs}${repeatsAll ? " all" : ""}`;
  const flow = detector.flows.getOrInsertComputed(
    name,
    () => newFlow(retryMs, repeatsAll, ctx.now),
  );
  // A silent receiver would otherwise get the caller's repetitions on top of the flow's.
  if (repeatsAll && sent.isRepeated) pause(flow, ctx.now, 1);
  const place = isLost ? 0 : ++flow.lastPlace;
  const copy = tries === 0 ? "first" : "repetition";
  const question: Watched = { flow: name, place, copy, sentAt: ctx.now, tries, waitMsMin };
  flow.questions.set(number, question);
  detector.watched.set(number, question);
  // The timer is set even if its time stays, since the handler that set it may have been undone.
  wakeBy(detector, ctx, name, flow, dueAt(flow, question));
}

function newFlow(retryMs: number, repeatsAll: boolean, now: number): Flow {
  return {
    questions: new Map(),
    retryMs,
    repeatsAll,
    lastPlace: 0,
    repliedPlace: 0,
    roundTripMs: 0,
    silentSince: now,
    silences: 0,
    probedPlace: Infinity,
    pausedUntil: now,
    wakeAt: Infinity,
  };
}

/** Stops watching a question. A flow ends with its last one, and its timer then finds nothing. */
export function unwatch({ flows, watched }: LossDetector, number: number): void {
  const question = watched.get(number);
  if (question === undefined) return;
  const flow = flows.get(question.flow);
  assert(flow !== undefined, "a watched question has a flow");
  watched.delete(number);
  flow.questions.delete(number);
  if (flow.questions.size === 0) flows.delete(question.flow);
}

/** Takes note of a question's reply. The question stays watched, since its handler may be undone. */
export function noteReply(detector: LossDetector, ctx: TimerContext, number: number): void {
  const question = detector.watched.get(number);
  const flow = question && detector.flows.get(question.flow);
  if (question === undefined || flow === undefined) return;
  if (question.copy === "first") flow.roundTripMs = ctx.now - question.sentAt;
  if (question.copy !== "repetition") {
    flow.repliedPlace = Math.max(flow.repliedPlace, question.place);
  }
  flow.silentSince = ctx.now;
  flow.silences = 0;
  flow.probedPlace = Infinity;
  // Gaps are sought a little later, so that one search serves many replies.
  const at = ctx.now + flow.retryMs / 4;
  if (at < flow.wakeAt) wakeBy(detector, ctx, question.flow, flow, at);
}

/** Handles a flow's timer. Returns the numbers of the questions that the caller must send again. */
export function takeDue(detector: LossDetector, ctx: TimerContext, name: string): number[] {
  const flow = detector.flows.get(name);
  if (flow === undefined) return [];
  const { now } = ctx;
  flow.wakeAt = Infinity;
  if (now < flow.pausedUntil) {
    wakeBy(detector, ctx, name, flow, now);
    return [];
  }
  const repeatsAll = flow.repeatsAll && now >= silenceEnd(flow);
  if (repeatsAll) flow.repliedPlace = flow.lastPlace;
  const { lost, nextAt } = findLost(flow, now);
  for (const [number, question] of lost) {
    if (question.place === 0) unwatch(detector, number);
    else {
      flow.questions.delete(number);
      flow.questions.set(number, question);
      question.place = ++flow.lastPlace;
      noteCopy(question, "repetition", now);
    }
  }
  pause(flow, now, lost.length);
  const probes = !repeatsAll && nextAt > now && now >= silenceEnd(flow)
    ? takeProbes(flow, now)
    : [];
  // If the silence is over and no question was due for a probe, the flow looks again soon.
  const silenceAt = repeatsAll
    ? Math.min(...lost.map(([, each]) => dueAt(flow, each)))
    : Math.max(silenceEnd(flow), now + flow.retryMs / 4);
  if (flow.questions.size > 0) wakeBy(detector, ctx, name, flow, Math.min(nextAt, silenceAt));
  return [...lost, ...probes].map(([number]) => number);
}

/** Counts repetitions against the flow's pace. */
function pause(flow: Flow, now: number, count: number): void {
  const ms = repeatPace.everyMs * count / repeatPace.atOnce;
  flow.pausedUntil = Math.max(flow.pausedUntil, now) + ms;
}

type Numbered = readonly [number: number, question: Watched];

/** The due questions in the flow's gaps, as far as the pace allows, and when the next one is due. */
function findLost(flow: Flow, now: number): { lost: Numbered[]; nextAt: number } {
  const lost: Numbered[] = [];
  let nextAt = Infinity;
  for (const [number, question] of flow.questions) {
    if (question.place > flow.repliedPlace) break;
    if (lost.length === repeatPace.atOnce) return { lost, nextAt: now };
    if (dueAt(flow, question) <= now) lost.push([number, question]);
    else nextAt = Math.min(nextAt, dueAt(flow, question));
  }
  return { lost, nextAt: Math.max(nextAt, now + flow.retryMs / 4) };
}

/** Probes go from the newest question to the oldest, and then begin again, so each has its turn. */
function takeProbes(flow: Flow, now: number): Numbered[] {
  const due = [...flow.questions].filter(([, each]) => dueAt(flow, each) <= now);
  const untried = due.filter(([, { place }]) => place < flow.probedPlace);
  const count = Math.min(4 ** Math.max(0, flow.silences + 1 - singleProbes), repeatPace.atOnce);
  const probes = (untried.length > 0 ? untried : due).slice(-count);
  const [, oldest] = probes[0] ?? [];
  if (oldest === undefined) return [];
  for (const [, question] of probes) noteCopy(question, "probe", now);
  flow.probedPlace = oldest.place;
  flow.silentSince = now;
  flow.silences++;
  return probes;
}

function noteCopy(question: Watched, copy: Watched["copy"], now: number): void {
  question.copy = copy;
  question.sentAt = now;
  question.tries++;
}

const dueAt = (flow: Flow, { sentAt, tries, waitMsMin }: Watched): number =>
  sentAt + Math.max(backoffMs(flow, tries), waitMsMin);

/** A flow whose replies have been slow may be silent for longer, up to the longest backoff. */
function silenceEnd(flow: Flow): number {
  const slowMs = Math.min(2 * flow.roundTripMs, backoffMs(flow, Infinity));
  return flow.silentSince + Math.max(backoffMs(flow, flow.silences), slowMs);
}

function wakeBy(
  { timer }: LossDetector,
  ctx: TimerContext,
  name: string,
  flow: Flow,
  at: number,
): void {
  flow.wakeAt = Math.min(flow.wakeAt, Math.max(at, flow.pausedUntil));
  ctx.armTimer(timer, Math.min(Math.max(0, Math.ceil(flow.wakeAt - ctx.now)), timerMsMax), name);
}
