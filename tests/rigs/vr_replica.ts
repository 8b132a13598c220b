// One replica of a group; the test plays all others, and looks at every message.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";
import { makeVrReplica } from "../../agents/built_in_replicas.ts";
import type { ReplicaState } from "../../agents/vr/state.ts";

/** Fields of a message, or attrs. */
export interface Fields {
  readonly [name: string]: Json;
}

export const founders = ["r0", "r1", "r2"];
export const five = ["r0", "r1", "r2", "r3", "r4"];
const attrs = { replicas: founders, machine: "kv", bootstrap: true, leaseMs: 0 };

/** A replica that has started; `c` and `d` are clients, or other agents. */
export function replica(id = "r0", more: Fields = {}, seed = 1n) {
  const peers = [...five, "c", "d"];
  const agent = rig(makeVrReplica(), { id, attrs: { ...attrs, ...more }, peers, seed });
  agent.take();
  return agent;
}

export type Replica = ReturnType<typeof replica>;

export function stateOf(agent: Replica): ReplicaState {
  return agent.state as unknown as ReplicaState;
}

export function opOf(agent: Replica): number {
  const { base, log } = stateOf(agent).durable;
  return base + log.length;
}

/** What the replica has sent since the last look: receiver, type, and the fields that are asked for. */
export function said(agent: Replica, ...fields: readonly string[]): string[] {
  return agent.take().sent.map(({ to, message }) =>
    [to, message.type, ...fields.flatMap((field) => message[field] ?? [])].join(" ")
  );
}

/** What it has asked for since the last look: whom, which log, and after which op-number. */
export function asked(agent: Replica): string[] {
  return agent.take().sent.filter(({ message }) => message.type === "getState")
    .map(({ to, message: { want, view, after } }) => `${to} ${want} ${view} after ${after}`);
}

const place = { epoch: 0, view: 0 };
const log = { op: 0, commit: 0, after: 0, entries: [] };

/** The messages of other replicas, which know nothing unless `fields` say so. */
export const says = {
  prepare: (entries: Json, fields: Fields = {}): AnyMessage => (
    { type: "prepare", ...place, after: 0, entries, commit: 0, ...fields }
  ),
  prepareOk: (op: number, fields: Fields = {}): AnyMessage => (
    { type: "prepareOk", ...place, op, ...fields }
  ),
  commit: (op: number, fields: Fields = {}): AnyMessage => (
    { type: "commit", ...place, op, commit: 0, ...fields }
  ),
  startViewChange: (view: number, epoch = 0): AnyMessage => (
    { type: "startViewChange", epoch, view }
  ),
  doViewChange: (view: number, fields: Fields = {}): AnyMessage => (
    { type: "doViewChange", ...place, ...log, view, lastNormal: 0, ...fields }
  ),
  startView: (view: number, fields: Fields = {}): AnyMessage => (
    { type: "startView", ...place, ...log, view, ...fields }
  ),
  preVoted: (granted: boolean, fields: Fields = {}): AnyMessage => (
    { type: "preVoted", ...place, granted, silentMs: 0, op: 0, commit: 0, ...fields }
  ),
  newState: (fields: Fields): AnyMessage => (
    { type: "newState", ...place, ...log, want: "view", lastNormal: 0, ...fields }
  ),
  startEpoch: (epoch: number, replicas: readonly string[], fields: Fields = {}): AnyMessage => (
    { type: "startEpoch", epoch, op: 2, view: 0, ...members(replicas), old: foundersOf, ...fields }
  ),
};

export function membersOf(agents: readonly string[]) {
  return agents.map((agent) => ({ agent, incarnation: 0 }));
}

const foundersOf = membersOf(founders);
const members = (agents: readonly string[]) => ({ replicas: membersOf(agents) });

/** Entries of a view, each of which opens the session of another client. */
export function openings(count: number, view = 0, first = 1) {
  return Array.from({ length: count }, (_, index) => (
    { client: `c${first + index}`, session: 0, request: 1, view, command: { kind: "open" } }
  ));
}

/** A client's request, which `c` sends itself. */
export function request(client: string, number = 1, command: Json = { kind: "open" }): AnyMessage {
  return { type: "request", client, session: 0, request: number, command };
}

/** The command that ends epoch `epoch`. */
export function reconfigure(replicas: readonly string[], epoch = 0): Json {
  return { kind: "reconfigure", epoch, ...members(replicas) };
}
