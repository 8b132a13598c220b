// One activity process, as its box sees it: the attempts that it has, and whether it must be killed. pool.ts decides what
// runs where.

import type { ChildProcess } from "node:child_process";
import type { Duplex } from "node:stream";
import { messageOf, OvidError, unlessThrown } from "../../../core/error.ts";
import type { BoxLog } from "../../box_options.ts";
import { timeoutOf } from "../../../core/activities/attempt_outcome.ts";
import type { AttemptRequest } from "../../devices/attempt.ts";
import { privateBytesOf, raiseOomScore } from "./memory.ts";
import {
  type ActivityProgram,
  batching,
  type ChildMessage,
  type ParentMessage,
  pipes,
  sampleMs,
  unbatching,
  type WatchdogSample,
} from "./protocol.ts";
import { systemHas } from "../../system.ts";

/** A group of attempts that shares its process with no other attempts. */
export interface Quarantine {
  readonly kind: "suspect" | "guilty";
}

/** One start of an attempt. It goes to another process only if its code has not begun. */
export interface AttemptJob {
  readonly request: AttemptRequest;
  readonly program: ActivityProgram;
  quarantine: Quarantine | undefined;
  /** Whether an earlier start of this attempt was interrupted by the end of its process. */
  readonly wasInterrupted: boolean;
  /** Whether an earlier start went back to its host, since it had waited too long for a process. */
  readonly wasReturned: boolean;
  waitedSeconds: number;
  place: { readonly child: ActivityChild; readonly ticket: number; blockedMs: number } | undefined;
}

/** Why a process has ended. */
export interface ChildEnd {
  /** The reason, as a phrase that follows "the process". */
  readonly why: string;
  readonly wasBlocked?: boolean;
  readonly culprit?: AttemptJob;
}

export interface ChildOptions {
  readonly command: () => { readonly command: string; readonly args: readonly string[] };
  /** Called when a module begins to listen for a signal. */
  readonly listens: (signal: Deno.Signal) => void;
  readonly log: BoxLog;
  readonly quarantine: Quarantine | undefined;
  /** Called when the process becomes blocked or free, or gives back jobs that have not begun. */
  readonly changed: (returned: readonly AttemptJob[]) => void;
  /** Called when the process's `memoryBytes` has been updated. */
  readonly measured: () => void;
  readonly ended: (end: ChildEnd, interrupted: readonly AttemptJob[]) => void;
}

const limits = {
  /** How long code of no known attempt may block: the shortest timeout in the process, or `idle` if it has no attempts or loads a module. */
  unclaimedMs: { least: 1000, idle: 30_000 },
  /** How long an attempt may block after it was given up, or has returned. */
  leftoverMs: 3000,
  /** How long the watchdog may be silent, as in a process that was sent SIGSTOP. */
  silentSeconds: 15,
  /** How many attempts that were given up can still bring a result. */
  abandoned: 10_000,
  /** How long a process may take to exit. */
  exitMs: 1500,
  /** How long to wait for the last reports of an ended process. A program that it started can keep the pipe open. */
  lastReportsMs: 100,
} as const;

export class ActivityChild {
  readonly quarantine: Quarantine | undefined;
  /** The ids of the programs that the process has loaded. */
  readonly programs = new Set<number>();
  /** Whether its main thread has been stalled for a second or more. */
  isBlocked = false;
  /** Whether an import has failed. The runtime caches that failure, so the process loads nothing more. */
  hasFailedLoad = false;
  /** How many seconds the process has been loading modules, counted by `tick`. */
  loadingSeconds = 0;
  /** How many seconds the process has been idle and not needed, counted by `tick`. */
  idleSeconds = 0;
  memoryBytes = 0;
  readonly send: (command: ParentMessage) => void;
  readonly #options: ChildOptions;
  readonly #process: ChildProcess;
  readonly #jobs = new Map<number, AttemptJob>();
  readonly #abandoned = new Map<number, AttemptJob>();
  readonly #loads = new Map<number, PromiseWithResolvers<void>>();
  readonly #gone: Promise<void>;
  #tickets = 0;
  #epoch = 0;
  /** The current stall: the last ticket that was seen running, and the time not yet charged to any job. */
  #stall = { ticket: 0, unclaimedMs: 0 };
  /** How many seconds the watchdog has been silent; undefined until its first sample. */
  #silentSeconds: number | undefined;
  #end: ChildEnd | undefined;

