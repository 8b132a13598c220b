// A continuous backup: it adds points to its latest chain until it is stopped. While it makes the full copy for the next
// chain, the points of the present one go on.

import { messageOf } from "../../../core/error.ts";
import type { GridId } from "../../../core/grid/grid_id.ts";
import { pause } from "../../../transport/pause.ts";
import { hasCode } from "../error.ts";
import { megabytes, type OnProgress, sometimes } from "../progress.ts";
import { allEnded } from "./box_link.ts";
import { onlyUnavailable, type Reach } from "./boxes.ts";
import { claimFolder, dropChains, recoverChains } from "./chain_folder.ts";
import { ChainTarget, type OnReread } from "./chain_target.ts";
import { Copier } from "./copier.ts";
import { describeLosses } from "./losses.ts";
import { type Chain, newChain, readPiece } from "./pieces.ts";
import { pointsOf } from "./points.ts";

/** How often the transactions of the stores are read between two points. The boxes keep only the latest. */
const catchUpMs = 1000;

/** The pause after trouble with the boxes, and with the backup's own folder. */
const retryMs = { boxes: 200, folder: 10_000 };

/** How long trouble lasts before it is reported, and again. */
const reportMs = { first: 2000, again: 60_000 };

/** A slow box must not stop the others' writes for long at each point. */
const graceMs = 30;

export interface ContinuousOptions {
  readonly everyMs: number;
  readonly keepMs: number;
  readonly signal: AbortSignal;
  readonly onProgress?: OnProgress | undefined;
  readonly onPoint?: ((time: Date) => void) | undefined;
}

/** Resolves once the signal has stopped it. */
export async function backUpContinuously(
  reach: Reach,
  folder: string,
  options: ContinuousOptions,
): Promise<void> {
  const { signal, onProgress } = options;
  for (let hasWorked = false; !signal.aborted; await pause(retryMs.folder, signal)) {
    const run = new Run(reach, folder, options);
    try {
      using _lock = await claimFolder(folder);
      await run.begin();
    } catch (error) {
      if (signal.aborted) return;
      hasWorked ||= run.hasPoint;
      if (!hasWorked || hasCode(error, "folder.exists")) throw error;
      onProgress?.(`${messageOf(error)}. Trying again`);
    }
  }
}

/** The work from one reading of the folder until a stop, or an error of the folder. */
class Run {
  hasPoint = false;
  readonly #reach: Reach;
  readonly #folder: string;
  readonly #options: ContinuousOptions;
  readonly #failed = new AbortController();
  readonly #signal: AbortSignal;
  /** Those that have a point, the oldest first. */
  #chains: Chain[] = [];
  #grid: GridId | undefined;
  #lastTime = 0;
  /** What the last point lacks. */
  #losses: string | undefined;
  /** One for each chain that is being written. */
  readonly #tasks = new Set<Promise<void>>();

  constructor(reach: Reach, folder: string, options: ContinuousOptions) {
    this.#reach = reach;
    this.#folder = folder;
    this.#options = options;
    this.#signal = AbortSignal.any([options.signal, this.#failed.signal]);
  }

