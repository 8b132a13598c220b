// Section 5.2: heartbeats prevent new elections.

import { defineInvariant } from "ovid/sim";
import { changedServers, isMajority, serversIn, type Steps } from "./cluster.ts";

const stableMs = 1000;

export default defineInvariant({
  doc: "After the faults, a leader keeps a majority in its term for a second.",
  memory: () => ({ steps: new Map() as Steps, term: 0, since: 0 }),
  always(view, { steps }) {
    changedServers(view, steps);
  },
  eventually(view, memory) {
    const states = serversIn(view).map(({ state }) => state);
    const terms = states.map(({ durable }) => durable.currentTerm);
    const term = states.find(({ role, durable }) =>
      role === "leader" &&
      isMajority(terms.filter((each) => each === durable.currentTerm).length, memory.steps)
    )?.durable.currentTerm;
    if (term === undefined) return "no leader has a majority in its term";
    if (term !== memory.term) Object.assign(memory, { term, since: view.now });
    return view.now - memory.since >= stableMs || `elections go on, now in term ${term}`;
  },
});
