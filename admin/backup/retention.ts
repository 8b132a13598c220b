// Deletes the chains that a continuous backup no longer has to keep.

import { messageOf } from "../../core/error.ts";
import { type Clock, systemClock } from "../../transport/clock.ts";
import { hasCode } from "../error.ts";
import type { OnProgress } from "../progress.ts";
import { removeChain } from "./chain_folder.ts";
import { type Chain, numbersUpTo, pieceReader, readPiece } from "./pieces.ts";
import { lastPointOf } from "./points.ts";

/** The smallest change of the time of day that counts as a jump. */
const jumpMsMin = 1000;

export interface RetentionOptions {
  readonly keepMs: number;
  readonly onProgress?: OnProgress | undefined;
}

export class Retention {
  readonly #options: RetentionOptions;
  readonly #clock: Pick<Clock, "now" | "wallNow">;
  /** The time of day minus monotonic time: now, and before each recent jump. */
  #offsetMs: number;
  #jumps: { readonly at: number; readonly offsetMs: number }[] = [];
  readonly #damaged = new WeakSet<Chain>();

  constructor(options: RetentionOptions, clock: Pick<Clock, "now" | "wallNow"> = systemClock) {
    this.#options = options;
    this.#clock = clock;
    this.#offsetMs = clock.wallNow() - clock.now();
  }

  /** The earliest time of day that must stay restorable. A clock that jumps ahead makes no point expire sooner. */
  oldest(): number {
    const now = this.#clock.now();
    const offsetMs = this.#clock.wallNow() - now;
    const since = now - this.#options.keepMs;
    if (offsetMs >= this.#offsetMs + jumpMsMin) {
      this.#jumps.push({ at: now, offsetMs: this.#offsetMs });
    }
    this.#offsetMs = offsetMs;
    this.#jumps = this.#jumps.filter(({ at }) => at > since);
    return since + this.#jumps.reduce((least, jump) => Math.min(least, jump.offsetMs), offsetMs);
  }

  /** Whether `drop` has found that a piece of this chain is missing or damaged. */
  isDamaged(chain: Chain): boolean {
    return this.#damaged.has(chain);
  }

  /** Removes the expired chains from the disk and from `chains`, once it has read the whole chain that replaces them. */
  async drop(chains: Chain[], signal?: AbortSignal): Promise<void> {
    const oldest = this.oldest();
    const index = chains.findLastIndex((chain) =>
      firstTimeOf(chain) <= oldest && !this.isDamaged(chain)
    );
    const kept = chains[index];
    if (kept === undefined || index === 0) return;
    // The last complete point has the rows that all later ones have lost.
    const lastComplete = chains.findLast(hasCompletePoint);
    const expired = chains.slice(0, index).filter((chain) =>
      chain !== lastComplete && !this.#isRecent(chain, oldest)
    );
    if (expired.length === 0) return;
    try {
      await verify(kept, signal);
    } catch (error) {
      if (!hasCode(error, "backup.damaged")) throw error;
      this.#damaged.add(kept);
      return this.#options.onProgress?.(`${messageOf(error)}. Keeping the earlier chains`);
    }
    for (const chain of expired) {
      chains.splice(chains.indexOf(chain), 1);
      await removeChain(chain, this.#options.onProgress);
    }
  }

  /**
   * Whether a chain has a point after `oldest`, though a chain that began while the clock was behind seems to replace
   * it. Points in the future do not count.
   */
  #isRecent({ pieces }: Chain, oldest: number): boolean {
    const now = this.#clock.wallNow();
    return pieces.values().some(({ time }) => time !== undefined && oldest < time && time <= now);
  }
}

const hasCompletePoint = ({ pieces }: Chain): boolean =>
  pieces.values().some(({ time, isIncomplete }) => time !== undefined && !isIncomplete);

const firstTimeOf = ({ pieces }: Chain): number =>
  pieces.values().find(({ time }) => time !== undefined)?.time ?? Infinity;

/**
 * Reads and checks all pieces of a chain's last point.
 * @throws {OvidError} `backup.damaged`
 */
async function verify(chain: Chain, signal: AbortSignal | undefined): Promise<void> {
  const last = lastPointOf([chain])?.number ?? 1;
  const { point } = await readPiece(chain, last);
  const read = pieceReader(chain);
  for (const number of numbersUpTo(last, point?.skipped ?? [])) {
    signal?.throwIfAborted();
    await read(number);
  }
}