  async begin(): Promise<void> {
    this.#chains = await recoverChains(this.#folder);
    this.#spawn(await this.#resume() ?? this.#newTarget());
    while (this.#tasks.size > 0) await allEnded(this.#tasks);
    this.#failed.signal.throwIfAborted();
  }

  /** Undefined if there is no chain that can go on. */
  async #resume(): Promise<ChainTarget | undefined> {
    const last = pointsOf(this.#chains.slice(-1)).at(-1);
    if (last === undefined) return undefined;
    this.#lastTime = last.time;
    try {
      this.#grid = (await readPiece(last.chain, last.number)).point?.grid;
      return await ChainTarget.resume(last.chain, this.#onReread());
    } catch (error) {
      if (!hasCode(error, "backup.damaged")) throw error;
      this.#options.onProgress?.(`${messageOf(error)}. Beginning a new full copy`);
    }
  }

  #newTarget(): ChainTarget {
    return new ChainTarget(
      newChain(this.#folder, Math.max(Date.now(), this.#lastTime + 1)),
      this.#onReread(),
    );
  }

  #onReread(): OnReread {
    const tell = sometimes(this.#options.onProgress);
    return (number, last) => {
      this.#signal.throwIfAborted();
      tell(() => `read ${number} of ${last} pieces`);
    };
  }

  #spawn(target: ChainTarget): void {
    const task = this.#extend(target).catch((error) => this.#failed.abort(error)).finally(() => {
      target[Symbol.dispose]();
      this.#tasks.delete(task);
    });
    this.#tasks.add(task);
  }

  /** Adds points to a chain until the next one has its first. */
  async #extend(target: ChainTarget): Promise<void> {
    const { everyMs, keepMs, onProgress } = this.#options;
    const report = new Report(onProgress);
    await using copier = new Copier(this.#reach, target, {
      reader: target.chain.name,
      after: target.last,
      grid: this.#grid,
      graceMs,
      signal: this.#signal,
      onCopied: (bytes) => report.copied(bytes),
      onDamage: onProgress,
    });
    let [dueAt, hasSuccessor] = [performance.now(), false];
    while (!hasSuccessor || this.#chains.at(-1) === target.chain) {
      try {
        if (dueAt - performance.now() > catchUpMs) {
          await pause(catchUpMs, this.#signal);
          await copier.catchUp();
          continue;
        }
        await pause(Math.max(0, dueAt - performance.now()), this.#signal);
        report.point(await this.#addPoint(copier, target), target.chain);
        dueAt = Math.max(dueAt + everyMs, performance.now() + everyMs / 2);
      } catch (error) {
        const trouble = onlyUnavailable(error);
        // A wrong certificate or an old release will not pass by itself.
        if (!this.hasPoint && (trouble.kind === "refused" || trouble.kind === "outdated")) {
          throw trouble;
        }
        report.trouble(trouble.message);
        await pause(retryMs.boxes, this.#signal);
        continue;
      }
      if (hasSuccessor) continue;
      await dropChains(this.#chains, Date.now() - keepMs);
      hasSuccessor = target.isOutgrown(Date.now() - keepMs);
      if (hasSuccessor) this.#spawn(this.#newTarget());
    }
    await copier.unsubscribe();
  }

  async #addPoint(copier: Copier, target: ChainTarget): Promise<Date> {
    const point = await copier.copyPoint();
    const isFirst = target.last === undefined;
    await target.commit(point);
    if (isFirst) this.#chains.push(target.chain);
    this.hasPoint = true;
    this.#grid = point.grid;
    this.#lastTime = Math.max(this.#lastTime, point.time);
    await copier.acknowledge(point, this.#options.everyMs);
    const time = new Date(point.time);
    const losses = describeLosses(point);
    if (losses !== this.#losses) {
      const state = losses === undefined ? "complete again" : `incomplete: ${losses}`;
      this.#options.onProgress?.(`the points from ${time.toISOString()} on are ${state}`);
    }
    this.#losses = losses;
    this.#options.onPoint?.(time);
    return time;
  }
}

/** Tells of long copies, of lasting trouble and of the first point after either. It is silent while all is well. */
class Report {
  readonly #onProgress: OnProgress | undefined;
  /** These are about the time since the last point. */
  #copy: { bytes: number; readonly tell: ReturnType<typeof sometimes> } | undefined;
  #troubleDueAt: number | undefined;
  #hasSpoken = true;

  constructor(onProgress: OnProgress | undefined) {
    this.#onProgress = onProgress;
  }

  copied(bytes: number): void {
    const copy = this.#copy ??= { bytes: 0, tell: sometimes((text) => this.#say(text)) };
    copy.bytes += bytes;
    copy.tell(() => `copied ${megabytes(copy.bytes)}`);
  }

  trouble(message: string): void {
    if (performance.now() < (this.#troubleDueAt ??= performance.now() + reportMs.first)) return;
    this.#troubleDueAt = performance.now() + reportMs.again;
    this.#say(`${message}. Trying again`);
  }

  point(time: Date, { name }: Chain): void {
    if (this.#hasSpoken) {
      this.#say(`saved the point of ${time.toISOString()} in ${name}; more will follow`);
    }
    [this.#copy, this.#troubleDueAt, this.#hasSpoken] = [undefined, undefined, false];
  }

  #say(text: string): void {
    this.#hasSpoken = true;
    this.#onProgress?.(text);
  }
}
