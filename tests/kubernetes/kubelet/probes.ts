// Probes a running container, with the periods and thresholds of its manifest once it has been ready.

import { setTimeout as sleep } from "node:timers/promises";
import type { Container, Probe } from "kubernetes-types/core";

/** The period of probes until a container is first ready. It is shorter than the manifest's, so rollouts are faster. */
const startPeriodMs = 500;
/** The time limit of every probe. The manifest's is too short for an old release that runs from its sources. */
export const probeSecondsMax = 30;

export interface ProbeOptions {
  readonly address: string;
  /** Runs a command in the container, and returns whether it has succeeded. */
  readonly execute: (command: string[]) => Promise<boolean>;
  readonly hasStarted: () => boolean;
  readonly report: (isReady: boolean) => void;
  /** Ends the probing. The liveness probe aborts it when that fails. */
  readonly stop: AbortController;
}

export async function probeUntilStop(container: Container, options: ProbeOptions): Promise<void> {
  const { ports, startupProbe, readinessProbe, livenessProbe } = container;
  const { address, execute, hasStarted, report, stop } = options;
  const rest = (ms: number) => sleep(ms, true, { signal: stop.signal }).catch(() => false);

  async function passes({ exec, httpGet }: Probe = {}): Promise<boolean> {
    if (exec?.command !== undefined) return await execute(exec.command);
    if (httpGet === undefined) return hasStarted();
    const port = ports?.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port;
    const signal = AbortSignal.timeout(1000 * probeSecondsMax);
    return await fetch(`http://${address}:${port}${httpGet.path}`, { signal })
      .then((answer) => answer.text().then(() => answer.ok)).catch(() => false);
  }

  /** Tells after each probe whether too many have failed in a row. */
  async function watch(probe: Probe | undefined, tell: (hasFailed: boolean) => void) {
    const { periodSeconds = 10, failureThreshold = 3 } = probe ?? {};
    for (let failures = 0; await rest(1000 * periodSeconds);) {
      failures = await passes(probe) ? 0 : failures + 1;
      tell(failures >= failureThreshold);
    }
  }

  for (const probe of [startupProbe, readinessProbe]) {
    while (!await passes(probe)) if (!await rest(startPeriodMs)) return;
  }
  report(true);
  await Promise.all([
    watch(readinessProbe, (hasFailed) => report(!hasFailed)),
    watch(livenessProbe, (hasFailed) => hasFailed && stop.abort()),
  ]);
}
