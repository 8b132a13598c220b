// A continuous backup: it adds points to its latest chain until it is stopped. While it makes the full copy for the next
// chain, the points of the present one go on.

import { messageOf } from "../../core/error.ts";
import { pause } from "../../transport/pause.ts";
import { hasCode } from "../error.ts";
import { megabytes, type OnProgress, sometimes, type Tell } from "../progress.ts";
import { allEnded, Unavailable } from "./box_link.ts";
import { type BackupAccess, onlyUnavailable } from "./boxes.ts";
import { claimFolder, recoverChains, requireClaimed } from "./chain_folder.ts";
import { ChainTarget, type OnReread } from "./chain_target.ts";
import { Copier } from "./copier.ts";
import { describeLosses } from "./losses.ts";
import { type Chain, newChain, startOf } from "./pieces.ts";
import { lastPointOf, readLastPoint } from "./points.ts";
import { Retention, type RetentionOptions } from "./retention.ts";
import type { Point } from "./target.ts";

/** How often the transactions of the stores are read between two points. The boxes keep only the latest. */
const catchUpMs = 1000;

/** The pause after trouble with the boxes, and with the backup's own folder. */
const retryMs = { boxes: 200, folder: 10_000 };

/** How long trouble lasts before its first report, and between later ones. */
const reportMs = { first: 2000, again: 60_000 };

/** How long a cut waits for boxes that it does not need. A slow box must not stop the others' writes for long. */
const graceMs = 30;

export interface ContinuousOptions extends RetentionOptions {
  readonly everyMs: number;
  readonly signal: AbortSignal;
  readonly onPoint?: ((time: Date) => void) | undefined;
}

