// Sections 5.2 and 5.4.1. A wrong vote seldom leads to two leaders, so this checks each vote.

import { defineInvariant } from "ovid/sim";
import { changedServers, isMajority, type Server, type Steps } from "./cluster.ts";
import { termAt } from "./server.ts";

/** A stored vote, with the end of the voter's log at that time. */
interface Vote {
  readonly candidate: string;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

interface Election {
  readonly votes: Map<string, Vote>;
  leader?: string;
}

function checkVote({ id, state }: Server, { votes, leader }: Election): void {
  const { currentTerm, votedFor, log } = state.durable;
  const earlier = votes.get(id)?.candidate;
  if (earlier !== undefined && earlier !== votedFor && leader !== votedFor) {
    throw new Error(`${id} takes back its vote for ${earlier} in term ${currentTerm}`);
  }
  if (earlier !== undefined || votedFor === null) return;
  const own = { candidate: votedFor, lastIndex: log.length, lastTerm: termAt(state, log.length) };
  votes.set(id, own);
  const other = votes.get(votedFor);
  // A vote for the server that has already won changes nothing.
  if (other === undefined || votedFor === leader) return;
  if ((other.lastTerm - own.lastTerm || other.lastIndex - own.lastIndex) < 0) {
    throw new Error(
      `${id} votes for ${votedFor}, whose log ends with entry ${other.lastIndex} of term ` +
        `${other.lastTerm}, though it has entry ${own.lastIndex} of term ${own.lastTerm}`,
    );
  }
}

export default defineInvariant({
  doc: "A server votes once a term, for an up-to-date log, and a leader has a majority's votes.",
  memory: () => ({
    steps: new Map() as Steps,
    terms: new Map<string, number>(),
    elections: new Map<number, Election>(),
  }),
  always(view, { steps, terms, elections }) {
    for (const server of changedServers(view, steps)) {
      const { id, state: { role, durable: { currentTerm: term } } } = server;
      if (term < (terms.get(id) ?? 0)) throw new Error(`${id} goes back to term ${term}`);
      terms.set(id, term);
      const election: Election = elections.get(term) ?? { votes: new Map() };
      elections.set(term, election);
      checkVote(server, election);
      if (role !== "leader" || election.leader === id) continue;
      const { length } = [...election.votes.values()].filter(({ candidate }) => candidate === id);
      if (!isMajority(length, steps)) {
        throw new Error(`${id} leads term ${term} with ${length} of ${steps.size} stored votes`);
      }
      election.leader = id;
    }
  },
});
