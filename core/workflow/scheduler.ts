// Runs the generators of one run, in an order that depends only on the order in which their steps
// end. Concurrency is structured: a task ends only after all tasks that it has started, so no
// `finally` block is skipped or runs unnoticed.
//
// A task is *stopped* in one of two ways. A cancellation throws into it. A restart makes it return,
// which runs its `finally` blocks but no `catch`, and propagates to its parents like an error.
//
// A task that has met a failure may be undoing its work, so a cancellation can spare its steps.

import { notices } from "./notices.ts";
import type { Instruction, Task } from "./flow.ts";
import {
  cancelled,
  isCancelled,
  nothing,
  type Outcome,
  prevailing,
  prevailingInFormat4,
  restarting,
  wrapsCancellation,
} from "./outcome.ts";
import { nameOfStep, type Notice, type RunStep, type Spared } from "./run.ts";

/** What `all`, `race` and `shield` yield. */
export interface ForkInstruction extends Instruction {
  readonly waitsFor: "all" | "race" | "shield";
  readonly tasks: readonly Task<unknown>[];
}

type Wait = Instruction & Partial<Pick<RunStep, "kind" | "name">>;

/** A running task. */
interface Fiber {
  readonly iterator: Iterator<Instruction, unknown, unknown>;
  readonly onEnd: (outcome: Outcome) => void;
  /** The step number or the child tasks that the task waits for; undefined if ready or ended. */
  awaited: number | Join | undefined;
  /** The number of the step that the task ended last, or its parent before it began; or -1. */
  previous: number;
  /** The instruction of the task's current or latest wait. */
  wait: Wait | undefined;
  /**
   * Set once the task is cancelled or restarted. After that, nothing interrupts its cleanup but a
   * further cancel, which only a history from before format 8 has.
   */
  stop: Stop | undefined;
  /** Set if an ancestor started this task after being cancelled or restarted, without `shield`. */
  readonly inherited: Stop | undefined;
  /** How many waits the task has begun since it, or an ancestor, was cancelled or restarted. */
  lateWaits: number;
  /** The error that the task, or its parent before it began, has got since it last slept or waited for a signal. */
  failure: { readonly error: unknown } | undefined;
  /** Whether a child of the task has failed to undo its work. */
  hasFailedUndo: boolean;
  /** Whether a restart has called the generator's `return()`. */
  isUnwinding: boolean;
  /** The names of the signals consumed by this task, and by children whose outcome it received. */
  readonly signals: string[];
}

interface Stop {
  /** The cancellation or restart, until delivered at the task's next wait outside `shield`. */
  due: Outcome | undefined;
  /** Set if `due` waits for steps that the task takes after a failure. */
  spared?: Spared;
  /** The wait that the cancellation or restart has interrupted. */
  interrupted: Wait | undefined;
  isReported: boolean;
  /**
   * The errors thrown into the task while its cancellation or restart was still undelivered. The
   * delivery may interrupt a `finally` block, and so lose such an error; it reports them for that
   * reason.
   */
  readonly errors: unknown[];
}

interface Join {
  readonly kind: ForkInstruction["waitsFor"];
  readonly children: Set<Fiber>;
  /** The outcome so far of the `all`, `race` or `shield`. The first one stops the other tasks. */
  outcome?: Outcome;
}

/** What a scheduler needs of its execution. */
export interface StepExecutor {
  /** Whether the current event was recorded in format 4, and must be replayed by its rules. */
  readonly isFormat4: boolean;
  /** What an `all` that fails spares of its other tasks. */
  readonly sparedByAll: Spared | undefined;
  /** Starts a step, and returns its number. `previous` is the step that its task ended last. */
  begin(instruction: Instruction, previous: number): number;
  abandon(step: number): void;
  /**
   * Called when a task gets an error, a cancellation or a restart. The code may then skip tasks
   * that it has created, and that must not count as a forgotten `yield*`.
   */
  interrupt(): void;
  /** Whether the run's code may continue. Called after each return, yield or throw of that code. */
  mayGoOn(thrown?: unknown): boolean;
  /** Whether an `all` or a `race` may drop a task's error in favour of another task's outcome. */
  mayDrop(error: unknown): boolean;
  /** Reports something that the run's code never sees, such as a dropped error. */
  notice(notice: Notice): void;
}

