// The safety properties of figure 3 of the Raft paper, for examples/own_agent/raft.ts.

import type { AgentDefinition } from "ovid";
import { defineInvariant } from "ovid/sim";

export const raftInvariant = (raft: AgentDefinition) =>
  defineInvariant({
    doc: "A term has one leader, which has all committed entries, and those never change.",
    memory: () => ({ leaders: new Map(), committed: [] }),
    always(view, { leaders, committed }) {
      for (const { id, state: { role, commit, durable: { term, log } } } of view.of(raft)) {
        while (committed.length < Math.min(commit, log.length)) {
          committed.push({ term: log[committed.length].term, committedIn: term });
        }
        if (log[commit - 1]?.term !== committed[commit - 1]?.term) {
          throw new Error(`${id} has committed another entry ${commit}`);
        }
        if (role !== "leader") continue;
        if (leaders.getOrInsert(term, id) !== id) throw new Error(`Term ${term} has two leaders`);
        const last = committed.findLastIndex(({ committedIn }) => committedIn <= term);
        if (log[last]?.term !== committed[last]?.term) {
          throw new Error(`${id} leads without the committed entry ${last + 1}`);
        }
      }
    },
  });
