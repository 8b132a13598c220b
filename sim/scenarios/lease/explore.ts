// The subject `lease` of `ovid explore`: three nodes, two of which want the lease, in every order
// of messages, timers and crashes, with clocks that are as wrong as allowed.

import { leaseNode } from "../../../agents/lease/node.ts";
import type { LeaseState } from "../../../agents/lease/state.ts";
import type { Subject } from "../../explore/explore.ts";
import { Clock } from "../../world/clock.ts";
import type { BoxStep } from "../../explore/state.ts";
import { gridOf } from "../suite.ts";

/**
 * When each node that believes it owns the lease will stop believing so, in microseconds of true
 * time.
 */
type LeaseSeen = Readonly<Record<string, number>>;

const clockDriftPpm = 100_000;

const attrs = {
  nodes: ["n1", "n2", "n3"],
  leaseMs: 100,
  maxLeaseMs: 100,
  // These times are so long that no node renews or abandons an attempt: the subject explores the
  // end of a lease.
  renewMs: 1000,
  roundMs: 300,
  retryMs: 10,
  clockDriftPpm,
  wants: false,
};

/**
 * The first node to ask has a slow clock, and the others have fast ones. That is the worst case for
 * overlapping leases.
 */
const clocks: ReadonlyMap<string, Clock> = new Map([
  ["n1", new Clock(() => 0, 0, -clockDriftPpm)],
  ["n2", new Clock(() => 0, 0, clockDriftPpm)],
  ["n3", new Clock(() => 0, 0, clockDriftPpm)],
]);

/** The subject `lease`: at most one owner at any true time. */
export const leaseSubject: Subject<LeaseSeen> = {
  name: "lease",
  doc: "Three nodes, two of which want the lease, one clock slow and two fast",
  grid: gridOf(attrs.nodes, (id) => ({ type: "lease_node", box: id, attrs })),
  definitions: [leaseNode],
  clocks,
  // By this time all nodes have waited out a maximum lease, even the one with the slow clock.
  typedAtMs: 120,
  victims: attrs.nodes,
  lines: [["n1", "acquire"], ["n2", "acquire"]],
  bounds: { losses: 0, timers: 1, crashes: 1, depth: 100, states: 1_000_000 },
  seen: {},
  judge: judgeLease,
};

function judgeLease(
  seen: LeaseSeen,
  { to: { agents, box, now, up } }: BoxStep,
  violated: (what: string) => never,
): LeaseSeen {
  const reachedUs = (ms: number) => clocks.get(box)?.reaches(ms) ?? 0;
  const nowUs = reachedUs(now);
  const owners: Record<string, number> = {};
  for (const [agent, endUs] of Object.entries(seen)) {
    // Drop expired owners, so that more states are equal. A crash does not advance time, so it
    // expires none.
    if (agent !== box && (!up || endUs > nowUs)) owners[agent] = endUs;
  }
  for (const [agent, { state }] of agents) {
    // Every agent of this grid is a lease_node.
    const { proposer: { owned } } = (state as { readonly lease: LeaseState }).lease;
    const endUs = owned === undefined ? 0 : reachedUs(owned.until);
    if (endUs <= nowUs) continue;
    const [other] = Object.keys(owners);
    if (other !== undefined) violated(`${agent} owns the lease while ${other} does`);
    owners[agent] = endUs;
  }
  return owners;
}
