// What the host, the box and the simulator may know of an executor's state. The scheduler asks for a
// view with each message, so a view computes only what is read.

import type { FlushPressure, InnerView } from "../../../core/contract/definition.ts";
import type { Host } from "../../../core/host/host.ts";
import type { Executor, UncommittedStep } from "./executor_state.ts";

export class ExecutorView implements InnerView<Host> {
  readonly #state: Executor;

  constructor(state: Executor) {
    this.#state = state;
  }

  get host(): Host | undefined {
    const { phase } = this.#state;
    return "host" in phase ? phase.host : undefined;
  }

  get isIdle(): boolean {
    return this.#state.phase.status === "idle";
  }

  get isActing(): boolean {
    return this.#state.phase.status === "acting";
  }

  get term(): number {
    return this.#state.term;
  }

  get isCommitted(): boolean {
    return this.#state.committing === undefined && !this.#state.gathers;
  }

  get isBlocked(): boolean {
    return this.#state.waiting !== undefined;
  }

  get pressure(): FlushPressure | undefined {
    const { phase } = this.#state;
    return "overlay" in phase ? phase.overlay?.pressure : undefined;
  }

  uncommittedSteps(): UncommittedStep[] {
    const { committing, held } = this.#state;
    return [...committing?.steps ?? [], ...held].filter(({ records }) => records.length > 0);
  }
}
