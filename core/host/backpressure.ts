// What makes the agents of a box wait even though it has time for them: a disk or a link that is behind. Their work then
// stays in the backlogs (scheduling/backlog.ts), which are bounded, and refuse the requests that wait too long.

import type { AgentId } from "../id.ts";

/** How many characters of records and of mail may wait for the disk. Replicas are allowed more, so that a leader slows down first. */
export const unsyncedLengthMax = { agents: 8 << 20, replicas: 16 << 20 } as const;

/** How often a box checks whether blocked work can go on. */
export const recheckMs = 5;

/** What a driver tells its host of the disk and the links. @internal */
export interface Backpressure {
  /** Whether agents must run no handlers, or replicas take no entries, until the disk has synced. */
  isDiskBehind(writers: keyof typeof unsyncedLengthMax): boolean;
  /** Whether answers for this agent or client would only pile up in a link. */
  isCongested(receiver: AgentId): boolean;
  /** Whether an agent's box is linked, and may be held up by large values. See `bulkGrace`. */
  readonly isBusy?: ((agent: AgentId) => boolean) | undefined;
  /** Tells the other boxes that this one works on a large value. */
  readonly warnOfBulk?: (() => void) | undefined;
}

export const noBackpressure: Backpressure = { isDiskBehind: () => false, isCongested: () => false };