/** A task with this many waits after a cancellation or restart is reported as ignoring it. */
const lateWaitsMax = 20;

export class FiberScheduler {
  /** The outcome of the root task, once it has ended. */
  outcome: Outcome | undefined;
  readonly #steps: StepExecutor;
  readonly #root: Fiber;
  readonly #waiting = new Map<number, Fiber>();
  /**
   * Each `all` or `race` that has failed and waits for its other tasks to end, with the task that
   * called it.
   */
  readonly #failing = new Map<Join, Fiber>();
  /** The tasks to resume. A queue replaces recursion, so deep nesting cannot overflow the stack. */
  #ready: (readonly [Fiber, Outcome])[] = [];
  #isCancelled = false;

  constructor(task: Task<unknown>, steps: StepExecutor) {
    this.#steps = steps;
    this.#root = this.#spawn(task, undefined, (outcome) => void (this.outcome = outcome));
  }

  /** Wakes the task that waits for `step`. `signal` names the signal that ended it, if any. */
  resume(step: number, outcome: Outcome, signal?: string): void {
    const fiber = this.#waiting.get(step);
    this.#waiting.delete(step);
    if (fiber === undefined) return;
    if (signal !== undefined) fiber.signals.push(signal);
    fiber.previous = step;
    this.#wake(fiber, outcome);
  }

  cancel(spared: Spared | undefined): void {
    this.#stop(this.#root, cancelled, this.#isCancelled, spared);
    this.#isCancelled = true;
  }

  /** Runs until all tasks wait or have ended. */
  run(): void {
    while (this.#ready.length > 0) {
      const ready = this.#ready;
      this.#ready = [];
      for (const [fiber, outcome] of ready) if (!this.#continue(fiber, outcome)) return;
    }
  }

  /**
   * Delivers each error for which `isUrgent` holds to the parent task at once, without waiting for
   * the stopped siblings to end. This shows where the error would go, but leaves the scheduler
   * unusable.
   */
  skipUndo(isUrgent: (error: unknown) => boolean): void {
    for (const [{ outcome }, parent] of this.#failing) {
      if (outcome?.ok !== false || !isUrgent(outcome.error)) continue;
      this.#wake(parent, outcome);
      this.run();
    }
  }

  /** Whether an `all` or a `race` has failed, and still waits for its other tasks to end. */
  get awaitsUndo(): boolean {
    return this.#failing.size > 0;
  }

  #spawn(task: Task<unknown>, inherited: Stop | undefined, onEnd: Fiber["onEnd"]): Fiber {
    const fiber: Fiber = {
      iterator: task[Symbol.iterator](),
      onEnd,
      awaited: undefined,
      previous: -1,
      wait: undefined,
      stop: undefined,
      inherited,
      lateWaits: 0,
      failure: undefined,
      hasFailedUndo: false,
      isUnwinding: false,
      signals: [],
    };
    this.#wake(fiber, nothing);
    return fiber;
  }