/** Runs a continuous backup. Resolves once the signal has stopped it. */
export async function backUpContinuously(
  reach: BackupAccess,
  folder: string,
  options: ContinuousOptions,
): Promise<void> {
  const { signal, onProgress } = options;
  const retention = new Retention(options);
  for (let hasWorked = false; !signal.aborted; await pause(retryMs.folder, signal)) {
    const run = new Run(reach, folder, retention, options);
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
  readonly #reach: BackupAccess;
  readonly #folder: string;
  readonly #options: ContinuousOptions;
  readonly #retention: Retention;
  readonly #failed = new AbortController();
  readonly #signal: AbortSignal;
  /** The chains that have a point, the oldest first. */
  #chains: Chain[] = [];
  #lastPoint: Point | undefined;
  /** The name of a new chain must have a later time than this. */
  #lastTime = 0;
  #isDropping = false;
  /** A description of the data that the last point lacks. */
  #losses: string | undefined;
  /** The running tasks: one for each chain that is being written, and one while chains are dropped. */
  readonly #tasks = new Set<Promise<void>>();

  constructor(
    reach: BackupAccess,
    folder: string,
    retention: Retention,
    options: ContinuousOptions,
  ) {
    this.#reach = reach;
    this.#folder = folder;
    this.#retention = retention;
    this.#options = options;
    this.#signal = AbortSignal.any([options.signal, this.#failed.signal]);
  }

  async begin(): Promise<void> {
    this.#chains = await recoverChains(this.#folder, this.#options.onProgress);
    this.#lastPoint = await readLastPoint(this.#chains);
    this.#spawn(this.#extend(await this.#resume() ?? this.#newTarget()));
    while (this.#tasks.size > 0) await allEnded(this.#tasks);
    const { reason } = this.#failed.signal;
    const { signal } = this.#options;
    const mayBeOtherGrid = reason instanceof Unavailable || hasCode(reason, "folder.exists");
    // A full disk takes no point, and its chains must expire all the same.
    if (!signal.aborted && !mayBeOtherGrid) await this.#retention.drop(this.#chains, signal);
    this.#failed.signal.throwIfAborted();
  }

  /** Resumes the folder's chain of backups; undefined if no chain can be continued. */
  async #resume(): Promise<ChainTarget | undefined> {
    const last = lastPointOf(this.#chains.slice(-1));
    if (last === undefined) return undefined;
    this.#lastTime = Math.max(last.time, startOf(last.chain));
    try {
      return await ChainTarget.resume(last.chain, this.#onReread());
    } catch (error) {
      if (!hasCode(error, "backup.damaged")) throw error;
      this.#options.onProgress?.(`${messageOf(error)}. Beginning a new full copy`);
    }
  }

  #newTarget(): ChainTarget {
    this.#lastTime = Math.max(Date.now(), this.#lastTime + 1);
    return new ChainTarget(newChain(this.#folder, this.#lastTime), this.#onReread());
  }

  #onReread(): OnReread {
    const tell = sometimes(this.#options.onProgress);
    return (number, last) => {
      this.#signal.throwIfAborted();
      tell(() => `read ${number} of ${last} pieces`);
    };
  }

  #spawn(work: Promise<void>): void {
    const task = work.catch((error) => this.#failed.abort(error)).finally(() =>
      this.#tasks.delete(task)
    );
    this.#tasks.add(task);
  }

  /** Drops expired chains in the background, since that may read a whole chain. */
  #dropExpired(): void {
    if (this.#isDropping) return;
    this.#isDropping = true;
    this.#spawn(
      this.#retention.drop(this.#chains, this.#signal).finally(() => this.#isDropping = false),
    );
  }

  /** Adds points to a chain until the next one has its first. */
  async #extend(target: ChainTarget): Promise<void> {
    using _target = target;
    const { everyMs, onProgress } = this.#options;
    const report = new Report(onProgress);
    await using copier = new Copier(this.#reach, target, {
      reader: target.chain.name,
      after: target.last,
      lastPoint: () => this.#lastPoint,
      graceMs,
      signal: this.#signal,
      onCopied: (bytes) => report.copied(bytes),
      onDamage: onProgress,
    });
    let dueAt = performance.now();
    let hasSuccessor = false;
    while (!hasSuccessor || this.#chains.at(-1) === target.chain) {
      const isFullCopy = target.last === undefined;
      try {
        if (dueAt - performance.now() > catchUpMs) {
          await pause(catchUpMs, this.#signal);
          await copier.catchUp();
          report.caughtUp();
          continue;
        }
        await pause(Math.max(0, dueAt - performance.now()), this.#signal);
        report.point(await this.#addPoint(copier, target), target.chain);
        dueAt = Math.max(dueAt + everyMs, performance.now() + everyMs / 2);
      } catch (error) {
        const trouble = onlyUnavailable(error);
        // A refusal, as for a wrong certificate, will not pass by itself.
        if (!this.hasPoint && trouble.kind === "refused") throw trouble;
        report.trouble(trouble.message);
        await pause(retryMs.boxes, this.#signal);
        continue;
      }
      if (hasSuccessor) continue;
      this.#dropExpired();
      // Otherwise full copies would follow each other without a pause, if each takes longer than points are kept.
      if (isFullCopy) continue;
      hasSuccessor = target.isOutgrown(this.#retention.oldest()) ||
        this.#retention.isDamaged(target.chain);
      if (hasSuccessor) this.#spawn(this.#extend(this.#newTarget()));
    }
    await copier.unsubscribe();
  }

  async #addPoint(copier: Copier, target: ChainTarget): Promise<Date> {
    const point = await copier.copyPoint();
    const isFirst = target.last === undefined;
    await target.commit(point);
    if (isFirst) this.#chains.push(target.chain);
    this.hasPoint = true;
    this.#lastPoint = point;
    this.#lastTime = Math.max(this.#lastTime, point.time);
    // The boxes must not report a point that cannot be restored.
    requireClaimed(this.#folder);
    target.requirePieces();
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

/** Reports long copies, lasting trouble and the first point after either. It is silent while all is well. */
class Report {
  readonly #onProgress: OnProgress | undefined;
  /** Each point resets these three fields. */
  #copy: { bytes: number; readonly tell: Tell } | undefined;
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

  caughtUp(): void {
    this.#troubleDueAt = undefined;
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
