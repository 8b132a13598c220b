// The graceful stop of a box: first its running activities end, and then its agents hand over.

import { attemptsMsMax, drain } from "../core/host/drain.ts";
import { stopMsMax } from "../core/contract/agent.ts";
import type { Host } from "../core/host/host.ts";
import type { AgentId } from "../core/id.ts";
import type { Clock } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";
import type { BoxLog } from "./box_options.ts";
import type { ActivityRunner } from "./devices/activities.ts";

export interface GracefulStopOptions {
  readonly host: Host;
  readonly activities: ActivityRunner;
  readonly clock: Clock;
  readonly log: BoxLog;
}

export class GracefulStop {
  readonly #options: GracefulStopOptions;
  readonly #closed = new AbortController();
  #drained: Promise<void> | undefined;
  /** Whether the agents have been told to stop. */
  handsOver = false;

  constructor(options: GracefulStopOptions) {
    this.#options = options;
  }

  /** Starts no further attempt, and waits a limited time for the results of those that run. */
  drain(): Promise<void> {
    return this.#drained ??= this.#drain();
  }

  async #drain(): Promise<void> {
    const { host, activities, clock, log } = this.#options;
    const { signal } = this.#closed;
    const hasAttempts = () => activities.count > 0;
    activities.admitOnly([]);
    if (hasAttempts()) {
      log.info(`waits up to ${attemptsMsMax} ms for running activities: ${activities.count}`);
    }
    for (const ms of drain(host, { now: () => clock.now(), hasAttempts })) {
      await pause(ms, signal, clock);
      if (signal.aborted) return;
    }
    if (hasAttempts()) {
      log.warn(`activities that have not ended, and will run again: ${activities.count}`);
    }
  }

  /** @param stop Tells an agent to stop, and resolves when it has ended. */
  async handOver(
    agents: readonly AgentId[],
    stop: (agent: AgentId) => Promise<void>,
  ): Promise<void> {
    const { activities, clock } = this.#options;
    this.handsOver = true;
    // An agent may need an activity in its `onStop`.
    activities.admitOnly(agents);
    const over = new AbortController();
    const signal = AbortSignal.any([over.signal, this.#closed.signal]);
    await Promise.race([Promise.all(agents.map(stop)), pause(stopMsMax, signal, clock)]);
    over.abort();
  }

  /** Ends all waiting, and aborts the attempts that still run. */
  close(): void {
    this.#closed.abort();
    this.#options.activities.close();
  }
}
