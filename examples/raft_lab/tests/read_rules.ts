// Section 8. A read that is answered too early usually has the right value anyway, so this checks
// what the leader could know when it answered.

import { defineInvariant } from "ovid/sim";
import { changedServers, isMajority, type Server, type Steps } from "./cluster.ts";
import { type Read, termAt } from "./server.ts";

interface Memory {
  readonly steps: Steps;
  /** Counts the steps of all servers. The times below are values of it. */
  time: number;
  /** When each read first reached each server. */
  readonly arrivals: Map<string, number>;
  /** For each leader, when each follower last got its `appendEntries`. */
  readonly contacts: Map<string, Map<string, number>>;
  readonly logLengths: Map<string, number>;
}

function keyOf(server: string, { client, id }: Read): string {
  return `${server} ${client} ${id}`;
}

function hasCommittedInTerm({ state }: Server): boolean {
  return termAt(state, state.commitIndex) === state.durable.currentTerm;
}

function checkAnswer(server: Server, read: Read, { steps, arrivals, contacts }: Memory): void {
  const answers = `${server.id} answers read ${read.id} of ${read.client}`;
  if (!hasCommittedInTerm(server)) {
    throw new Error(`${answers} before it has committed an entry of its term`);
  }
  const arrival = arrivals.get(keyOf(server.id, read)) ?? Infinity;
  const later = [...contacts.get(server.id)?.values() ?? []].filter((time) => time > arrival);
  if (!isMajority(later.length + 1, steps)) {
    throw new Error(
      `${answers}, but no majority has confirmed it as leader since the read arrived`,
    );
  }
}

export default defineInvariant({
  doc: "A read waits for a commit in the leader's term, and for a new round of heartbeats.",
  memory: (): Memory => ({
    steps: new Map(),
    time: 0,
    arrivals: new Map(),
    contacts: new Map(),
    logLengths: new Map(),
  }),
  always(view, memory) {
    const { steps, arrivals, contacts, logLengths } = memory;
    for (const server of changedServers(view, steps)) {
      const { id, state: { step: { read, leader, answered }, durable: { log } } } = server;
      const time = ++memory.time;
      if (leader !== null) contacts.set(leader, (contacts.get(leader) ?? new Map()).set(id, time));
      if (read !== null && !arrivals.has(keyOf(id, read))) arrivals.set(keyOf(id, read), time);
      if (read !== null && log.length > (logLengths.get(id) ?? 0) && hasCommittedInTerm(server)) {
        throw new Error(`${id} appends an entry for a read, though it has committed in its term`);
      }
      logLengths.set(id, log.length);
      for (const each of answered) checkAnswer(server, each, memory);
    }
  },
});
