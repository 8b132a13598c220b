// Multi-Paxos with one broken rule at a time: the mistakes of a well-known implementation, those that the paper warns
// of, and those that are easy to make. Each must be caught.

import { bottom, compareBallots } from "../../agents/paxos/ballot.ts";
import { makePaxosMember, paxosMember } from "../../agents/built_in_replicas.ts";
import { type PaxosRules, paxosRules } from "../../agents/paxos/rules.ts";
import { paxosScenario, paxosScenarioOf } from "../../sim/scenarios/paxos/scenario.ts";
import { leaseCanaries } from "./group_lease.ts";
import { longLines } from "./long_lines.ts";
import { sharedCanaries } from "./shared_entry.ts";
import { type Canary, withLargeCheckpoints } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<PaxosRules> } = {
  "a lease read without the lease": { holdsLease: () => true },
  "a quorum counted on a set that is still being filled": { pollSize: ({ asked }) => asked.size },
  "a quorum that is half": { quorum: (size) => Math.ceil(size / 2) },
  "decisions that are said once": {
    announcement: (decided, announced) => decided > announced ? decided : 0,
  },
  "a promise that is not on disk": { promiseRecord: () => undefined },
  "what was accepted is gone after a restart": { acceptedAtStart: () => new Map() },
  "a late answer of an earlier ballot taken for pre-emption": {
    isPreempted: (own, heard) => compareBallots(heard, own) !== 0 && heard.round > bottom.round,
  },
  "pvalues merged without regard to their ballots": { latest: (_known, found) => found },
  "pvalues of which the first stays": { latest: (known, found) => known ?? found },
  "an acceptor that accepts in any ballot": { mayAccept: () => true },
  "an acceptor that promises any ballot": { mayPromise: () => true },
  "a leader that does not wait for what is decided": { mayLead: () => true },
  "a reconfiguration that takes effect at once": { firstSlotAfter: (slot) => slot + 1 },
  "a window without an end": { isInWindow: () => true },
  "what was accepted in any ballot taken for decided": {
    isDecision: (accepted) => accepted !== undefined,
  },
  "decisions taken wherever they begin": { fitting: (_decided, { values }) => [...values] },
  "a restarted empty acceptor that votes": { firstIncarnation: () => 0 },
  "sessions that forget the request": {
    remember: (sessions, mark, result) =>
      paxosRules.remember(sessions, { ...mark, request: mark.request - 1 }, result),
  },
};

const breaking = (breach: Partial<PaxosRules>) =>
  paxosScenarioOf(makePaxosMember({ rules: { ...paxosRules, ...breach } }));

export const paxosCanaries: readonly Canary[] = [
  ...Object.entries(breaches).map(([name, breach]) => ({ name, scenario: breaking(breach) })),
  {
    name: "a checkpoint that changes while it is encoded",
    scenario: withLargeCheckpoints(breaking({ mayCheckpoint: () => true })),
  },
  ...sharedCanaries(breaking),
  ...leaseCanaries(paxosMember, paxosScenarioOf, {
    promises: ["p2b", "pong"],
    elections: ["p1a"],
  }),
  { name: "answers before the sync", scenario: { ...paxosScenario, sendBeforeSync: true } },
  longLines(paxosScenarioOf(makePaxosMember(), makePaxosMember())),
];
