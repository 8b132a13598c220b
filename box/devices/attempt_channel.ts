// `context.emit` and `context.state` of one attempt. It has at most one call on its way to the host, and pauses after
// each. So a slow disk or a lost quorum holds the attempt back, and a fast attempt does not hold up its box.

import {
  type ActivityCall,
  type ActivityReply,
  type ActivityStart,
  stateIn,
} from "../../core/contract/activity.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { type Emitter, markEmitted, readEmitted } from "../../core/activities/emitted.ts";
import { missed } from "../../core/messages/events.ts";
import { Queue } from "../../core/host/queue.ts";
import { pause } from "../../transport/pause.ts";

export const emitLimits = {
  /** The most characters that an attempt may queue. Beyond that, the oldest events are dropped. */
  waitingLength: 1 << 21,
  /** The most characters in a call with several events. While more are queued, the promise of `emit` stays pending. */
  callLength: 1 << 16,
  /** The events per call: a box's busy channels share `most`, and each gets at least `least`. */
  callEvents: { most: 128, least: 8 },
  /** The rate limit of an attempt, which leaves room on the links for other mail. */
  lengthPerMs: 1 << 13,
} as const;

export interface AttemptChannelOptions {
  readonly start: ActivityStart;
  readonly begunAt: number;
  /** Shared by the channels of a box: how many calls they have made, and how many of them are busy. */
  readonly counts: { calls: number; busy: number };
  readonly agent: () => Emitter | undefined;
  readonly call: (call: Omit<ActivityCall, "run">) => void;
}

type Reply = Pick<ActivityReply, "state" | "error">;

export class AttemptChannel {
  readonly #options: AttemptChannelOptions;
  readonly #waiting = new Queue<ReturnType<typeof readEmitted>>();
  #waitingLength = 0;
  /** The index of the first queued event. */
  #index = 0;
  #hasDropped = false;
  /** The promise that `emit` returns while the queue is too long. */
  #room: PromiseWithResolvers<void> | undefined;
  /** Set if the next call is to ask for the state. */
  #reading: PromiseWithResolvers<Reply> | undefined;
  #awaited: { readonly number: number; resolve(reply: Reply): void } | undefined;
  #sending: Promise<void> | undefined;
  #rest: Promise<void> | undefined;
  /** Why the channel is closed; undefined while it is open. */
  #end: string | undefined;
  /** Ends the pause between two calls, so that an aborted attempt leaves no timer behind. */
  readonly #aborted = new AbortController();

  constructor(options: AttemptChannelOptions) {
    this.#options = options;
  }

  emit(given: unknown): Promise<void> {
    if (this.#end !== undefined) return this.#idle();
    const read = readEmitted(this.#options.agent(), this.#options.start.key, given);
    this.#waiting.push(read);
    this.#waitingLength += read.length;
    while (this.#waitingLength > emitLimits.waitingLength) {
      this.#shift();
      this.#hasDropped = true;
    }
    this.#sending ??= this.#send();
    return this.#isFull ? (this.#room ??= Promise.withResolvers()).promise : Promise.resolve();
  }

  async state(): Promise<unknown> {
    const error = this.#end;
    if (error !== undefined) return await this.#idle().then(() => stateIn({ error }));
    const { promise } = this.#reading ??= Promise.withResolvers();
    this.#sending ??= this.#send();
    return stateIn(await promise);
  }

  takeReply(reply: ActivityReply): void {
    if (this.#awaited?.number === reply.number) this.#awaited.resolve(reply);
  }

  /** Closes the channel after the code has ended. Resolves once its events have been sent. */
  async finish(): Promise<void> {
    this.#end ??= "the attempt has ended";
    await this.#sending;
  }

  /** Drops all queued events, and fails the pending calls. */
  abort(error: string): void {
    this.#end = error;
    this.#aborted.abort();
    this.#waiting.truncate(0);
    this.#waitingLength = 0;
    for (const each of [this.#awaited, this.#reading]) each?.resolve({ error });
    this.#reading = undefined;
    this.#room?.resolve();
  }

  /** Yields to the event loop, so that a loop that ignores its signal still lets the box run. */
  #idle(): Promise<void> {
    return this.#rest ??= pause(0).then(() => this.#rest = undefined);
  }

  get #isFull(): boolean {
    return this.#waitingLength > emitLimits.callLength ||
      this.#waiting.size > emitLimits.callEvents.most;
  }

  #shift(): void {
    this.#waitingLength -= this.#waiting.shift()?.length ?? 0;
    this.#index++;
  }

  async #send(): Promise<void> {
    const { counts, call, start: { id } } = this.#options;
    counts.busy++;
    while (this.#waiting.size > 0 || this.#reading !== undefined) {
      const reading = this.#reading;
      const number = ++counts.calls;
      const { events, length } = this.#takeEvents();
      this.#reading = undefined;
      const reply = await new Promise<Reply>((resolve) => {
        this.#awaited = { number, resolve };
        call({ type: "call", id, number, events, wantsState: reading !== undefined });
      });
      this.#awaited = undefined;
      reading?.resolve(reply);
      if (this.#end !== undefined && this.#waiting.size === 0) continue;
      await pause(Math.floor(length / emitLimits.lengthPerMs), this.#aborted.signal);
    }
    counts.busy--;
    this.#sending = undefined;
  }

  #takeEvents(): { events: AnyMessage[]; length: number } {
    const { start, begunAt, counts } = this.#options;
    const { callEvents: { most, least }, callLength } = emitLimits;
    const events: AnyMessage[] = this.#hasDropped ? [missed] : [];
    this.#hasDropped = false;
    let length = 0;
    while (events.length < Math.max(least, most / counts.busy)) {
      const next = this.#waiting.first;
      if (next === undefined || (length > 0 && length + next.length > callLength)) break;
      events.push(markEmitted(next.event, start, { begunAt, index: this.#index }));
      length += next.length;
      this.#shift();
    }
    if (!this.#isFull) {
      this.#room?.resolve();
      this.#room = undefined;
    }
    return { events, length };
  }
}
