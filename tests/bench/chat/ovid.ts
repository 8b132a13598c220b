// The chat in Ovid, on a box of its own.

import type channel from "../agents/channel.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { awaitIdle } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { bytesOf, settle, startLoneBox } from "../harness/lone_box.ts";
import { whenReady } from "../harness/servers.ts";
import { pageLength } from "./messages.ts";
import type { ChatProduct } from "./product.ts";

export interface OvidChat extends ChatProduct {
  rename(channel: string, topic: string): Promise<unknown>;
  remove(channel: string): Promise<unknown>;
}

export async function ovidChat(site: TurnSite, agent: string): Promise<OvidChat> {
  const { AgentClient } = await loadOvidClient(site);
  const { options, data, box } = startLoneBox(site, agent, "./channel.ts");
  const client = new AgentClient<typeof channel>(options);
  await whenReady(() => client.ask({ type: "totals", channel: "none" }));
  return {
    pid: site.servers.pidOf(box),
    finishWrites: awaitIdle,
    join: (channel, users) => client.ask({ type: "join", channel, users }),
    load: (channel, messages) => client.ask({ type: "load", channel, messages }),
    async post(channel, message, { idempotencyKey, raisesCounters }) {
      const request = { type: "post", channel, message, raisesCounters } as const;
      return (await client.ask(request, { idempotencyKey })).number;
    },
    history: async (channel, before) =>
      (await client.ask({ type: "history", channel, before })).messages,
    async list(key, lt) {
      const options = { key, where: { id: { lt } }, limit: pageLength };
      const { rows } = await client.list({ rows: "messages", ...options, orderBy: { id: "desc" } });
      return rows.map(({ id, row }) => ({ id: Number(id), row }));
    },
    totals: (channel) => client.ask({ type: "totals", channel }),
    diskBytes: () => settle(data, site.size).then(() => bytesOf(data)),
    rename: (channel, topic) => client.ask({ type: "rename", channel, topic }),
    remove: (channel) => client.ask({ type: "remove", channel }),
  };
}
