// The subscribers of `bench gateway`, by server-sent events and by Ovid's client.

import { once } from "node:events";
import { connect } from "node:net";
import type worker from "../agents/worker.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { portOf } from "../harness/servers.ts";

/** Subscribes to a counter. Resolves, once events can arrive, with the function that unsubscribes. */
export type SubscribeTo = (key: string, onEvent: () => void) => Promise<() => unknown>;

export const streamsOf = (address: string): SubscribeTo => async (key, onEvent) => {
  const socket = connect({ host: "127.0.0.1", port: portOf(address) }).setEncoding("latin1");
  socket.write(`GET /counters/events?key=${key} HTTP/1.1\r\nhost: ${address}\r\n\r\n`);
  for (let text = ""; !text.includes("started");) text += await once(socket, "data");
  // Only one event is under way at a time, and it fits one packet.
  socket.on("data", (text: string) => text.includes('"counted"') && onEvent());
  return () => socket.destroy();
};

export const clientsOf =
  (site: TurnSite, boxes: readonly string[]): SubscribeTo => async (key, onEvent) => {
    const { AgentClient } = await loadOvidClient(site);
    const client = new AgentClient<typeof worker>({ agent: "counters", boxes });
    const events = client.subscribe({ key });
    await events.started();
    const reading = (async () => {
      for await (const { type } of events) if (type === "counted") onEvent();
    })();
    return () => Promise.all([client.close(), reading]);
  };
