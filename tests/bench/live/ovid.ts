// Readers of Ovid's rows: by the gateway's server-sent events, and by clients.

import { once } from "node:events";
import { connect } from "node:net";
import type channel from "../agents/live_channel.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { BenchBoxes } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { portOf, whenListening, whenReady } from "../harness/servers.ts";
import type { LiveProduct } from "./product.ts";

export async function ovidLive(site: TurnSite, by: "streams" | "clients"): Promise<LiveProduct> {
  const [web = ""] = site.takeAddresses(1);
  const attrs = { port: portOf(web), expose: ["channels"], list: ["channels"] };
  const boxes = new BenchBoxes(site, site.takeAddresses(1), {
    channels: { type: "./live_channel.ts", ...site.entry },
    web: { type: "gateway", attrs },
  }).startNew();
  const { AgentClient } = await loadOvidClient(site);
  const newClient = () => new AgentClient<typeof channel>({ agent: "channels", boxes });
  const poster = newClient();
  await whenReady(() => poster.count({ rows: "messages" }));
  await whenListening(web);

  const followByClient: LiveProduct["follow"] = async (key, onMessage) => {
    const client = newClient();
    const events = client.subscribe({ rows: "messages", key });
    await events.started();
    let isStalled = false;
    const read = async (): Promise<void> => {
      for (let step; !isStalled && !(step = await events.next()).done;) {
        if (step.value.type === "row") onMessage(step.value.row.serial);
      }
    };
    const reading = read();
    return { stall: () => isStalled = true, close: () => Promise.all([client.close(), reading]) };
  };
  return {
    post: (channel, message) => poster.ask({ type: "put", channel, ...message }),
    follow: by === "clients" ? followByClient : streamsOf(web),
  };
}

const streamsOf = (address: string): LiveProduct["follow"] => async (key, onMessage) => {
  const socket = connect({ host: "127.0.0.1", port: portOf(address) }).setEncoding("latin1");
  const path = `/channels/rows/messages/events?key=${key}`;
  socket.write(`GET ${path} HTTP/1.1\r\nhost: ${address}\r\n\r\n`);
  for (let text = ""; !text.includes("started");) text += await once(socket, "data");
  // Only one message is under way at a time, and its first packet has its serial.
  socket.on("data", (text: string) => {
    const [, serial] = /"serial":(\d+)/.exec(text) ?? [];
    if (serial !== undefined) onMessage(Number(serial));
  });
  return {
    // The gateway ends a stream that is too far behind.
    stall: () => void socket.pause().on("error", () => {}),
    close: () => socket.destroy(),
  };
};
