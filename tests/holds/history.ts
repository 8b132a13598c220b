// All that the judge knows of a run: what was asked and acknowledged, and what the outside world has
// seen. Nothing here comes from a ledger. Times are true virtual milliseconds.

import type { Layout } from "./draw.ts";

/** Something that takes effect between two moments. `to` is Infinity until it is acknowledged. */
export interface Span {
  readonly from: number;
  to: number;
}

/** One `ctx.run`, and the request that has asked for it. Jobs are submitted one after another. */
export interface Job extends Span {
  readonly number: number;
  readonly key: string;
  readonly tenant: string;
  /** What `onResult` has got for it, as its entity tells at the end. */
  results: readonly string[];
}

/** An action of `ovid work`. Commands are given one after another. */
export interface Command extends Span {
  readonly action: "hold" | "release" | "retry" | "cancel";
  readonly target: Job | "all";
}

export interface Attempt {
  readonly job: Job;
  /** `ctx.attempt`, which counts the failures before it. */
  readonly number: number;
  readonly box: string;
  readonly startedAt: number;
  /** The attempts of its box that were neither answered nor aborted at its start. */
  readonly alongside: readonly Attempt[];
  end?: {
    readonly at: number;
    readonly outcome: "succeeds" | "fails" | "is interrupted";
    readonly retryAfterMs: number;
  };
}

export interface Change extends Span {
  readonly layout: Layout;
}

export class History {
  readonly jobs: Job[] = [];
  /** Without those that were answered as having done nothing. */
  readonly commands: Command[] = [];
  readonly attempts: Attempt[] = [];
  readonly changes: Change[] = [];
  /** From the failure of a box until it is back. */
  readonly faults: Span[] = [];

  constructor(readonly firstLayout: Layout) {}

  attemptsOf(job: Job): Attempt[] {
    return this.attempts.filter((attempt) => attempt.job === job);
  }

  commandsOn(target: Job | "all"): Command[] {
    return this.commands.filter((command) => command.target === target);
  }

  /** Whether a hold on just this target was acknowledged by then, and nothing sent that ends it. */
  isHeld(target: Job | "all", at: number): boolean {
    const sent = this.commandsOn(target).filter(({ from }) => from <= at);
    const sinceEnd = sent.slice(sent.findLastIndex(({ action }) => action !== "hold") + 1);
    return sinceEnd.some(({ to }) => to <= at);
  }

  /** Whether a job cannot have ended by then: no attempt has succeeded, and no cancel was sent. */
  isOpen(job: Job, at: number): boolean {
    return !this.attemptsOf(job).some(({ end }) => end?.outcome === "succeeds" && end.at <= at) &&
      !this.commandsOn(job).some(({ action, from }) => action === "cancel" && from <= at);
  }

  /** The layouts that may have been in force at some time of a span. */
  layoutsIn({ from, to }: Span): Layout[] {
    const before = this.changes.findLast((change) => change.to < from)?.layout ?? this.firstLayout;
    const during = this.changes.filter((change) => overlap(change, { from, to }));
    return [before, ...during.map(({ layout }) => layout)];
  }
}

export const overlap = (a: Span, b: Span): boolean => a.from <= b.to && b.from <= a.to;
