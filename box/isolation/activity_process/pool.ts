// The activity processes of a box. There is one while the box leads an agent with activities, and more only in trouble:
//
//   - While a process is blocked, the attempts that have not begun go to another.
//   - If a process ends, its attempts are reported as interrupted. Only their hosts start them again, so that holds,
//     rates and queues apply. If no attempt is known to be guilty, each half of them then runs in a process of its own.
//     An attempt that ends such a process alone is guilty.
//   - A module that has failed to load is tried again in a new process.
//   - Only a guilty attempt fails, and its retries run alone.

import { messageOf, OvidError } from "../../../core/error.ts";
import { type ClockTimer, systemClock } from "../../../transport/clock.ts";
import { timeoutOf } from "../../../core/activities/attempt_outcome.ts";
import type { AttemptRequest, RunningAttempt } from "../../devices/attempt.ts";
import { RecentMap } from "../../recent_map.ts";
import {
  ActivityChild,
  type AttemptJob,
  type ChildEnd,
  type ChildOptions,
  type Quarantine,
} from "./child.ts";
import { activityBytesMax } from "./memory.ts";
import type { ActivityProgram } from "./protocol.ts";

/** The most processes of each kind. The limits are separate, so that guilty attempts cannot crowd out the others. */
const processesMax = { shared: 4, suspect: 8, guilty: 2 } as const;

/** How long an idle shared process is kept: an extra one, and any on a box that leads no agent with activities. */
const idleSecondsMax = { further: 10, unneeded: 3 } as const;

/** How long a module may take to load before the status asks for an operator. */
const loadingSecondsMax = 20;

/** The longest wait before a program that has failed to load is tried again. */
const retrySecondsMax = 16;

/** The minimum number of guilty and interrupted activities to remember. */
const rememberedMax = 10_000;

/** A job that has waited this long for a process goes back to its host, which may have been told to hold it. */
const waitedSecondsMax = 3;

/** What the next attempt of an activity inherits from one that was interrupted or guilty. */
type Past = Pick<AttemptJob, "quarantine" | "wasInterrupted" | "wasReturned">;

const noPast: Past = { quarantine: undefined, wasInterrupted: false, wasReturned: false };

export type PoolOptions = Pick<ChildOptions, "command" | "listens" | "log">;

export class Pool {
  /** Whether the box leads an agent with activities. A box that is still starting may. */
  isNeeded: () => boolean = () => true;
  readonly #options: PoolOptions;
  /** The processes, oldest first. */
  #children: ActivityChild[] = [];
  /** Processes that were told to exit. */
  readonly #closing = new Map<ActivityChild, Promise<void>>();
  /** The jobs that have no process yet. Their timeouts have not begun. */
  #waiting = new Set<AttemptJob>();
  /** The guilty activities by id, and the interrupted ones by id and attempt number. */
  readonly #guilty = new RecentMap<string, true>(rememberedMax);
  readonly #interrupted = new RecentMap<string, Past>(rememberedMax);
  /** The programs that have failed to load, with the last wait and what is left of it. */
  readonly #failing = new Map<
    ActivityProgram,
    { readonly why: string; readonly seconds: number; secondsLeft: number }
  >();
  /** The id of the program that was loaded last, for each activities file. */
  readonly #latest = new Map<string, number>();
  #timer: ClockTimer | undefined;
  #isClosed = false;

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  /** Why attempts cannot run, for the status of the box. */
  get objections(): string[] {
    const programs = new Set(this.#waiting.values().map(({ program }) => program));
    return [...programs].flatMap((program) => {
      const isStuck = this.#children.some((child) =>
        child.isLoading(program) && child.loadingSeconds >= loadingSecondsMax
      );
      const why = isStuck
        ? `${program.activities.file} is still loading; see what it awaits at its top level`
        : this.#failing.get(program)?.why;
      return why === undefined ? [] : [`cannot run activities. ${why}`];
    });
  }

