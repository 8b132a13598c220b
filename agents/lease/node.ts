// An agent that is only an acceptor and a proposer of one lease. It acquires and releases the lease, and says who owns
// it.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { agentIdAttr } from "../ids.ts";
import {
  acquire,
  advance,
  hasLeft,
  knownOwner,
  leave,
  ownedLease,
  release,
  restMs,
  startLease,
  takeMessage,
} from "./lease.ts";
import { leaseMsMax, leaseNodeProtocol, nodesMax } from "./protocol.ts";
import { type LeaseRules, leaseRules } from "./rules.ts";
import { checkLease, newLeaseState } from "./state.ts";
import type { LeaseStep } from "./step.ts";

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
    .describe("How long to wait for a majority before trying again"),
  retryMs: duration.default(50)
    .describe(
      "How long to wait after a rival's attempt or lease before trying again; longer than two round trips",
    ),
  clockDriftPpm: z.int().min(0).max(500_000).default(10_000)
    .describe("The largest error of any node's clock, in millionths"),
};

const nodeAttrs = z.strictObject({
  ...leaseAttrs,
  wants: z.boolean().default(true)
    .describe("Try to get the lease from the start, not only when told to acquire it"),
}).refine(({ leaseMs, maxLeaseMs }) => leaseMs <= maxLeaseMs, {
  error: "expected no lease longer than the longest",
  path: ["leaseMs"],
});

const parts = {
  attrs: nodeAttrs,
  protocol: leaseNodeProtocol,
  timers: ["lease"],
  devices: ["terminal"],
  init: () => ({ lease: newLeaseState() }),
} as const;

type NodeState = StateOf<typeof parts>;
type NodeContext = ContextOf<typeof parts>;

const usage = "expected ACQUIRE, RELEASE or OWNER";

/**
 * Makes the agent type `lease_node`, whose agents compete for one lease.
 *
 * @param rules Default: the rules of the protocol. A test can break a single rule to check that the error is noticed.
 */
export function makeLeaseNode(rules: LeaseRules = leaseRules): AgentDefinition {
  /** Runs `act` on a node, and everything that is due before and after it. */
  function step(state: NodeState, ctx: NodeContext, act: (step: LeaseStep) => void): void {
    const { renewMs, ...attrs } = ctx.attrs;
    const options = { ...attrs, renewMs: renewMs ?? Math.ceil(attrs.leaseMs / 3) };
    const taken: LeaseStep = { state: state.lease, ctx, options, rules };
    advance(taken);
    act(taken);
    advance(taken);
    if (hasLeft(taken)) return ctx.stop();
    const ms = restMs(taken);
    if (ms === undefined) ctx.clearTimer("lease");
    else ctx.setTimer("lease", ms);
  }

  function onMessage(
    state: NodeState,
    message: Parameters<typeof takeMessage>[2],
    ctx: NodeContext,
  ): void {
    step(state, ctx, (taken) => takeMessage(taken, ctx.from, message));
  }

  return defineAgent({
    ...parts,
    type: "lease_node",
    doc:
      "Owns a lease that at most one node has at any time, or waits for it: PaxosLease, without a disk.",
    fromClients: ["acquire", "release", "locate"],
    start(state, ctx) {
      step(state, ctx, (taken) => {
        startLease(taken);
        if (ctx.attrs.wants) acquire(taken);
      });
    },
    on: {
      prepareRequest: onMessage,
      prepareResponse: onMessage,
      proposeRequest: onMessage,
      proposeResponse: onMessage,
      released: onMessage,
      rollCall: onMessage,
      present: onMessage,
      acquire: (state, _message, ctx) => step(state, ctx, acquire),
      release: (state, _message, ctx) => step(state, ctx, release),
      locate(state, _message, ctx) {
        step(state, ctx, (taken) => ctx.reply({ type: "owner", ...knownOwner(taken) }));
      },
    },
    onTimer: {
      lease: (state, ctx) => step(state, ctx, () => {}),
    },
    onDevice: {
      terminal(state, event, ctx) {
        if (event.type !== "line") return;
        const print = (text: string) => ctx.output("terminal", { type: "print", text });
        const word = event.text.trim().toUpperCase();
        step(state, ctx, (taken) => {
          if (word === "ACQUIRE") acquire(taken);
          else if (word === "RELEASE") release(taken);
          else if (word === "OWNER") print(knownOwner(taken).owner ?? "no owner");
          else if (word !== "") print(usage);
        });
      },
    },
    onStop: (state, ctx) => step(state, ctx, leave),
    status: ({ lease }, ctx) => ({ owns: ownedLease(lease, ctx) !== undefined }),
    check: ({ lease }) => checkLease(lease),
  });
}

/** The built-in `lease_node`. */
export const leaseNode = makeLeaseNode();
