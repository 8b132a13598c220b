// The attempts in an activity process, and their timeouts. The time for which other code stalls the
// thread does not count against an attempt. Promise hooks tell whose code runs; they do not see
// plain callbacks.

import v8 from "node:v8";
import {
  type ChildMessage,
  sampleMs,
  type StartAttempt,
} from "../../box/isolation/activity_process/protocol.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { timeoutOf } from "../../core/activities/attempt_outcome.ts";
import type { ActivityCode, RunningAttempt } from "../../box/devices/attempt.ts";
import { LocalAttempt } from "../../box/devices/local_attempt.ts";
import { type Catcher, currentCatcher } from "../../box/devices/strays.ts";
import { strayLogger } from "../../box/telemetry/logger.ts";
import type { ActivityStart } from "../../core/contract/activity.ts";
import type { Json } from "../../core/data/data.ts";
import { readInput } from "../../core/host/work/stored_work.ts";
import { type ClockTimer, systemClock } from "../../transport/clock.ts";
import type { LoadedProgram } from "./programs.ts";
import type { StallReporter } from "./stall_reporter.ts";

/** The time accounting of one attempt. Timestamps come from `performance.now()`. */
interface Account {
  readonly ticket: bigint;
  begunAt: number;
  /** How long the attempt's own code has run since the last heartbeat. */
  usedMs: number;
  /** How long other code has stalled the attempt. This does not count against its timeout. */
  lostMs: number;
}

interface Entry {
  readonly start: ActivityStart;
  readonly attempt: LocalAttempt;
  readonly account: Account;
  timer?: ClockTimer;
}

/** An attempt's error catcher is propagated through promises, so it also carries the account. */
type Owner = Catcher & { account?: Account };

/** A longer gap between two heartbeats counts as a stall. */
const lateBeatMs = 1.5 * sampleMs;

/**
 * This much of each stall still counts against an attempt, so that a hung attempt times out even in
 * a process that is always busy.
 */
const chargedMs = 20;

export interface AttemptsOptions {
  readonly stallReporter: StallReporter;
  readonly log: BoxLog;
  readonly report: (report: ChildMessage) => void;
}

export class AttemptRunner {
  readonly #options: AttemptsOptions;
  /** The attempts by ticket, until they end or are aborted. */
  readonly #entries = new Map<number, Entry>();
  readonly #strayLoggers = new Map<string, ReturnType<typeof strayLogger>>();
  /**
   * Call numbers start from the process id, so that a repeated attempt cannot take the reply to a
   * call made in an earlier process.
   */
  readonly #counts = { calls: Deno.pid * 2 ** 20, busy: 0 };
  #running: Account | undefined;
  #runningSince = 0;
  #beatAt = performance.now();

  constructor(options: AttemptsOptions) {
    this.#options = options;
    v8.promiseHooks.createHook({
      before: () => {
        const owner: Owner | undefined = currentCatcher();
        this.#switchTo(owner?.account);
      },
      after: () => this.#switchTo(undefined),
    });
    setInterval(() => this.#beat(), sampleMs);
  }

  get(ticket: number): RunningAttempt | undefined {
    return this.#entries.get(ticket)?.attempt;
  }

  abort(ticket: number, why: string): void {
    this.#remove(ticket)?.attempt.abort(why);
  }

  async run(command: StartAttempt, { definition, code }: LoadedProgram): Promise<void> {
    const { report, stallReporter } = this.#options;
    const { ticket, epoch, start: { name, storedInput: input } } = command;
    const read = input === undefined ? undefined : readInput(definition, { name, input });
    if (read?.ok === false) {
      return report({
        type: "end",
        ticket,
        outcome: { type: "failed", error: read.why, isFinal: false },
      });
    }
    const start = read ? { ...command.start, input: read.value as Json } : command.start;
    const account = { ticket: BigInt(ticket), begunAt: Infinity, usedMs: 0, lostMs: 0 };
    const catcher: Owner = (error) => this.#logStray(command, error, code);
    catcher.account = account;
    const attempt = new LocalAttempt({
      start,
      catcher,
      begunAt: Date.now(),
      counts: this.#counts,
      agent: () => definition,
      call: (call) => report({ type: "call", ticket, call }),
    });
    const entry = { start, attempt, account };
    this.#entries.set(ticket, entry);
    // Yield first: a later command of the same batch may abort the attempt.
    await undefined;
    if (!this.#entries.has(ticket) || !stallReporter.admit(account.ticket, epoch)) {
      this.#remove(ticket);
      return report({ type: "refused", ticket });
    }
    account.begunAt = performance.now();
    // Most attempts end before the next heartbeat, so longer timeouts get their timer only then.
    if (start.timeoutMs < lateBeatMs) this.#expireAfter(start.timeoutMs, entry);
    this.#switchTo(account);
    const ended = attempt.run(code);
    this.#switchTo(undefined);
    if (start.wantsStarted) report({ type: "started", ticket });
    report({ type: "end", ticket, outcome: await ended });
    this.#remove(ticket);
  }

  #remove(ticket: number): Entry | undefined {
    const entry = this.#entries.get(ticket);
    this.#entries.delete(ticket);
    entry?.timer?.stop();
    return entry;
  }

  #logStray({ agent, start }: StartAttempt, error: unknown, activities: ActivityCode): void {
    const code = `activity ${start.name} of agent ${agent}`;
    const log = this.#strayLoggers.getOrInsertComputed(
      code,
      () => strayLogger(this.#options.log, code),
    );
    log(error, activities);
  }

  #switchTo(account: Account | undefined): void {
    if (account === this.#running) return;
    const now = performance.now();
    if (this.#running !== undefined) this.#running.usedMs += now - this.#runningSince;
    this.#running = account;
    this.#runningSince = now;
    this.#options.stallReporter.runs(account?.ticket ?? 0n);
  }

  /**
   * The heartbeat. A late one shows a stall, which extends each attempt's timeout, except for the
   * time that the attempt's own code ran.
   */
  #beat(): void {
    const before = this.#beatAt;
    const now = performance.now();
    this.#beatAt = now;
    this.#options.stallReporter.beat();
    for (const entry of this.#entries.values()) {
      const { account, timer } = entry;
      if (timer === undefined) this.#expireAfter(0, entry);
      if (now - before > lateBeatMs) {
        const stalledMs = now - Math.max(before, account.begunAt) - account.usedMs;
        account.lostMs += Math.max(0, stalledMs - chargedMs);
      }
      account.usedMs = 0;
    }
  }

  #expireAfter(ms: number, entry: Entry): void {
    entry.timer = systemClock.startTimer(ms, () => {
      const { start, account } = entry;
      if (performance.now() - this.#beatAt > lateBeatMs) this.#beat();
      const leftMs = account.begunAt + account.lostMs + start.timeoutMs - performance.now();
      if (leftMs >= 1) return this.#expireAfter(Math.ceil(leftMs), entry);
      const ticket = Number(account.ticket);
      this.#options.report({ type: "timeout", ticket });
      this.abort(ticket, timeoutOf(start).error);
    });
  }
}
