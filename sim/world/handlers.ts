// Tells checkers of each handler that runs in a world. Events are too coarse for that: one step of
// a host may run many handlers, and those of an agent with `boxes` run inside a handler of its
// executor.

import { assert } from "../../core/error.ts";
import type { RecordingContext } from "../../core/host/handlers/context.ts";
import type { Acting } from "../../core/host/host.ts";
import type { Timer } from "../../core/host/timers.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Batch } from "../../core/messages/envelope.ts";

/** Observes handlers. It is called in mid-step, so it must neither throw nor change the world. */
export interface HandlerObserver {
  /** Called when an agent has loaded its stored state, and is about to run its first handler. */
  starting?(box: BoxId, agent: AgentId): void;
  /**
   * Called when a handler has returned, or has thrown and been rolled back. An agent with `boxes`
   * is reported under its own name, not its executor's.
   */
  ended(box: BoxId, agent: AgentId): void;
}

/**
 * Observes the timers that handlers set, and those that fire. It must neither throw nor change the
 * world.
 */
export interface TimerObserver {
  set?(agent: AgentId, name: string, ms: number): void;
  fired?(agent: AgentId, name: string): void;
}

/**
 * Called before each step of an agent. The function that it returns is called when the step is
 * over, even while its box starts. Both must neither throw nor change the world.
 */
type ContextObserver = (box: BoxId, context: RecordingContext) => (() => void) | undefined;

/**
 * Called after each step of a box, before its effects are carried out, with all timers that are then
 * set. It must neither throw nor change the world.
 */
type BatchObserver = (box: BoxId, batch: Batch, timers: readonly Timer[]) => void;

/** @internal */
export class HandlerObservers {
  readonly #observers: HandlerObserver[] = [];
  readonly #timerObservers: TimerObserver[] = [];
  readonly #batchObservers: BatchObserver[] = [];
  #onStep: ContextObserver | undefined;
  #isNotifying = false;

  /** Whether an observer is running. */
  get isNotifying(): boolean {
    return this.#isNotifying;
  }

  observe(observer: HandlerObserver): void {
    this.#observers.push(observer);
  }

  /** Sets the one observer of steps. */
  observeSteps(observer: ContextObserver): void {
    assert(this.#onStep === undefined, "an agent has one watcher");
    this.#onStep = observer;
  }

  observeTimers(observer: TimerObserver): void {
    this.#timerObservers.push(observer);
  }

  observeBatches(observer: BatchObserver): void {
    this.#batchObservers.push(observer);
  }

  /** Shows the effects of a step to the observers of batches. */
  showBatch(box: BoxId, batch: Batch, host: { readonly timers: readonly Timer[] }): void {
    for (const observer of this.#batchObservers) observer(box, batch, host.timers);
  }

  /**
   * The hooks for one host.
   *
   * @param isWhole Whether all agents of the box can be inspected now.
   * @param also Further hooks of that host.
   */
  actingOn(box: BoxId, isWhole: () => boolean, also?: Acting): Acting {
    const observers = this.#observers;
    const started = new Set<AgentId>();
    let actingAgent: AgentId;
    let endStep: (() => void) | undefined;
    return {
      begin: (agent, step) => {
        also?.begin(agent);
        actingAgent = agent;
        endStep = step && this.#onStep?.(box, step as RecordingContext);
        if (observers.length === 0 || started.has(agent)) return;
        started.add(agent);
        this.#isNotifying = true;
        for (const observer of observers) observer.starting?.(box, agent);
        this.#isNotifying = false;
      },
      end: () => {
        also?.end();
        endStep?.();
        if (observers.length === 0 || !isWhole()) return;
        this.#isNotifying = true;
        for (const observer of observers) observer.ended(box, actingAgent);
        this.#isNotifying = false;
      },
      onSetTimer: (agent, name, ms) => {
        for (const observer of this.#timerObservers) observer.set?.(agent, name, ms);
      },
      onFireTimer: (agent, name) => {
        for (const observer of this.#timerObservers) observer.fired?.(agent, name);
      },
      inner: () => this.actingOn(box, isWhole),
    };
  }
}
