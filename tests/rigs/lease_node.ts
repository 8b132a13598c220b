// One lease node in a rig, and the messages that its peers would send it.

import { assert } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { agentId } from "../../core/id.ts";
import { type Rig, rig } from "../../sim/rig/rig.ts";
import { leaseNode } from "../../agents/lease/node.ts";
import type { LeaseBallot } from "../../agents/lease/protocol.ts";
import type { LeaseState } from "../../agents/lease/state.ts";

export const times = { leaseMs: 100, maxLeaseMs: 110, renewMs: 40, roundMs: 20, retryMs: 5 };

/** The node n1 of `count` nodes. It does not want the lease yet, and its acceptor already votes. */
export function nodeOf(count = 3, attrs: Parameters<typeof rig>[1] = {}): Rig {
  const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const node = rig(leaseNode, {
    id: "n1",
    attrs: { nodes, ...times, clockDriftPpm: 0, wants: false },
    peers: [...nodes, "asker"],
    ...attrs,
  });
  node.advance(times.maxLeaseMs);
  return node;
}

export function leaseOf(node: Rig): LeaseState {
  return (node.state as unknown as { readonly lease: LeaseState }).lease;
}

/** The ballot of the node's current attempt. */
export function ballotOf(node: Rig): LeaseBallot {
  const ballot = leaseOf(node).proposer.attempt?.ballot;
  assert(ballot !== undefined, "the node asks for the lease");
  return ballot;
}

export const open = (ballot: LeaseBallot) => ({
  type: "prepareResponse",
  ballot,
  answer: { kind: "open" },
});
export const held = (ballot: LeaseBallot, leftMs: number) => ({
  type: "prepareResponse",
  ballot,
  answer: { kind: "held", leftMs, number: 0 },
});
export const refused = (ballot: LeaseBallot, number: number) => ({
  type: "prepareResponse",
  ballot,
  answer: { kind: "refused", number },
});
export const accepted = (ballot: LeaseBallot, yes = true, number = 0) => ({
  type: "proposeResponse",
  ballot,
  accepted: yes,
  number,
});
export const foreign = (number: number, life = 7): LeaseBallot => ({
  number,
  node: agentId("n2"),
  life,
});
export const prepare = (ballot: LeaseBallot, leaseMs = 100): AnyMessage => ({
  type: "prepareRequest",
  ballot,
  leaseMs,
});
export const propose = (ballot: LeaseBallot, leaseMs = 100): AnyMessage => ({
  type: "proposeRequest",
  ballot,
  leaseMs,
});

export function own(node: Rig): LeaseBallot {
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", open(ballot));
  node.deliver("n2", accepted(ballot));
  return ballot;
}

export function isOwner(node: Rig): boolean {
  node.take();
  node.line("owner");
  return node.printed.at(-1) === "n1";
}

/** The acceptor's answers to n2. */
export function answers(node: Rig, ...messages: AnyMessage[]): unknown[] {
  node.take();
  for (const message of messages) node.deliver("n2", message);
  return node.take().sent.filter(({ to }) => to === "n2").map(({ message }) =>
    message.type === "prepareResponse"
      ? Reflect.get(Object(message.answer), "kind")
      : message.accepted
  );
}

/** The names of the node's notes since the last look. */
export const noted = (node: Rig) => node.take().notes.map(({ event }) => event);
