// Sections 5.3 and 5.4. Several more faults must follow before a wrong step loses a write, so this
// checks each change of a log or a commit index.

import { defineInvariant } from "ovid/sim";
import { changedServers, isMajority, type Server, serversIn, type Steps } from "./cluster.ts";
import { termAt } from "./server.ts";

/** A log as the terms of its entries. An index and a term identify an entry. */
type Terms = readonly number[];

interface Memory {
  readonly steps: Steps;
  readonly logs: Map<string, Terms>;
  /** The latest log of each term's leader. */
  readonly leaderLogs: Map<number, Terms>;
  /** How much of its leader's log a follower has held, by its id and the term. */
  readonly matches: Map<string, number>;
  committed: Terms;
}

/** How many entries two logs share before their first difference. */
function sharedLength(a: Terms, b: Terms): number {
  const index = a.findIndex((term, i) => term !== b[i]);
  return index < 0 ? a.length : index;
}

/** Checks how a server has changed its log, and returns the log. */
function checkLog({ id, state }: Server, { logs, leaderLogs, matches }: Memory): Terms {
  const { currentTerm, log } = state.durable;
  const before = logs.get(id) ?? [];
  const isSame = log.length === before.length && log.at(-1)?.term === before.at(-1);
  const after = isSame ? before : log.map(({ term }) => term);
  const kept = sharedLength(before, after);
  logs.set(id, after);
  if (state.role === "leader") {
    if (kept < before.length) throw new Error(`${id} removes entry ${kept + 1} while it leads`);
    leaderLogs.set(currentTerm, after);
    return after;
  }
  const leaderLog = leaderLogs.get(currentTerm) ?? [];
  const leader = `the leader of term ${currentTerm}`;
  if (kept < sharedLength(before, leaderLog)) {
    throw new Error(`${id} removes entry ${kept + 1}, which ${leader} has too`);
  }
  const matching = sharedLength(after, leaderLog);
  if (kept < after.length && matching < after.length) {
    throw new Error(`${id} stores entries, but differs from ${leader} at entry ${matching + 1}`);
  }
  matches.set(`${id} ${currentTerm}`, matching);
  return after;
}

function checkMatchIndex({ id, state }: Server, { matches }: Memory): void {
  const { currentTerm } = state.durable;
  for (const [peer, index] of state.matchIndex) {
    if (peer === id || index <= (matches.get(`${peer} ${currentTerm}`) ?? 0)) continue;
    throw new Error(
      `${id} has matchIndex ${index} for ${peer}, which has not stored that entry as a ` +
        `follower in term ${currentTerm}`,
    );
  }
}

function checkCommit({ id, state }: Server, log: Terms, memory: Memory): void {
  const { role, commitIndex: index, durable: { currentTerm } } = state;
  const { steps, committed } = memory;
  if (index <= sharedLength(log, committed)) return;
  const commits = `${id} commits entry ${index}`;
  if (index > log.length) throw new Error(`${commits}, which it does not have`);
  if (sharedLength(log, committed) < committed.length) {
    throw new Error(`${commits}, but its log differs from the committed entries`);
  }
  if (role !== "leader") throw new Error(`${commits} before any leader has`);
  const term = termAt(state, index);
  const holders = 1 +
    [...state.matchIndex].filter(([peer, last]) => peer !== id && last >= index).length;
  if (!isMajority(holders, steps)) {
    throw new Error(
      `${commits}, which by matchIndex is on only ${holders} of ${steps.size} servers`,
    );
  }
  // Section 5.4.2 allows one exception: an old entry that is stored on every server.
  if (term !== currentTerm && holders < steps.size) {
    throw new Error(`${commits} of term ${term} by counting its copies in term ${currentTerm}`);
  }
  memory.committed = log.slice(0, index);
}

export default defineInvariant({
  doc: "Followers copy their leader's log, and an entry is committed only once it cannot be lost.",
  memory: (): Memory => ({
    steps: new Map(),
    logs: new Map(),
    leaderLogs: new Map(),
    matches: new Map(),
    committed: [],
  }),
  always(view, memory) {
    for (const server of changedServers(view, memory.steps)) {
      if (server.state.role === "leader") checkMatchIndex(server, memory);
      checkCommit(server, checkLog(server, memory), memory);
    }
  },
  eventually(view, { steps, committed: { length } }) {
    const informed = serversIn(view).filter(({ state }) => state.commitIndex >= length);
    return isMajority(informed.length, steps) || `no majority has commitIndex ${length}`;
  },
});
