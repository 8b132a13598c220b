// An agent that is only an acceptor and a proposer of one lease. It acquires and releases the lease, and says who owns
// it.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import {
  acquire,
  advance,
  hasLeft,
  knownOwner,
  leaseHandlers,
  leave,
  ownsLease,
  release,
  setLeaseTimer,
  startLease,
} from "./lease.ts";
import { leaseNodeProtocol } from "./protocol.ts";
import { type LeaseRules, leaseRules } from "./rules.ts";
import { checkLease, newLeaseState } from "./state.ts";
import { leaseAttrs, type LeaseStep, leaseWithinMax } from "./step.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";

const nodeAttrs = z.strictObject({
  ...leaseAttrs,
  wants: z.boolean().default(true)
    .describe("Try to get the lease from the start, not only when told to acquire it"),
}).check(leaseWithinMax);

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
    const taken: LeaseStep = { state: state.lease, ctx, options: ctx.attrs, rules };
    advance(taken);
    act(taken);
    advance(taken);
    if (hasLeft(taken)) return ctx.stop();
    setLeaseTimer(taken);
  }

  return defineSystemAgent({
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
      ...leaseHandlers(step),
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
    status: ({ lease }, ctx) => ({ owns: ownsLease(lease, ctx) }),
    check: ({ lease }) => checkLease(lease),
  }, { skipsTurns: true, holdsLease: true });
}

/** The built-in `lease_node`. */
export const leaseNode = makeLeaseNode();
