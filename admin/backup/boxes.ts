// A backup's links to all boxes of a grid, which follow its changes, and the cut across them.

import { assert } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { pause } from "../../transport/pause.ts";
import type { Transport } from "../../transport/transport.ts";
import {
  type CallResultOf,
  type Description,
  holdMsMax,
  type InputOf,
} from "../../box/operator/backup/protocol.ts";
import { BackupLink, Unavailable } from "./box_link.ts";
import { type BoxDescriptions, leadingIn } from "./survey.ts";

/** How long the boxes get to stop writing at first. The time doubles whenever it was too short. */
const holdMsMin = 500;

/**
 * After a hold, the boxes write for this multiple of its length. Otherwise one slow box would keep all others stopped.
 */
const restFactor = 3;

/** How to reach the boxes of a grid. */
export interface BackupAccess {
  readonly transport: Transport;
  readonly addresses: ReadonlyMap<BoxId, string>;
  /** The address of a box that the grid file lacks. `told` is where the other boxes reach it. */
  addressOfNew(box: BoxId, told: string): string;
}

export interface CutOptions {
  /** Whether a cut of these boxes alone would do. `graceMs` is how long it waits for the others all the same. */
  suffices(answers: BoxDescriptions): boolean;
  readonly graceMs: number;
}

export class BackupLinks implements AsyncDisposable {
  readonly #reach: BackupAccess;
  readonly #links = new Map<BoxId, BackupLink>();
  /** The boxes that have not answered an earlier hold yet. */
  readonly #late = new Set<BoxId>();
  #holdMs = holdMsMin;
  #restUntil = 0;
  #isClosed = false;

  constructor(reach: BackupAccess) {
    this.#reach = reach;
    for (const [box, address] of reach.addresses) this.#dial(box, address);
  }

  linkTo(box: string): BackupLink {
    const link = this.#links.get(box as BoxId);
    assert(link !== undefined, "a box that has answered has a link");
    return link;
  }

  async describe(): Promise<BoxDescriptions> {
    const answers = new Map<BoxId, Description | Unavailable>();
    await Promise.all(
      this.#links.values().map(async (link) => {
        await link.dialled;
        answers.set(link.box, await link.call("describe", {}).catch(onlyUnavailable));
      }),
    );
    const leading = leadingIn(answers);
    if (leading === undefined || this.#isClosed) return answers;
    for (const [box, link] of this.#links) {
      if (this.#reach.addresses.has(box) || leading.boxes.some((each) => each.box === box)) {
        continue;
      }
      this.#links.delete(box);
      await link[Symbol.asyncDispose]();
    }
    const added = leading.boxes.filter(({ box }) => !this.#links.has(box as BoxId));
    for (const { box, address } of added) {
      this.#dial(box as BoxId, this.#reach.addressOfNew(box as BoxId, address));
    }
    return added.length === 0 ? answers : await this.describe();
  }

  /** Waits until the next cut may begin. */
  async rest(signal?: AbortSignal): Promise<void> {
    const ms = this.#restUntil - performance.now();
    if (ms > 0) await pause(ms, signal);
  }

  /** Stops the writes of some boxes for a moment. The answers are from the boxes that were all stopped at `time`. */
  async cut(
    boxes: Iterable<BoxId>,
    { suffices, graceMs }: CutOptions,
  ): Promise<{ readonly time: number; readonly answers: BoxDescriptions<CallResultOf<"hold">> }> {
    const links = [...boxes].filter((box) => !this.#late.has(box)).map((box) => this.linkTo(box));
    const held = new Map<BoxId, CallResultOf<"hold"> | Unavailable>();
    const enough = Promise.withResolvers<void>();
    const over = new AbortController();
    const beganAt = performance.now();
    const sentAt = Date.now();
    const isAlone = links.length === 1;
    const all = Promise.all(links.map(async (link) => {
      this.#late.add(link.box);
      const answer = link.call("hold", { ms: 2 * this.#holdMs, isAlone }).finally(() =>
        this.#late.delete(link.box)
      );
      held.set(link.box, await answer.catch(onlyUnavailable));
      if (suffices(held)) enough.resolve();
    }));
    const grace = enough.promise.then(() => pause(graceMs, over.signal));
    await Promise.race([all, grace, pause(this.#holdMs, over.signal)]).finally(() => over.abort());
    const answers = new Map(held);
    let time = Date.now();
    // This process may have been suspended, and the boxes have not waited for it.
    const heldMs = Math.min(performance.now() - beganAt, this.#holdMs);
    this.#restUntil = performance.now() + restFactor * heldMs;
    await Promise.all(links.map(async (link) => {
      const answer = answers.get(link.box);
      const isHeld = answer !== undefined && !(answer instanceof Unavailable);
      if (isHeld && answer.heldAt !== undefined) {
        // If the box's clock is off, an early time is the safe one: the point has all writes before it.
        time = sentAt <= answer.heldAt && answer.heldAt <= time
          ? Math.floor(answer.heldAt)
          : sentAt;
        return;
      }
      const released = link.call("release", {}).catch(onlyUnavailable);
      if (!isHeld) return;
      const outcome = await released;
      if (outcome instanceof Unavailable) answers.set(link.box, outcome);
    }));
    this.#holdMs = suffices(answers)
      ? Math.max(holdMsMin, Math.round(0.9 * this.#holdMs))
      : Math.min(holdMsMax / 2, 2 * this.#holdMs);
    return { time, answers };
  }

  /** Acknowledges a point to each box that can be reached. */
  async acknowledge(input: InputOf<"acknowledge">): Promise<void> {
    await Promise.all(
      this.#links.values().map((link) => link.call("acknowledge", input).catch(onlyUnavailable)),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#links.values().map((link) => link[Symbol.asyncDispose]()));
  }

  #dial(box: BoxId, address: string): void {
    const { transport, addresses } = this.#reach;
    this.#links.set(box, new BackupLink(transport, box, address, [address, ...addresses.values()]));
  }
}

export function onlyUnavailable(error: unknown): Unavailable {
  if (error instanceof Unavailable) return error;
  throw error;
}
