// A lane holds an `AgentClient`'s open questions for one agent or shard. They go through one box,
// in the order in which they were asked. The lane decides what is sent when and where; it owns
// neither links nor timers. To "move" is to switch to another box.
//
//   a question is late, others are answered   It is repeated alone, through the same box, once a later one is answered.
//   nothing is answered                       The oldest questions are repeated through the next box, twice as many
//                                             each time. The lane moves only if an answer then comes from there.
//   the agent will answer later               Nothing waits for the question. Now and then it is repeated alone, through
//                                             the same box, in case its answer was lost.
//   the agent says that questions are queued  The box is not silent, so nothing is repeated.
//   the agent is overloaded, and refuses one  It is repeated alone, through the same box, after a wait that grows.
//   a large value is still in transit         Questions and answers wait behind it, so the box does not count as silent.
//   the link breaks                           All questions are repeated through the next box, at once.
//
// Before a lane moves, new questions wait until the earlier ones are answered or repeated, so that none overtakes.

import { openLinkMs } from "../core/grid/timing.ts";
import { bulkDelayMs, largeValueLength, requestDelayMs } from "../core/messages/bulk.ts";
import { type Backoff, backoffMs } from "../core/messages/retry.ts";
import { enterWindow, leaveWindow, newWindow, windowLimits } from "../core/messages/send_window.ts";

/** When a box falls silent, this many of the oldest questions are resent through the next box. */
export const probesMin = 64;

/** Before a switch to another box: the longest wait for the next answer from the old one. */
const settleMsMax = 50;

/** The retry delay when a link's queue is full, or the box has no room yet for a large value. */
const blockedMs = { small: 5, large: 100 } as const;

/** How long a lane ignores reports of where the agent runs, after it has left a silent box. */
const ignoreLocationMs = 2000;

/** Extra silence allowed to a box that has queued questions. Resending would double its load. */
const queuedGraceMs = 750;

/** What a lane needs to know of a question. */
export interface LaneQuestion {
  /** Ids increase in the order in which questions are asked. */
  readonly id: number;
  /** The message as JSON. A large one waits for the send window, and blocks later questions. */
  readonly json: string;
  isOpen: boolean;
  /** How many times the question has been sent. */
  sent: number;
  /** When the question is due for a retry, once it has been sent. */
  dueAt: number;
  /** Whether the agent has refused the latest copy as overloaded, or said it will answer later. */
  isDeferred?: boolean;
}

/** The links of a client. A `place` is a link's index in the client's list. */
export interface Links<Q> {
  backoff(): Backoff;
  /** The index of the first usable link, starting at `place` and wrapping around. */
  linkedFrom(place: number): number | undefined;
  /** Sends one copy of a question. Returns false if the lane must try again later. */
  send(place: number, question: Q): boolean;
  /** Whether the link is still sending or receiving a large value; default: never. */
  isTransferring?(place: number): boolean;
  /** Whether the box may be silent because it is busy with large values; default: never. */
  isBusy?(place: number): boolean;
  /** Asks for a call of {@linkcode Lane.runDue} at that time or earlier. */
  wake(at: number): void;
}

/** Sends and retries the questions for one agent or shard, by the rules at the top of the file. */
export class Lane<Q extends LaneQuestion> {
  readonly #links: Links<Q>;
  /** The index of the link that questions go through; undefined while no link is usable. */
  #place: number | undefined;
  /** The questions, oldest first, some already ended. Those before `#next` have been sent. */
  #questions: Q[] = [];
  #next = 0;
  #window = newWindow();
  #open = 0;
  /**
   * How many open questions have been sent through the current box. `#lastSent` is the id of the
   * last question sent.
   */
  #inFlight = 0;
  #lastSent = 0;
  /** How many questions in flight the agent has refused as overloaded, or will answer later. */
  #deferred = 0;
  /** When the lane last saw progress, such as an answer. Silence is measured from then. */
  #heardAt = -Infinity;
  #lastAnswered = 0;
  /** When the current wait began: the last send while no other answer was awaited. */
  #waitBeganAt = -Infinity;
  /** When the lane's box last said that questions are queued. */
  #queuedAt = -Infinity;
  /**
   * Set while the box is silent, and questions are resent through other boxes: the number of rounds
   * so far, the last round's time and link, and whether that round left out any questions.
   */
  #probing: { rounds: number; at: number; place: number; isPartial: boolean } | undefined;
  /** The box that the lane is about to move to, and since when. */
  #moving: { readonly place: number; readonly since: number } | undefined;
  #ignoresLocationUntil = -Infinity;

  constructor(links: Links<Q>, place?: number) {
    this.#links = links;
    this.#place = place;
  }

  get place(): number | undefined {
    return this.#place;
  }

  add(question: Q, now: number): void {
    this.#questions.push(question);
    this.#open++;
    this.#sendNew(now);
  }