  /** @throws {OvidError} if the program cannot be loaded. */
  async load(program: ActivityProgram): Promise<void> {
    try {
      await (this.#freeChild(program) ?? this.#spawn(undefined)).load(program);
      this.#latest.set(program.activities.file, program.id);
    } catch (error) {
      throw loadError(program, error);
    }
  }

  start(program: ActivityProgram, request: AttemptRequest): RunningAttempt {
    const { id, attempt } = request.start;
    const quarantine = this.#guilty.get(id) && { kind: "guilty" } as const;
    const past = this.#interrupted.get(`${id} ${attempt}`) ?? { ...noPast, quarantine };
    const job: AttemptJob = { request, program, ...past, waitedSeconds: 0, place: undefined };
    this.#place(job);
    return {
      takeReply: (reply) =>
        job.place?.child.send({ type: "reply", ticket: job.place.ticket, reply }),
      abort: (why) => {
        this.#waiting.delete(job);
        job.place?.child.abort(job.place.ticket, why);
      },
    };
  }

  /** Passes a signal of the box on to the modules that listen for it. */
  forward(signal: Deno.Signal): void {
    for (const child of this.#children) child.send({ type: "signal", signal });
  }

  /** @param signal The modules that listen for it get it before their processes end. */
  async close(signal: Deno.Signal): Promise<void> {
    this.#isClosed = true;
    this.#timer?.stop();
    for (const child of this.#children) this.#retire(child, signal);
    await Promise.all(this.#closing.values());
  }

  #freeChild(program: ActivityProgram, quarantine?: Quarantine): ActivityChild | undefined {
    return this.#children.find((child) =>
      child.quarantine === quarantine && !child.isBlocked && !child.isEnding &&
      child.canRun(program)
    );
  }

  #hasRoom({ program, quarantine }: AttemptJob): boolean {
    const alike = this.#children.filter((child) =>
      child.quarantine?.kind === quarantine?.kind && child.canRun(program)
    );
    // A process that is being killed may still hold a port or a lock that its successor needs.
    return alike.length < processesMax[quarantine?.kind ?? "shared"] &&
      !alike.some((child) => child.isEnding);
  }

