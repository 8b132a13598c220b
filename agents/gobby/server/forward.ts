// Serves a client that cannot reach the master through any server that can: the server forwards the client's messages,
// and the master's answers. To the master the server is the client's address, and nothing else differs: requests,
// sessions and watches go by the client's name.
//
// If the link between this server and the master is broken as well, this server asks the others in the client's name,
// and forwards to the first that reaches the master. So there are at most two servers between a client and its master,
// which is enough for any single broken link.

import type { AgentId } from "../../../core/id.ts";
import type { ServerMessage } from "../protocol.ts";
import { type ForwardedClient, type MasterMessage, type ServerStep, waitingMax } from "./state.ts";

type ClientsWord = {
  [K in "open" | "request" | "keepAlive" | "follow" | "unfollow"]: ServerMessage<K>;
}["open" | "request" | "keepAlive" | "follow" | "unfollow"];

/**
 * Offers to forward messages of `client`, if this server knows another one as master. If it knows none, it asks the
 * other servers, and may make the offer later. Returns whether it made the offer.
 */
export function offerToForward(step: ServerStep, client: string, master: AgentId | null): boolean {
  const { state: { forwarded }, ctx } = step;
  if (master === ctx.self) return false;
  if (forwarded.size >= waitingMax && !forwarded.has(client)) return false;
  const known = { agent: ctx.from, master, to: master, heardAt: ctx.now };
  if (master !== null) {
    forwarded.set(client, known);
    offer(step, known);
    return true;
  }
  // Another server that asks does so for a client of its own.
  if (ctx.attrs.servers.includes(ctx.from)) return false;
  forwarded.set(client, known);
  for (const server of ctx.attrs.servers) {
    if (server !== ctx.self) ctx.sendTo(server, { type: "checkMaster", client });
  }
  return false;
}

function offer({ state: { term }, ctx }: ServerStep, { agent, to }: ForwardedClient): void {
  ctx.sendTo(agent, { type: "master", mine: true, term, master: to, forwards: true });
}

/**
 * Forwards a message of a client that accepted such an offer. Returns whether it did. If the master has changed, the
 * client is told, since it must begin its watches anew.
 */
export function forward(step: ServerStep, message: ClientsWord, master: AgentId | null): boolean {
  const { state: { forwarded }, ctx } = step;
  const known = forwarded.get(message.client);
  if (known?.agent !== ctx.from) return false;
  if (known.master !== master) {
    forwarded.delete(message.client);
    loseMaster(step, ctx.from);
    return offerToForward(step, message.client, master);
  }
  if (known.to === null) return false;
  forwarded.set(message.client, { ...known, heardAt: ctx.now });
  ctx.sendTo(known.to, message);
  return true;
}

/** Passes the master's answer back to the client. */
export function passBack(
  { state, ctx }: ServerStep,
  message: MasterMessage & { term: number },
): void {
  if (!ctx.attrs.servers.includes(ctx.from)) return;
  const client = state.forwarded.get(message.client);
  if (client !== undefined) ctx.sendTo(client.agent, message);
}

/**
 * Another server reaches the master, or is the master: it gets the messages of the clients that look for one. Or it does
 * not, or not any more: its clients look for another way.
 */
export function onOtherMaster(step: ServerStep, { mine }: ServerMessage<"master">): void {
  const { state: { forwarded }, ctx } = step;
  if (!ctx.attrs.servers.includes(ctx.from)) return;
  for (const [client, known] of forwarded) {
    if (mine && known.to === null) {
      const found = { ...known, to: ctx.from };
      forwarded.set(client, found);
      offer(step, found);
    } else if (!mine && known.to === ctx.from) {
      forwarded.delete(client);
      loseMaster(step, known.agent);
    }
  }
}

function loseMaster({ state: { term }, ctx }: ServerStep, client: AgentId): void {
  ctx.sendTo(client, { type: "master", mine: false, term, master: null });
}

/** Forgets the seekers and the forwarded clients that have long been silent. */
export function forgetSilent({ state: { seekers, forwarded }, ctx }: ServerStep): void {
  for (const [seeker, soughtAt] of seekers) {
    if (ctx.now - soughtAt >= ctx.attrs.watchMs) seekers.delete(seeker);
  }
  for (const [client, { heardAt }] of forwarded) {
    if (ctx.now - heardAt >= ctx.attrs.watchMs) forwarded.delete(client);
  }
}

// Clients that look for the master are told as soon as there is one. If they had to ask again, they would wait for
// their back-off, which by then has grown as long as the lease that they wait for.

/** Remembers an agent that looks for the master. If there is no room, the agent has to ask again. */
export function noteSeeker({ state: { seekers }, ctx }: ServerStep, seeker: AgentId): void {
  if (seekers.has(seeker) || seekers.size < waitingMax) seekers.set(seeker, ctx.now);
}

/** Tells all seekers that this server is the master now, and those whose messages it has forwarded until now. */
export function tellSeekers(step: ServerStep): void {
  const { state: { seekers, term, store, forwarded }, ctx } = step;
  for (const { agent } of forwarded.values()) {
    loseMaster(step, agent);
    noteSeeker(step, agent);
  }
  forwarded.clear();
  for (const seeker of seekers.keys()) {
    ctx.sendTo(seeker, { type: "master", mine: true, term, master: ctx.self, store });
  }
  seekers.clear();
}
