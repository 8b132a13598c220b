// What every step of a lease works with.

import { z } from "zod";
import type { AgentId } from "../../core/id.ts";
import type { ContextOf } from "../../core/contract/agent.ts";
import { agentIdAttr } from "../ids.ts";
import type { DeepReadonly } from "../../core/data/data.ts";
import { leaseMsMax, type LeaseProtocol, nodesMax } from "./protocol.ts";
import type { LeaseRules } from "./rules.ts";
import type { LeaseState } from "./state.ts";

const duration = z.int().min(1).max(leaseMsMax);

/** The attrs of a lease in a grid. */
export const leaseAttrs = {
  nodes: z.array(agentIdAttr).min(1).max(nodesMax).refine(
    (nodes) => new Set(nodes).size === nodes.length,
    "expected each node once",
  )
    .describe(
      "All nodes, this one included, each with the same attrs; a majority of them grants the lease",
    ),
  leaseMs: duration.default(3000)
    .describe("How long a lease lasts unless it is renewed"),
  maxLeaseMs: duration.default(3000)
    .describe(
      "The longest lease of any node; a node that has just started grants none for that long",
    ),
  bootstrap: z.boolean().default(false)
    .describe(
      "Whether this is its first start; if all nodes say so, they grant a lease at once. Ovid sets it for a new Gobby",
    ),
  renewMs: duration.optional()
    .describe("How often the owner renews; by default, three times per lease"),
  roundMs: duration.default(200)
    .describe(
      "How long to wait for a majority before trying again; longer if the nodes are far apart",
    ),
  retryMs: duration.default(50)
    .describe(
      "How long to wait after a rival's attempt or lease before trying again; best above two round trips",
    ),
  clockDriftPpm: z.int().min(0).max(500_000).default(10_000)
    .describe("The largest error of any node's clock, in millionths"),
};

type LeaseAttrs = DeepReadonly<z.infer<z.ZodObject<typeof leaseAttrs>>>;

export const leaseWithinMax = z.refine<Pick<LeaseAttrs, "leaseMs" | "maxLeaseMs">>(
  ({ leaseMs, maxLeaseMs }) => leaseMs <= maxLeaseMs,
  { error: "expected no lease longer than the longest", path: ["leaseMs"] },
);

/** How long after its last request the owner renews the lease. */
export const renewMsOf = ({ renewMs, leaseMs }: LeaseAttrs): number =>
  renewMs ?? Math.ceil(leaseMs / 3);

/** The options of a lease. They should be the same on all nodes. Each node is an acceptor, and a proposer if it wants the lease. */
export interface LeaseOptions extends LeaseAttrs {
  /**
   * While the nodes change: a lease needs a majority of each of these, and only nodes of the last one ask for it.
   * Default: all nodes.
   */
  readonly electorates?: readonly (readonly AgentId[])[] | undefined;
  /**
   * Grows whenever the electorates may have changed. An acceptor ignores a proposer of an earlier era, whose majorities
   * may share no node with the present ones.
   */
  readonly era?: number | undefined;
  /** Whether the acceptor answers no request, since `nodes` and `era` may be out of date. */
  readonly abstains?: boolean;
}

/** What a lease needs from the agent that embeds it. A monotonic clock that drifts is safe, but not one that jumps. */
export type LeaseContext = Pick<
  ContextOf<{ protocol: LeaseProtocol; timers: readonly ["lease"] }>,
  "self" | "from" | "now" | "wallNow" | "random" | "sendTo" | "setTimer" | "clearTimer" | "note"
>;

export interface LeaseStep {
  readonly state: LeaseState;
  readonly ctx: LeaseContext;
  readonly options: LeaseOptions;
  readonly rules: LeaseRules;
}

/** How many more acceptors a lease needs beside these; 0 or less if they are enough. */
export function missingBeside(
  { options, rules }: LeaseStep,
  acceptors: readonly AgentId[],
): number {
  const { nodes, electorates = [nodes] } = options;
  return Math.max(
    ...electorates.map((electorate) =>
      rules.majority(electorate.length) -
      acceptors.filter((node) => electorate.includes(node)).length
    ),
  );
}