  /** Whether the job's activity blocks too many shared processes. One must be left for other activities. */
  #blocksTooMany(job: AttemptJob): boolean {
    const blocked = this.#children.filter((child) =>
      !child.quarantine && child.isBlockedByPeerOf(job)
    );
    return blocked.length >= processesMax.shared - 1;
  }

  #spawn(quarantine: Quarantine | undefined): ActivityChild {
    this.#timer ??= systemClock.startTimer(1000, () => this.#tick());
    const child: ActivityChild = new ActivityChild({
      ...this.#options,
      quarantine,
      changed: (returned) => this.#placeAll(returned),
      measured: () => this.#limitMemory(),
      ended: (end, interrupted) => this.#onEnd(child, end, interrupted),
    });
    this.#children.push(child);
    return child;
  }

  /** Kills the largest process if all together take too much. */
  #limitMemory(): void {
    const living = this.#children.filter((child) => !child.isEnding);
    if (living.reduce((sum, child) => sum + child.memoryBytes, 0) <= activityBytesMax()) return;
    const [largest] = living.sort((one, other) => other.memoryBytes - one.memoryBytes);
    largest?.kill({ why: `took ${Math.round(largest.memoryBytes / 2 ** 20)} MB of memory` });
  }

  #place(job: AttemptJob): void {
    if (this.#isClosed) return;
    const { program, quarantine } = job;
    if (quarantine === undefined && this.#blocksTooMany(job)) return void this.#waiting.add(job);
    let child = this.#freeChild(program, quarantine);
    if (child?.programs.has(program.id)) {
      // A job goes back only once, or it would never start where each new process is slow.
      if (job.waitedSeconds < waitedSecondsMax || job.wasReturned) return child.start(job);
      return this.#interrupt({ ...job, wasReturned: true });
    }
    this.#waiting.add(job);
    if (child?.isLoading(program) || (this.#failing.get(program)?.secondsLeft ?? 0) > 0) return;
    try {
      child ??= this.#hasRoom(job) ? this.#spawn(quarantine) : undefined;
    } catch (error) {
      return this.#onLoadFailure(program, error);
    }
    child?.load(program).then(() => {
      this.#failing.delete(program);
      this.#latest.set(program.activities.file, program.id);
      this.#placeAll();
    }, (error) => this.#onLoadFailure(program, error));
  }

  /** Tries again to place the waiting jobs, with `older` ahead of them. */
  #placeAll(older: readonly AttemptJob[] = []): void {
    const jobs = [...older, ...this.#waiting];
    this.#waiting = new Set();
    for (const job of jobs) this.#place(job);
  }

  #onLoadFailure(program: ActivityProgram, error: unknown): void {
    if (this.#isClosed) return;
    const seconds = Math.min(2 * (this.#failing.get(program)?.seconds ?? 1), retrySecondsMax);
    const { message } = loadError(program, error);
    const why = `${message}; if Ovid or a package has changed, restart the box`;
    this.#failing.set(program, { why, seconds, secondsLeft: seconds });
    this.#options.log.error(
      `a new activity process cannot run the code of this box, and tries again in ${seconds} s. ${why}`,
    );
    // A module that listens on a port can be in only one process.
    if (!this.#freeChild(program)?.programs.has(program.id)) return;
    for (const job of this.#waiting) if (job.program === program) job.quarantine = undefined;
  }

  #onEnd(child: ActivityChild, end: ChildEnd, interrupted: readonly AttemptJob[]): void {
    if (this.#closing.delete(child)) return;
    this.#children = this.#children.filter((each) => each !== child);
    // The process has loaded nothing, and the failed load has already been reported.
    if (child.programs.size === 0) return this.#placeAll();
    // At its first interruption, a lone attempt may be the victim of an operator, or of an earlier attempt's leftovers.
    const culprit = interrupted.find((job) =>
      end.culprit
        ? job === end.culprit
        : interrupted.length === 1 && (job.wasInterrupted || this.#guilty.get(job.request.start.id))
    );
    const others = interrupted.filter((job) => job !== culprit);
    this.#options.log.warn(describeEnd(end, culprit, others.length));
    const halves = [{ kind: "suspect" }, { kind: "suspect" }] as const;
    for (const [index, job] of others.entries()) {
      if (end.culprit === undefined) job.quarantine = halves[index < others.length / 2 ? 0 : 1];
      // Otherwise a series of guilty attempts could keep a long one from ever ending.
      else if (job.wasInterrupted) job.quarantine = halves[0];
      this.#interrupt({ ...job, wasInterrupted: true, wasReturned: false });
    }
    this.#placeAll();
    if (culprit !== undefined) this.#fail(culprit, end);
  }

  #interrupt({ request, quarantine, wasInterrupted, wasReturned }: AttemptJob): void {
    const { id, attempt } = request.start;
    this.#interrupted.set(`${id} ${attempt}`, { quarantine, wasInterrupted, wasReturned });
    // The caller may be in the middle of starting this attempt, or of placing others.
    queueMicrotask(() => request.end({ type: "interrupted" }));
  }

  #fail({ request }: AttemptJob, { why, wasBlocked }: ChildEnd): void {
    this.#guilty.set(request.start.id, true);
    request.end(
      wasBlocked
        ? timeoutOf(request.start)
        : { type: "failed", error: `its process ${why}`, isFinal: false },
    );
  }

  #tick(): void {
    this.#timer = systemClock.startTimer(1000, () => this.#tick());
    const isNeeded = this.isNeeded();
    const kept = Array.from(
      isNeeded ? this.#latest.values() : [],
      (id) => this.#children.find(({ quarantine, programs }) => !quarantine && programs.has(id)),
    );
    const sharedSeconds = isNeeded ? idleSecondsMax.further : idleSecondsMax.unneeded;
    for (const child of this.#children) {
      child.tick(kept.includes(child));
      const isReusable = !child.quarantine && child.programs.size > 0;
      if (child.idleSeconds >= (isReusable ? sharedSeconds : 1)) this.#retire(child, "SIGTERM");
    }
    for (const wait of this.#failing.values()) wait.secondsLeft--;
    for (const job of this.#waiting) job.waitedSeconds++;
    this.#placeAll();
    if (this.#children.length > 0 || this.#waiting.size > 0) return;
    this.#failing.clear();
    this.#timer?.stop();
    this.#timer = undefined;
  }

  #retire(child: ActivityChild, signal: Deno.Signal): void {
    this.#children = this.#children.filter((each) => each !== child);
    this.#closing.set(child, child.close(signal));
  }
}

function loadError({ activities: { file } }: ActivityProgram, error: unknown): OvidError {
  return error instanceof OvidError
    ? error
    : new OvidError("start.failed", `Cannot load activities ${file}: ${messageOf(error)}`);
}

function describeEnd({ why }: ChildEnd, culprit: AttemptJob | undefined, others: number): string {
  const parts = [`the activity process ${why}, and is replaced`];
  if (culprit !== undefined) {
    const { agent, start: { name, key } } = culprit.request;
    const entity = key === undefined ? "" : ` for key ${JSON.stringify(key)}`;
    parts.push(`the cause is activity ${name} of agent ${agent}${entity}`);
  }
  if (others > 0) parts.push(`attempts that run again, and do not count as failed: ${others}`);
  return parts.join("; ");
}
