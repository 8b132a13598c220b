// A vr_client by itself, for tests that play its replicas and its askers.

import { vrClient } from "../../agents/group/client/client.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";

export const replicas = ["r0", "r1", "r2"];

export function client(more: { readonly [name: string]: Json } = {}) {
  const peers = [...replicas, "r3", "t", "u"];
  const agent = rig(vrClient, { id: "c", attrs: { replicas, ...more }, peers });
  agent.take();
  return agent;
}

export type Client = ReturnType<typeof client>;

export const noMessage: AnyMessage = { type: "none" };

export const get = { kind: "apply", operation: { kind: "get", key: "a" } };

export function invoke(agent: Client, id: number, command: Json = get, from = "t"): void {
  agent.deliver(from, { type: "invoke", id, command });
}

export function reply(agent: Client, to: AnyMessage | undefined, outcome: Json, view = 0): void {
  const { client, session, request } = to ?? noMessage;
  const from = replicas[view % 3] ?? "";
  agent.deliver(from, { type: "reply", client, session, request, epoch: 0, view, outcome });
}

/** The requests that were sent since the last call, with their receivers. */
export function requests(agent: Client): { to: string; message: AnyMessage }[] {
  return agent.take().sent.filter(({ message }) => message.type === "request");
}

/** The results that were sent since the last call. */
export function results(agent: Client): (Json | undefined)[] {
  return agent.take().sent.filter(({ message }) => message.type === "result")
    .map(({ message }) => message.outcome);
}

/** A client with an open session. */
export function opened(more?: { readonly [name: string]: Json }): Client {
  const agent = client(more);
  invoke(agent, 1);
  reply(agent, requests(agent)[0]?.message, { kind: "opened", session: 7 });
  reply(agent, requests(agent)[0]?.message, { kind: "applied", result: null });
  agent.take();
  return agent;
}

export const group = (view: number, primary: string, members = replicas, epoch = 0) => ({
  type: "group",
  epoch,
  view,
  primary,
  replicas: members.map((agent) => ({ agent, incarnation: 0 })),
  incarnation: 0,
});
