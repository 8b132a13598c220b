// The open questions of an `AgentClient` for one agent, or for one of its shards. They go through one box, in the order in
// which they were asked. This file decides what is sent when and where; it owns neither links nor timers.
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

/** How many questions are repeated at first when nothing is answered. */
export const probesMin = 64;

/** How long a lane that moves waits for the next answer at most, before it repeats the open questions. */
const settleMsMax = 50;

/** When to try again if a link's queue is full, or a large value has no room yet. */
const fullMs = { small: 5, large: 100 } as const;

/** For how long a lane ignores where the agent runs, after it has left a silent box. */
const distrustMs = 2000;

/** How much longer a box may be silent if it has queued questions. Repeating them all would double its load. */
const busyMs = 750;

/** What a lane needs to know of a question. */
export interface Asked {
  /** Ids increase in the order in which questions are asked. */
  readonly id: number;
  /** Its message. A large one waits for room in the lane's window, and later questions wait behind it. */
  readonly json: string;
  isOpen: boolean;
  /** How often it has been sent. */
  sent: number;
  /** When it is late, if it has been sent. */
  dueAt: number;
  /** Whether the agent has said, since it was last sent, that it will answer later. */
  isDeferred?: boolean;
}

/** The links of a client, by the place of their box in its list. */
export interface Links<Q> {
  backoff(): Backoff;
  /** The first place from this one on, round the list, that has a link. */
  linkedFrom(place: number): number | undefined;
  /** Returns whether the link has taken the question. */
  send(place: number, question: Q): boolean;
  /** Whether the link is still sending or receiving a large value; default: never. */
  isTransferring?(place: number): boolean;
  /** Whether large values may hold up the box; default: never. */
  isBusy?(place: number): boolean;
  /** Asks for a call of {@linkcode Lane.runDue} at that time or earlier. */
  wake(at: number): void;
}