  #wake(fiber: Fiber, outcome: Outcome): void {
    fiber.awaited = undefined;
    this.#ready.push([fiber, outcome]);
  }

  /** Resumes a task with an outcome. Returns whether other tasks may continue. */
  #continue(fiber: Fiber, outcome: Outcome): boolean {
    const { iterator } = fiber;
    let next: IteratorResult<Instruction, unknown>;
    if (!outcome.ok || (outcome === restarting && fiber.stop?.interrupted)) this.#steps.interrupt();
    if (!outcome.ok && outcome.isUndo) fiber.hasFailedUndo = true;
    if (!outcome.ok && fiber.stop?.due && !isCancelled(outcome)) {
      fiber.stop.errors.push(outcome.error);
    }
    if (!outcome.ok) fiber.failure = isCancelled(outcome) ? undefined : outcome;
    // The cancellation has come up from a child, and must not interrupt the cleanup as well.
    if (fiber.stop?.spared && isCancelled(outcome)) fiber.stop.due = undefined;
    try {
      if (outcome === restarting) next = this.#unwind(fiber);
      else if (outcome.ok) next = iterator.next(outcome.value);
      else if (iterator.throw !== undefined) next = iterator.throw(outcome.error);
      else throw outcome.error;
    } catch (error) {
      if (!this.#steps.mayGoOn(error)) return false;
      const hasUndone = fiber.hasFailedUndo || (fiber.stop !== undefined && fiber.lateWaits > 0);
      fiber.onEnd({ ok: false, error, isUndo: hasUndone && !wrapsCancellation(error) });
      return true;
    }
    if (!this.#steps.mayGoOn()) return false;
    if (!next.done) this.#wait(fiber, next.value);
    else fiber.onEnd(fiber.isUnwinding ? restarting : { ok: true, value: next.value });
    return true;
  }

  #unwind(fiber: Fiber): IteratorResult<Instruction, unknown> {
    fiber.isUnwinding = true;
    stopOf(fiber).due = undefined;
    return fiber.iterator.return?.() ?? { done: true, value: undefined };
  }

  #wait(fiber: Fiber, instruction: Instruction | undefined): void {
    if (instruction?.waitsFor === undefined) {
      throw new TypeError("A workflow waits by yield*, and this yield has no star");
    }
    if (instruction.waitsFor === "restart") return this.#wake(fiber, restarting);
    const { stop } = fiber;
    const { kind } = instruction as Wait;
    if (kind === "sleep" || kind === "signal") fiber.failure = undefined;
    const isSpared = stop?.spared === "undo" && fiber.failure !== undefined && !!stop.due;
    if (stop?.due !== undefined && instruction.waitsFor !== "shield" && !isSpared) {
      for (const error of stop.errors.splice(0)) this.#steps.notice(notices.errorReplaced(error));
      if (stop.due === restarting) this.#reportSkipped(instruction);
      this.#wake(fiber, stop.due);
      stop.due = undefined;
      stop.interrupted = instruction;
      return;
    }
    fiber.wait = instruction;
    if (!isSpared) this.#reportIgnoredStop(fiber, instruction);
    if (instruction.waitsFor === "step") {
      this.#waiting.set(fiber.awaited = this.#steps.begin(instruction, fiber.previous), fiber);
    } else this.#fork(fiber, instruction as ForkInstruction);
  }

  /** Reports a wait that a restart skipped, unseen by any `catch`. It may have been a cleanup. */
  #reportSkipped({ waitsFor, kind, name = "" }: Wait): void {
    if (kind === "sleep" || kind === "signal") return;
    const skipped = kind === undefined ? `flow.${waitsFor}` : nameOfStep({ kind, name });
    this.#steps.notice(notices.waitSkipped(skipped));
  }

  /**
   * Reports a task that seems to ignore a cancellation or restart, as a loop that catches all
   * errors does. Real cleanup seldom sleeps, waits for a signal, or repeats the interrupted step.
   */
  #reportIgnoredStop(fiber: Fiber, { kind, name }: Wait): void {
    const stop = fiber.stop ?? fiber.inherited;
    if (stop === undefined) return;
    const isRepeated = kind !== undefined && kind === stop.interrupted?.kind &&
      name === stop.interrupted.name;
    const ignoresStop = ++fiber.lateWaits >= lateWaitsMax || isRepeated || kind === "sleep" ||
      kind === "signal";
    if (!ignoresStop || stop.isReported || this.#steps.isFormat4) return;
    stop.isReported = true;
    this.#steps.notice(notices.stopIgnored());
  }

  #fork(parent: Fiber, { waitsFor: kind, tasks }: ForkInstruction): void {
    const join: Join = parent.awaited = { kind, children: new Set() };
    const values: unknown[] = Array.from(tasks, () => undefined);
    const ended: (readonly [Fiber, Outcome])[] = [];
    const wakeAtEnd = () => {
      if (join.outcome?.ok === false) this.#failing.set(join, parent);
      if (join.children.size > 0) return;
      this.#failing.delete(join);
      for (const [child, outcome] of ended) {
        this.#reportDropped(parent, child, outcome, join.outcome ?? outcome);
      }
      this.#wake(parent, join.outcome ?? { ok: true, value: values });
    };
    const inherited = kind === "shield" ? undefined : parent.stop ?? parent.inherited;
    tasks.forEach((task, index) => {
      const child = this.#spawn(task, inherited, (outcome) => {
        join.children.delete(child);
        if (!outcome.ok || child.signals.length > 0) ended.push([child, outcome]);
        const isPart = outcome.ok && outcome !== restarting && kind === "all";
        // The last task of `all` counts, so that the order in which they end makes no difference.
        const decides = join.outcome === undefined && (!isPart || index === tasks.length - 1);
        if (decides) parent.previous = child.previous;
        if (child.failure === undefined && kind !== "shield") parent.failure = undefined;
        if (isPart) values[index] = outcome.value;
        else this.#settle(join, child, outcome);
        wakeAtEnd();
      });
      child.previous = parent.previous;
      child.failure = parent.failure;
      // The child of a spared task is spared as far as its parent would be.
      if (kind !== "shield" && parent.stop?.due) spare(child, cancelled(), "undo");
      join.children.add(child);
    });
    wakeAtEnd();
  }

  /**
   * Sets the outcome of an `all`, `race` or `shield`, and stops its other tasks. Their outcomes may
   * still replace it.
   */
  #settle(join: Join, child: Fiber, outcome: Outcome): void {
    if (join.outcome !== undefined) {
      const choose = this.#steps.isFormat4 ? prevailingInFormat4 : prevailing;
      const chosen = choose(join.outcome, outcome, child.stop?.due === undefined);
      const other = chosen === outcome ? join.outcome : outcome;
      join.outcome = other.ok || this.#steps.mayDrop(other.error) ? chosen : other;
      return;
    }
    join.outcome = outcome;
    const how = outcome === restarting ? () => restarting : cancelled;
    const spared = join.kind === "all" && !outcome.ok ? this.#steps.sparedByAll : undefined;
    for (const each of join.children) this.#stop(each, how, false, spared);
  }

  /** Reports a child's error and signals as dropped, unless the parent receives its outcome. */
  #reportDropped(parent: Fiber, child: Fiber, outcome: Outcome, delivered: Outcome): void {
    if (outcome === delivered && !(outcome === restarting && child.stop?.interrupted)) {
      for (const name of child.signals) parent.signals.push(name);
      return;
    }
    for (const name of child.signals) this.#steps.notice(notices.signalDropped(name));
    if (!outcome.ok && !isCancelled(outcome)) {
      this.#steps.notice(notices.errorDropped(outcome.error));
    }
  }

  /** Stops a task and its unshielded descendants; with `isRepeated`, even those already stopped. */
  #stop(fiber: Fiber, how: () => Outcome, isRepeated: boolean, spared: Spared | undefined): void {
    if (fiber.stop !== undefined && !isRepeated) return;
    const { awaited } = fiber;
    const stop = stopOf(fiber);
    stop.interrupted = fiber.wait;
    const isUndoing = spared !== undefined && fiber.failure !== undefined;
    if (typeof awaited === "number") {
      if (isUndoing) return spare(fiber, how(), spared);
      this.#steps.abandon(awaited);
      return this.resume(awaited, how());
    }
    const join = awaited?.kind === "shield" ? undefined : awaited;
    if (isUndoing && spared === "undo") spare(fiber, how(), spared);
    else if (join !== undefined && join.outcome === undefined) join.outcome = how();
    else if (join?.outcome === undefined || !isRepeated || !isCancelled(join.outcome)) {
      stop.due = how();
      // The task may yet get a failure from the tasks that it waits for.
      if (spared === "undo") stop.spared = spared;
    }
    for (const child of join?.children ?? []) this.#stop(child, how, isRepeated, spared);
  }
}

/** Holds back a task's cancellation. If that interrupts a later step, the failure is reported. */
function spare(fiber: Fiber, due: Outcome, spared: Spared): void {
  const stop = Object.assign(stopOf(fiber), { due, spared });
  if (fiber.failure !== undefined) stop.errors.push(fiber.failure.error);
}

function stopOf(fiber: Fiber): Stop {
  if (fiber.stop === undefined) fiber.lateWaits = 0;
  return fiber.stop ??= { due: undefined, interrupted: undefined, isReported: false, errors: [] };
}