  constructor(options: ChildOptions) {
    const { process } = globalThis;
    this.#options = options;
    this.quarantine = options.quarantine;
    const { command, args } = options.command();
    this.#process = process.getBuiltinModule("node:child_process").spawn(command, args, {
      // In a process group of its own, it gets no Ctrl-C, and the programs that it starts can be killed with it.
      detached: systemHas.signals,
      stdio: ["ignore", "inherit", "inherit", "pipe", "pipe", "pipe"],
    });
    raiseOomScore(this.#process.pid);
    // A pipe breaks when the process ends, and `#awaitEnd` reports that.
    for (const pipe of this.#process.stdio) pipe?.on("error", () => {});
    this.send = batching((line) => this.#pipe("commands")?.write(line));
    this.#read("reports", (report: ChildMessage) => this.#takeReport(report));
    this.#read("samples", (sample: WatchdogSample) => this.#takeSample(sample));
    this.#gone = this.#awaitEnd();
  }

  get isEnding(): boolean {
    return this.#end !== undefined;
  }

  canRun({ id }: ActivityProgram): boolean {
    return this.programs.has(id) || this.#loads.has(id) || !this.hasFailedLoad;
  }

  /** Whether the process is blocked by an attempt of the same activity as `job`. */
  isBlockedByPeerOf({ program, request }: AttemptJob): boolean {
    const blocking = this.isBlocked ? this.#jobs.get(this.#stall.ticket) : undefined;
    return blocking?.program === program && blocking.request.start.name === request.start.name;
  }

  isLoading({ id }: ActivityProgram): boolean {
    return this.#loads.has(id);
  }

  /** @throws {Error} if a module cannot be loaded, or the process ends meanwhile. */
  load(program: ActivityProgram): Promise<void> {
    return this.#loads.getOrInsertComputed(program.id, () => {
      this.send({ type: "load", program });
      return Promise.withResolvers();
    }).promise;
  }

  start(job: AttemptJob): void {
    const { agent, start: given } = job.request;
    const ticket = ++this.#tickets;
    this.#jobs.set(ticket, job);
    this.idleSeconds = 0;
    job.place = { child: this, ticket, blockedMs: 0 };
    // An input that its schema has converted need not be JSON, so the process converts it again.
    const start = given.storedInput === undefined ? given : { ...given, input: null };
    this.send({ type: "start", ticket, epoch: this.#epoch, program: job.program.id, agent, start });
  }

  abort(ticket: number, why: string): void {
    this.#abandon(ticket);
    this.send({ type: "abort", ticket, why });
  }

  /** Counts idle, loading and silent time, and kills a silent process. Call it once a second. */
  tick(isKept: boolean): void {
    const isIdle = !isKept && this.#jobs.size === 0 && this.#loads.size === 0;
    this.idleSeconds = isIdle ? this.idleSeconds + 1 : 0;
    this.loadingSeconds = this.#loads.size > 0 ? this.loadingSeconds + 1 : 0;
    if (this.#silentSeconds === undefined || ++this.#silentSeconds < limits.silentSeconds) return;
    this.kill({ why: `was silent for ${limits.silentSeconds} s` });
  }

  /** Lets the process exit after the commands so far, or kills it. */
  async close(signal: Deno.Signal): Promise<void> {
    const end = this.#end ??= { why: "was no longer needed" };
    this.send({ type: "exit", signal });
    const timer = setTimeout(() => this.kill(end), this.isBlocked ? 0 : limits.exitMs);
    await this.#gone;
    clearTimeout(timer);
  }

  /** A process that could not be started may have no pipes. */
  #pipe(name: keyof typeof pipes): Duplex | undefined {
    return Reflect.get(this.#process.stdio, pipes[name]) as Duplex | undefined;
  }

  #read<T>(name: keyof typeof pipes, take: (message: T) => void): void {
    const push = unbatching(take);
    this.#pipe(name)?.on("data", (bytes: Uint8Array) => {
      try {
        push(bytes);
      } catch (error) {
        this.kill({ why: `sent an unreadable message: ${messageOf(error)}` });
      }
    });
  }

  #release(ticket: number): AttemptJob | undefined {
    const job = this.#jobs.get(ticket);
    this.#jobs.delete(ticket);
    if (job !== undefined) job.place = undefined;
    return job;
  }

  #releaseAbove(ticket: number): AttemptJob[] {
    return [...this.#jobs.keys()].flatMap((each) => each > ticket && this.#release(each) || []);
  }

  #abandon(ticket: number): AttemptJob | undefined {
    const job = this.#release(ticket);
    if (job !== undefined && this.#abandoned.set(ticket, job).size > limits.abandoned) {
      this.#abandoned.delete(this.#abandoned.keys().next().value ?? ticket);
    }
    return job;
  }

  #takeReport(report: ChildMessage): void {
    switch (report.type) {
      case "end": {
        const { ticket, outcome } = report;
        const late = outcome.type === "done" ? this.#abandoned.get(ticket) : undefined;
        this.#abandoned.delete(ticket);
        return (this.#release(ticket) ?? late)?.request.end(outcome);
      }
      case "started":
        return this.#jobs.get(report.ticket)?.request.started?.();
      case "call":
        return this.#jobs.get(report.ticket)?.request.call(report.call);
      case "timeout": {
        const request = this.#abandon(report.ticket)?.request;
        return request?.end(timeoutOf(request.start));
      }
      case "refused": {
        const job = this.#release(report.ticket);
        this.#abandoned.delete(report.ticket);
        return job && this.#options.changed([job]);
      }
      case "listens":
        return this.#options.listens(report.signal);
      case "log":
        return this.#options.log[report.level](report.text);
      case "loaded": {
        const { program, error } = report;
        const load = this.#loads.get(program);
        this.#loads.delete(program);
        this.hasFailedLoad ||= error !== undefined;
        if (error !== undefined) return load?.reject(new OvidError(error.code, error.message));
        this.programs.add(program);
        this.isBlocked = false;
        return load?.resolve();
      }
    }
  }

  #takeSample({ isStalled, running, epoch, begun, residentBytes }: WatchdogSample): void {
    const isNewEpoch = epoch !== this.#epoch;
    this.#epoch = epoch;
    this.#silentSeconds = 0;
    this.memoryBytes = privateBytesOf(this.#process.pid) ?? residentBytes;
    this.#options.measured();
    // The first modules may take long to load, and would do so in any other process.
    if (this.programs.size === 0) return;
    if (isStalled) this.#charge(running);
    else this.#stall = { ticket: 0, unclaimedMs: 0 };
    if (!isNewEpoch && (isStalled || !this.isBlocked)) return;
    this.isBlocked = isNewEpoch;
    this.#options.changed(isNewEpoch ? this.#releaseAbove(begun) : []);
  }

  /** Charges one sample of a stall to the attempt that runs. */
  #charge(ticket: number): void {
    if (ticket !== 0 && ticket !== this.#stall.ticket) this.#stall = { ticket, unclaimedMs: 0 };
    const ms = this.#stall.unclaimedMs += sampleMs;
    const job = this.#jobs.get(ticket);
    if (job?.place !== undefined) {
      // A loop of promises shows in only some samples, so it is charged for the samples in between too.
      job.place.blockedMs += ms;
      this.#stall.unclaimedMs = 0;
      if (job.place.blockedMs < job.request.start.timeoutMs) return;
      this.kill({ why: "was blocked past a timeout", wasBlocked: true, culprit: job });
    } else if (ms >= (ticket === 0 ? this.#unclaimedMsMax() : limits.leftoverMs)) {
      this.kill({ why: `was blocked for ${ms} ms`, wasBlocked: true });
    }
  }

  #unclaimedMsMax(): number {
    const { least, idle } = limits.unclaimedMs;
    if (this.#jobs.size === 0 || this.#loads.size > 0) return idle;
    const timeouts = this.#jobs.values().map(({ request }) => request.start.timeoutMs);
    return Math.max(least, timeouts.reduce((one, other) => Math.min(one, other)));
  }

  kill(end: ChildEnd): void {
    this.#end ??= end;
    if (this.#process.pid !== undefined) this.#process.kill("SIGKILL");
  }

  async #awaitEnd(): Promise<void> {
    const read = Promise.withResolvers<void>();
    this.#pipe("reports")?.on("close", () => read.resolve());
    const why = await new Promise<string>((resolve) => {
      this.#process.on("error", (error) => resolve(`could not start: ${error.message}`));
      this.#process.on("exit", (code, signal) => resolve(`ended with ${signal ?? `code ${code}`}`));
    });
    const end = this.#end ??= { why };
    const { pid } = this.#process;
    // Killing an empty group throws.
    if (pid !== undefined) unlessThrown(() => Deno.kill(-pid, "SIGKILL"));
    const timer = setTimeout(read.resolve, limits.lastReportsMs);
    await read.promise;
    clearTimeout(timer);
    for (const pipe of this.#process.stdio) pipe?.destroy();
    for (const { reject } of this.#loads.values()) reject(new Error(`its process ${end.why}`));
    // The pool first learns of the failed loads, so that it does not start another process at once.
    await Promise.resolve();
    this.#options.ended(end, this.#releaseAbove(0));
  }
}