/** See the top of this file. */
export class Lane<Q extends Asked> {
  readonly #links: Links<Q>;
  /** The box that questions go through; undefined while there is no link. */
  #place: number | undefined;
  /** Oldest first. Some have ended; those before `#next` have been sent through the box. */
  #questions: Q[] = [];
  #next = 0;
  #window = newWindow();
  #open = 0;
  /** How many of the open ones are before `#next`, and the id of the last question there. */
  #underWay = 0;
  #lastSent = 0;
  /** How many of those under way are deferred. */
  #deferred = 0;
  /** When the last answer came, and the latest question that has one. */
  #heardAt = -Infinity;
  #lastAnswered = 0;
  /** When a question was last sent while no other was awaited. */
  #begunAt = -Infinity;
  /** When the lane's box last said that questions are queued. */
  #queuedAt = -Infinity;
  /** The repetitions since the last answer: how many rounds, when and where the last one was, and if it left any out. */
  #probing: { rounds: number; at: number; place: number; isPartial: boolean } | undefined;
  /** The box that the lane is about to move to, and since when. */
  #moving: { readonly place: number; readonly since: number } | undefined;
  #distrustsUntil = -Infinity;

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
      if (index < this.#next) lane.#pass(question);
    }
    return lanes;
  }

  /** An answer has come through a box. Call this before {@linkcode end}. */
  answered({ id }: Q, place: number, now: number): void {
    if (id > this.#lastAnswered) this.#lastAnswered = id;
    this.#hear(place, now);
  }

  /** The agent has said through a box that questions wait for their turn. */
  queued(place: number, now: number): void {
    if (place !== this.#place) return;
    this.#heardAt = this.#queuedAt = now;
    // The box was only slow, so its next answer must not make the lane repeat all other questions.
    this.#probing = undefined;
    this.#window.opensAt = Math.max(this.#window.opensAt, now + windowLimits.stallMs);
  }

  /** The agent has refused a copy of a question. Earlier questions may still be queued, so they are not overtaken. */
  refused(question: Q, place: number, now: number): void {
    question.dueAt = now + backoffMs(this.#links.backoff(), question.sent - 1) +
      (question.json.length < largeValueLength ? 0 : requestDelayMs(question.json.length));
    this.#setAside(question);
    this.#hear(place, now);
    this.#moveIfSettled(now);
  }

  #hear(place: number, now: number): void {
    this.#heardAt = now;
    if (this.#probing === undefined) return;
    const { isPartial } = this.#probing;
    this.#probing = undefined;
    if (place !== this.#place) this.#distrustsUntil = now + distrustMs;
    if (place !== this.#place || isPartial) this.#beginMove(place, now);
  }

  /** The agent has said through a box that it will answer later. */
  defer(question: Q, place: number, now: number): void {
    this.#setAside(question);
    this.#makeRoom(question, now);
    this.answered(question, place, now);
    this.#moveIfSettled(now);
  }

  /** A question has been answered, or has failed. */
  end(question: Q, now: number): void {
    question.isOpen = false;
    if (question.id <= this.#lastSent) this.#underWay--;
    this.#resume(question);
    if (--this.#open === 0) this.#probing = undefined;
    if (this.#questions.length >= 1.25 * this.#open) this.#dropEnded();
    this.#makeRoom(question, now);
    this.#moveIfSettled(now);
  }

  /** The agent runs on the box at this place. */
  followAgent(place: number, now: number): void {
    if (place === this.#place || this.#moving !== undefined || now < this.#distrustsUntil) return;
    // A move would send a large value that is under way a second time.
    const isLarge = ({ isOpen, sent, isDeferred, json }: Q) =>
      isOpen && sent > 0 && !isDeferred && json.length >= largeValueLength;
    if (this.#questions.some(isLarge)) return;
    if (this.#links.linkedFrom(place) === place) this.#beginMove(place, now);
  }

  /** A link has come up, or gone down. */
  linksChanged(now: number): void {
    const place = this.#links.linkedFrom(this.#place ?? 0);
    if (place !== this.#place) this.#moveTo(place, now);
  }

  /** Does what is due, and asks to be woken for the rest. */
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
    const underWay = this.#questions.slice(0, this.#next).filter(({ isOpen }) => isOpen);
    for (const question of underWay) {
      if (!question.isDeferred || question.dueAt > now) continue;
      if (!this.#send(question, place, now)) question.dueAt = now + retryMs;
    }
    const awaited = underWay.filter(({ isDeferred }) => !isDeferred);
    const late = awaited.filter(({ dueAt }) => dueAt <= now);
    const longest = awaited.reduce((most, { json }) => Math.max(most, json.length), 0);
    const bulkMs = Math.max(bulkDelayMs(this.#window.length), requestDelayMs(longest));
    // After an answer or a round of repetitions, the agent gets some time.
    const silentAt =
      Math.max(this.#heardAt, this.#probing?.at ?? -Infinity, this.#queuedAt + busyMs) + retryMs +
      bulkMs;
    // Any question may be queued behind the large values of others.
    const graceMs = this.#probing === undefined && this.#links.isBusy?.(place) ? openLinkMs : 0;
    const probesAt = Math.max(silentAt, this.#begunAt) + graceMs;
    if (now >= probesAt && late.length > 0) this.#probe(awaited, place, now);
    else {
      for (const question of late) {
        const isOvertaken = this.#probing === undefined && question.id < this.#lastAnswered;
        if (!isOvertaken || !this.#send(question, place, now)) question.dueAt = probesAt;
      }
    }
    wake(underWay.reduce((at, { dueAt }) => Math.min(at, dueAt), Infinity));
  }

  // The next question leaves in `runDue`, so that none is sent whose time is over as well.
  #makeRoom({ id }: Q, now: number): void {
    if (leaveWindow(this.#window, id) && this.#next < this.#questions.length) this.#links.wake(now);
  }

  #probe(underWay: readonly Q[], own: number, now: number): void {
    const { rounds = 0, place: before = own } = this.#probing ?? {};
    const place = this.#links.linkedFrom(before + 1) ?? own;
    const count = probesMin * 2 ** rounds;
    this.#probing = { rounds: rounds + 1, at: now, place, isPartial: underWay.length > count };
    for (const [index, question] of underWay.entries()) {
      if (index < count && this.#send(question, place, now)) continue;
      question.dueAt = Math.max(question.dueAt, now + backoffMs(this.#links.backoff(), rounds + 1));
    }
  }

  #send(question: Q, place: number, now: number): boolean {
    if (!this.#links.send(place, question)) return false;
    question.dueAt = now + backoffMs(this.#links.backoff(), question.sent++) +
      requestDelayMs(question.json.length);
    // Later questions wait behind a large value, so its time counts from now for them too.
    if (question.json.length >= largeValueLength) this.#heardAt = now;
    this.#resume(question);
    return true;
  }

  /** Defers a question, if it is under way. */
  #setAside(question: Q): void {
    if (question.id > this.#lastSent || question.isDeferred) return;
    question.isDeferred = true;
    this.#deferred++;
  }

  /** The question is no longer deferred. */
  #resume(question: Q): void {
    if (!question.isDeferred) return;
    question.isDeferred = false;
    this.#deferred--;
  }

  #moveIfSettled(now: number): void {
    if (this.#moving === undefined || this.#underWay > this.#deferred) return;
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
        return wake(now + (next.json.length < largeValueLength ? fullMs.small : fullMs.large));
      }
      if (isWanted) wake(next.dueAt);
      if (this.#underWay === this.#deferred) this.#begunAt = now;
      this.#pass(next);
    }
  }

  #pass({ id, isOpen, isDeferred }: Q): void {
    this.#next++;
    this.#lastSent = id;
    if (isOpen) this.#underWay++;
    if (isDeferred) this.#deferred++;
  }

  #beginMove(place: number, now: number): void {
    if (this.#underWay === this.#deferred) return this.#moveTo(place, now);
    this.#moving = { place, since: now };
    this.#links.wake(now + Math.min(this.#links.backoff().retryMs, settleMsMax));
  }

  /** Sends all open questions through another box, or the next one that has a link. */
  #moveTo(place: number | undefined, now: number): void {
    this.#place = place === undefined ? undefined : this.#links.linkedFrom(place);
    this.#moving = this.#probing = undefined;
    this.#queuedAt = -Infinity;
    for (const question of this.#questions) this.#resume(question);
    this.#next = this.#underWay = this.#lastSent = 0;
    this.#window = newWindow();
    this.#sendNew(now);
  }

  #dropEnded(): void {
    // In place: an array that is given up would keep its questions alive until a full garbage collection.
    let kept = 0;
    for (const question of this.#questions) if (question.isOpen) this.#questions[kept++] = question;
    this.#questions.length = kept;
    this.#next = this.#underWay;
  }
}
