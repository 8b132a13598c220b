// A leader's state for the rounds of heartbeats that confirm reads: see read_rounds.ts.

import type { AgentId } from "../../core/id.ts";
import type { GroupMessage } from "./protocol.ts";

/** A read that waits at the leader, and the agent that gets its answer. */
export interface WaitingRead {
  readonly from: AgentId;
  readonly message: GroupMessage<"request"> | GroupMessage<"leaderRead">;
  /** The first round that begins after the read has arrived. */
  readonly round: number;
}

/** What a leader knows about its rounds. */
export interface ReadRounds {
  /** The numbers of the latest round that has begun, and of the latest that a quorum has echoed, or that no read needs. */
  begun: number;
  confirmed: number;
  /** The waiting reads in the order of their rounds; at most `waitingMax`. */
  readonly reads: Map<string, WaitingRead>;
  /** The latest round that each member has echoed in this view. */
  readonly echoed: Map<AgentId, number>;
  /** Whether each member that has reported in this view answers rounds. */
  readonly answers: Map<AgentId, boolean>;
  /** Whether the timer `round` is set. */
  isTimed: boolean;
}

export function newReadRounds(): ReadRounds {
  return {
    begun: 0,
    confirmed: 0,
    reads: new Map(),
    echoed: new Map(),
    answers: new Map(),
    isTimed: false,
  };
}
