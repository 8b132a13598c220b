// Your part of the Raft lab. The handout describes the stages, and server.ts has the messages, the
// state, `termAt` and `answerRead`.

import type { AgentId } from "ovid";
import { defineServer } from "./server.ts";

/** A timer that is set to a range fires at a random time within it. */
const electionMs = [150, 300] as const;

/** Your volatile state. Add the fields that you need; handlers find them in `state`. */
interface Own {
  votes: Set<AgentId>;
}

export default defineServer<Own>({
  init: () => ({ votes: new Set() }),

  start(_state, ctx) {
    ctx.setTimer("election", electionMs);
  },

  onElectionTimer(_state, _ctx) {
    // Stage 1: become a candidate in the next term, and ask for votes.
  },

  onHeartbeatTimer(_state, _ctx) {
    // Stage 1: send `appendEntries` to each peer.
    // Stage 2: include the entries that the peer lacks.
  },

  onRequestVote(_state, _request, _ctx) {
    // Stage 1: grant or refuse the vote.
    // Stage 2: compare the candidate's log with your own.
  },

  onVote(_state, _reply, _ctx) {
    // Stage 1: become the leader once a majority has voted for you.
  },

  onAppendEntries(_state, _request, _ctx) {
    // Stage 1: follow the leader.
    // Stage 2: check and store its entries, and advance `commitIndex`.
  },

  onAppended(_state, _reply, _ctx) {
    // Stage 1: step down if the peer is in a later term.
    // Stage 2: advance `matchIndex` and `commitIndex`.
    // Stage 4: answer the reads that are now safe.
  },

  onWrite(_state, _write, _ctx) {
    // Stage 2: as the leader, append the write to the log.
  },

  onRead(_state, _read, _ctx) {
    // Stage 4: as the leader, keep the read, and confirm that you still lead.
  },
});
