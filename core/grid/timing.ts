// The timing of an agent with `boxes`. Its entry sets at most two times, and those of all its parts follow from them.

/**
 * The times that an agent's entry can set.
 *
 * @internal
 */
export interface Timing {
  /** How long its boxes wait for a silent leader before they elect another; default 1000, or 120 once its link has closed. */
  readonly electionTimeoutMs?: number;
  /** How long a leader may answer queries alone, which relies on clocks. Default: a round of heartbeats confirms them. */
  readonly leaseMs?: number;
}

/** The values that an entry may give them. */
export const timingRanges = {
  electionTimeoutMs: { minimum: 50, maximum: 60_000 },
  leaseMs: { minimum: 0, maximum: 60_000 },
} as const;

/** The defaults of a replica's attrs, which suit one data centre. */
export const replicaTimes = {
  viewChangeMs: 120,
  heartbeatMs: 25,
  resendMs: 40,
  /** No default: the length of a lease promise that states none. */
  leaseMs: 100,
} as const;

/**
 * Wait at least this long before suspecting a box whose link is open, unless its group sets a
 * timeout.
 */
export const openLinkMs = 1000;

/** The factor between a known pause of a box and the time for which it may then be silent. */
export const pauseMargin = 1.5;

/** The defaults of the attrs of a group's client. */
export const groupClientTimes = { retryMs: 60, retryMsMax: 500, deadlineMs: 10_000 } as const;

/** Scales a default time that must keep its proportion to the election timeout. */
export function scaledMs(
  ms: number,
  electionTimeoutMs: number = replicaTimes.viewChangeMs,
): number {
  return Math.round(ms * electionTimeoutMs / replicaTimes.viewChangeMs);
}

/** Scales a default interval between two sends. Tenfold is enough for any distance; more would only delay recovery. */
export function scaledIntervalMs(ms: number, electionTimeoutMs: number | undefined): number {
  return Math.min(10 * ms, scaledMs(ms, electionTimeoutMs));
}

type Times = Readonly<Record<string, number>>;

/** The attrs of an entry's replicas. An entry without times adds none, since they would change its stored fingerprint. */
export function replicaTimesOf({ electionTimeoutMs, leaseMs }: Timing): Times {
  if (electionTimeoutMs === undefined) return leaseMs === undefined ? {} : { leaseMs };
  // Heartbeats renew the lease.
  const renewalMs = leaseMs
    ? Math.max(replicaTimes.heartbeatMs, Math.floor(leaseMs / 4))
    : Infinity;
  return {
    viewChangeMs: electionTimeoutMs,
    heartbeatMs: Math.min(renewalMs, scaledIntervalMs(replicaTimes.heartbeatMs, electionTimeoutMs)),
    resendMs: scaledIntervalMs(replicaTimes.resendMs, electionTimeoutMs),
    ...leaseMs !== undefined && { leaseMs },
  };
}

/** The attrs of the clients by which an entry's executors reach its replicas. */
export function groupClientTimesOf({ electionTimeoutMs }: Timing): Times {
  if (electionTimeoutMs === undefined) return {};
  const retryMs = scaledIntervalMs(groupClientTimes.retryMs, electionTimeoutMs);
  return {
    retryMs,
    retryMsMax: Math.max(groupClientTimes.retryMsMax, 2 * retryMs),
    deadlineMs: Math.max(groupClientTimes.deadlineMs, 10 * electionTimeoutMs),
  };
}
