// Backpressure: a box stops running handlers while its disk or a link is behind, even if it has
// processor time left. The inputs then stay in the backlogs (scheduling/backlog.ts), which are
// bounded, and which refuse requests that would wait too long.

import type { AgentId } from "../id.ts";

/**
 * How many characters may wait for an fsync before backpressure begins: records and messages for
 * agents, only records for replicas. Replicas have the higher limit, so that the agents on a
 * leader's box slow down first.
 */
export const unsyncedLengthMax = { agents: 8 << 20, replicas: 16 << 20 } as const;

/** How often a box checks whether backpressure has ended. */
export const recheckMs = 5;

/**
 * Lets a host ask its driver whether the disk or a link is overloaded.
 *
 * @internal
 */
export interface Backpressure {
  /**
   * Whether too much waits for an fsync. If so, agents run no handlers, or replicas accept no log
   * entries, depending on `writers`.
   */
  isDiskBehind(writers: keyof typeof unsyncedLengthMax): boolean;
  /** Whether the link to this agent or client is so far behind that answers would only queue. */
  isCongested(receiver: AgentId): boolean;
  /**
   * Warns the other boxes that this box is processing a large value, and may be silent meanwhile.
   */
  readonly warnOfBulk?: (() => void) | undefined;
}

export const noBackpressure: Backpressure = { isDiskBehind: () => false, isCongested: () => false };
