// PaxosLease with one broken rule at a time: mistakes that the paper warns of, others that were described since, and
// those that are easy to make. Each must be caught.

import { makeLeaseNode } from "../../agents/lease/node.ts";
import { type LeaseRules, leaseRules } from "../../agents/lease/rules.ts";
import { leaseScenario } from "../../sim/scenarios/lease/scenario.ts";
import { withAgents } from "../rigs/with_agents.ts";
import type { Canary } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<LeaseRules> } = {
  "a lease counted from its acceptance": { countedFrom: (_attempt, now) => now },
  "a renewal counted from its acceptance": {
    countedFrom: ({ askedAt, renews }, now) => renews ? now : askedAt,
  },
  "an acceptor that votes as soon as it has started": { firstVoteAt: (startedAt) => startedAt },
  "an owner that takes clocks for right": { countedMs: (leaseMs) => leaseMs },
  "an acceptor that forgets its promise": { promisedAfter: () => undefined },
  "an acceptor that replaces leases and forgets its promise": {
    promisedAfter: () => undefined,
    mayReplace: () => true,
  },
  "an acceptor that is always open, and replaces leases": {
    isOpen: () => true,
    mayReplace: () => true,
  },
  "a majority of answers, not of acceptors": {
    countAnswer: (answered, from) => [...answered, from],
  },
  "a majority that is half": { majority: (nodes) => Math.ceil(nodes / 2) },
  "a release that frees the lease of another": { isReleased: () => true },
  "a release that frees a later lease": {
    isReleased: (accepted, released) => accepted.node === released.node,
  },
  "an owner that owns on after its release": { ownedAfterRelease: (owned) => owned },
  "an acceptor whose lease ends early": {
    isOver: ({ until }, now) => now >= until - 20,
  },
};

export const leaseCanaries: readonly Canary[] = Object.entries(breaches).map(([name, breach]) => ({
  name,
  scenario: withAgents(leaseScenario, makeLeaseNode({ ...leaseRules, ...breach })),
}));