  /** Divides the lane into one for each shard. */
  split(into: number, shardOf: (question: Q) => number): Lane<Q>[] {
    const lanes = Array.from({ length: into }, () => new Lane(this.#links, this.#place));
    for (const [index, question] of this.#questions.entries()) {
      const lane = question.isOpen ? lanes[shardOf(question)] : undefined;
      if (lane === undefined) continue;
      lane.#questions.push(question);
      lane.#open++;
      if (index < this.#next) lane.#markSent(question);
    }
    return lanes;
  }

  /** Called when an answer arrives through link `place`, before {@linkcode end}. */
  answered({ id }: Q, place: number, now: number): void {
    if (id > this.#lastAnswered) this.#lastAnswered = id;
    this.#noteResponse(place, now);
  }

  /** Called when the agent reports through link `place` that questions are queued. */
  queued(place: number, now: number): void {
    if (place !== this.#place) return;
    this.#heardAt = this.#queuedAt = now;
    // The box was only slow. Forget the retries through other boxes, or its next answer could cause
    // all open questions to be resent.
    this.#probing = undefined;
    this.#window.opensAt = Math.max(this.#window.opensAt, now + windowLimits.stallMs);
  }

  /**
   * Schedules the retry of a question that the agent has refused as overloaded. Unlike an answer, a
   * refusal is no sign that earlier questions were lost: they may still be in the agent's queue.
   */
  refused(question: Q, place: number, now: number): void {
    question.dueAt = now + backoffMs(this.#links.backoff(), question.sent - 1) +
      (question.json.length < largeValueLength ? 0 : requestDelayMs(question.json.length));
    this.#markDeferred(question);
    this.#noteResponse(place, now);
    this.#moveIfSettled(now);
  }

  #noteResponse(place: number, now: number): void {
    this.#heardAt = now;
    if (this.#probing === undefined) return;
    const { isPartial } = this.#probing;
    this.#probing = undefined;
    if (place !== this.#place) this.#ignoresLocationUntil = now + ignoreLocationMs;
    if (place !== this.#place || isPartial) this.#beginMove(place, now);
  }

  /** Called when the agent reports through link `place` that it will answer a question later. */
  defer(question: Q, place: number, now: number): void {
    this.#markDeferred(question);
    this.#freeWindow(question, now);
    this.answered(question, place, now);
    this.#moveIfSettled(now);
  }

  /** Called when a question has been answered, or has failed. */
  end(question: Q, now: number): void {
    question.isOpen = false;
    if (question.id <= this.#lastSent) this.#inFlight--;
    this.#clearDeferred(question);
    if (--this.#open === 0) this.#probing = undefined;
    if (this.#questions.length >= 1.25 * this.#open) this.#dropEnded();
    this.#freeWindow(question, now);
    this.#moveIfSettled(now);
  }

  /** Begins to switch to link `place`, whose box runs the agent. May decide against it. */
  followAgent(place: number, now: number): void {
    if (place === this.#place || this.#moving !== undefined || now < this.#ignoresLocationUntil) {
      return;
    }
    // Stay with this box while a large value is in flight, since a switch would resend it.
    const isLarge = ({ isOpen, sent, isDeferred, json }: Q) =>
      isOpen && sent > 0 && !isDeferred && json.length >= largeValueLength;
    if (this.#questions.some(isLarge)) return;
    if (this.#links.linkedFrom(place) === place) this.#beginMove(place, now);
  }

  /** Called when a link has come up or gone down. */
  linksChanged(now: number): void {
    const place = this.#links.linkedFrom(this.#place ?? 0);
    if (place !== this.#place) this.#moveTo(place, now);
  }

  /** Performs the box switches, sends and retries that are due, and schedules the next wake-up. */
  runDue(now: number): void {
    const { backoff, wake } = this.#links;
    const { retryMs } = backoff();
    if (this.#moving !== undefined) {
      const endsAt = Math.max(this.#moving.since, this.#heardAt) + Math.min(retryMs, settleMsMax);
      if (now < endsAt) return wake(endsAt);
      this.#moveTo(this.#moving.place, now);
    }
    this.#sendNew(now);
    const place = this.#place;
    if (place === undefined) return;
    if (this.#links.isTransferring?.(place)) this.queued(place, now);
    const inFlight = this.#questions.slice(0, this.#next).filter(({ isOpen }) => isOpen);
    for (const question of inFlight) {
      if (!question.isDeferred || question.dueAt > now) continue;
      if (!this.#send(question, place, now)) question.dueAt = now + retryMs;
    }
    const awaited = inFlight.filter(({ isDeferred }) => !isDeferred);
    const late = awaited.filter(({ dueAt }) => dueAt <= now);
    const longest = awaited.reduce((most, { json }) => Math.max(most, json.length), 0);
    const bulkMs = Math.max(bulkDelayMs(this.#window.length), requestDelayMs(longest));
    // The box counts as silent only some time after the last answer or round of retries.
    const silentAt =
      Math.max(this.#heardAt, this.#probing?.at ?? -Infinity, this.#queuedAt + queuedGraceMs) +
      retryMs + bulkMs;
    // Any question may be queued behind the large values of other clients.
    const graceMs = this.#probing === undefined && this.#links.isBusy?.(place) ? openLinkMs : 0;
    const probesAt = Math.max(silentAt, this.#waitBeganAt) + graceMs;
    if (now >= probesAt && late.length > 0) this.#probe(awaited, place, now);
    else {
      for (const question of late) {
        const isOvertaken = this.#probing === undefined && question.id < this.#lastAnswered;
        if (!isOvertaken || !this.#send(question, place, now)) question.dueAt = probesAt;
      }
    }
    wake(inFlight.reduce((at, { dueAt }) => Math.min(at, dueAt), Infinity));
  }

  // Stops counting a question against the limit on data in flight. Waiting questions are sent
  // later, by `runDue`, so that those past their deadline fail first and are not sent.
  #freeWindow({ id }: Q, now: number): void {
    if (leaveWindow(this.#window, id) && this.#next < this.#questions.length) this.#links.wake(now);
  }

  #probe(inFlight: readonly Q[], own: number, now: number): void {
    const { rounds = 0, place: before = own } = this.#probing ?? {};
    const place = this.#links.linkedFrom(before + 1) ?? own;
    const count = probesMin * 2 ** rounds;
    this.#probing = { rounds: rounds + 1, at: now, place, isPartial: inFlight.length > count };
    for (const [index, question] of inFlight.entries()) {
      if (index < count && this.#send(question, place, now)) continue;
      question.dueAt = Math.max(question.dueAt, now + backoffMs(this.#links.backoff(), rounds + 1));
    }
  }

  #send(question: Q, place: number, now: number): boolean {
    if (!this.#links.send(place, question)) return false;
    question.dueAt = now + backoffMs(this.#links.backoff(), question.sent++) +
      requestDelayMs(question.json.length);
    // Later questions wait behind a large value, so restart the silence timer.
    if (question.json.length >= largeValueLength) this.#heardAt = now;
    this.#clearDeferred(question);
    return true;
  }

  /** Notes that a question in flight will not be answered soon, so that nothing waits for it. */
  #markDeferred(question: Q): void {
    if (question.id > this.#lastSent || question.isDeferred) return;
    question.isDeferred = true;
    this.#deferred++;
  }

  #clearDeferred(question: Q): void {
    if (!question.isDeferred) return;
    question.isDeferred = false;
    this.#deferred--;
  }

  #moveIfSettled(now: number): void {
    if (this.#moving === undefined || this.#inFlight > this.#deferred) return;
    this.#moveTo(this.#moving.place, now);
  }

  /** Sends the questions that have not gone through the lane's box yet. */
  #sendNew(now: number): void {
    const place = this.#place;
    if (place === undefined || this.#moving !== undefined) return;
    const { backoff, wake } = this.#links;
    for (let next; (next = this.#questions[this.#next]) !== undefined;) {
      const isWanted = next.isOpen && (next.sent === 0 || backoff().retryMs < Infinity);
      if (isWanted && !enterWindow(this.#window, next.id, next.json.length, now)) {
        return wake(this.#window.opensAt);
      }
      if (isWanted && !this.#send(next, place, now)) {
        return wake(
          now + (next.json.length < largeValueLength ? blockedMs.small : blockedMs.large),
        );
      }
      if (isWanted) wake(next.dueAt);
      if (this.#inFlight === this.#deferred) this.#waitBeganAt = now;
      this.#markSent(next);
    }
  }

  #markSent({ id, isOpen, isDeferred }: Q): void {
    this.#next++;
    this.#lastSent = id;
    if (isOpen) this.#inFlight++;
    if (isDeferred) this.#deferred++;
  }

  #beginMove(place: number, now: number): void {
    if (this.#inFlight === this.#deferred) return this.#moveTo(place, now);
    this.#moving = { place, since: now };
    this.#links.wake(now + Math.min(this.#links.backoff().retryMs, settleMsMax));
  }

  /** Sends all open questions through another box, or the next one that has a link. */
  #moveTo(place: number | undefined, now: number): void {
    this.#place = place === undefined ? undefined : this.#links.linkedFrom(place);
    this.#moving = this.#probing = undefined;
    this.#queuedAt = -Infinity;
    for (const question of this.#questions) this.#clearDeferred(question);
    this.#next = this.#inFlight = this.#lastSent = 0;
    this.#window = newWindow();
    this.#sendNew(now);
  }

  #dropEnded(): void {
    // Compact in place: a discarded array would keep its questions alive until a full collection.
    let kept = 0;
    for (const question of this.#questions) if (question.isOpen) this.#questions[kept++] = question;
    this.#questions.length = kept;
    this.#next = this.#inFlight;
  }
}
