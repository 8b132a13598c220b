// One member of a group that runs Multi-Paxos, for tests that play the others.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";
import { paxosMember } from "../../agents/built_in_replicas.ts";

export const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true, leaseMs: 0 };

/** One member of a group of three. The test plays the others. */
export function member(id = "r0", more: { readonly [name: string]: Json } = {}) {
  const peers = ["r0", "r1", "r2", "r3", "r4", "c", "d"];
  const agent = rig(paxosMember, { id, attrs: { ...attrs, ...more }, peers });
  if (id !== "r0") agent.take();
  return agent;
}

export type Member = ReturnType<typeof member>;

export const ballot = (round: number, leader: string) => ({ round, leader });
export const own = { epoch: 0, ballot: ballot(1, "r0") };
export const put = (value: string) => ({
  kind: "apply",
  operation: { kind: "put", key: "a", value },
});
export const entry = (number: number, command: Json = put(`${number}`)) => ({
  client: "c",
  session: 1,
  request: number,
  command,
});
export const request = (number: number, command?: Json) => ({
  type: "request",
  ...entry(number, command),
});
export const opening = { client: "c", session: 0, request: 1, command: { kind: "open" } };

export function sentTo(agent: Member, to: string, type: string): AnyMessage[] {
  return agent.sent.filter((sent) => sent.to === to && sent.message.type === type)
    .map(({ message }) => message);
}

export const p1b = (more: { readonly [field: string]: Json } = {}) => ({
  type: "p1b",
  ...own,
  asked: own.ballot,
  decided: 0,
  after: 0,
  until: 0,
  more: false,
  pvalues: [],
  ...more,
});
export const p2b = (slot: number) => ({ type: "p2b", ...own, asked: own.ballot, slot });
export const p2a = (slot: number, round: number, leader: string, value: Json[], decided = 0) => ({
  type: "p2a",
  epoch: 0,
  ballot: ballot(round, leader),
  slot,
  value,
  decided,
});

/** A member that leads, with a session open for `c`. */
export function leader(more: { readonly [name: string]: Json } = {}): Member {
  const agent = member("r0", more);
  agent.deliver("r1", p1b());
  agent.deliver("c", { type: "request", ...opening });
  agent.deliver("r1", p2b(1));
  agent.take();
  return agent;
}
