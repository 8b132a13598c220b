// The chat in Ovid, on a box of its own.

import { setTimeout as sleep } from "node:timers/promises";
import type channel from "../agents/channel.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { bytesOf, settle, startLoneBox } from "../harness/lone_box.ts";
import { whenReady } from "../harness/servers.ts";
import { processorUsOf } from "../harness/usage.ts";
import { pageLength } from "./messages.ts";
import type { ChatProduct } from "./product.ts";

export interface OvidChat extends ChatProduct {
  rename(channel: string, topic: string): Promise<unknown>;
  remove(channel: string): Promise<unknown>;
  restart(): Promise<unknown>;
}

export async function ovidChat(site: TurnSite, agent: string): Promise<OvidChat> {
  const { AgentClient } = await loadOvidClient(site);
  const { options, data, box, restart } = startLoneBox(site, agent, "./channel.ts");
  const client = new AgentClient<typeof channel>(options);
  const whenAnswering = () => whenReady(() => client.ask({ type: "totals", channel: "none" }));
  await whenAnswering();
  return {
    pid: () => site.servers.pidOf(box),
    finishWrites: (count) => awaitFlushed(site.servers.pidOf(box), count),
    restart: () => restart().then(whenAnswering),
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
    diskBytes: () => settle(data, 0).then(() => bytesOf(data)),
    rename: (channel, topic) => client.ask({ type: "rename", channel, topic }),
    remove: (channel) => client.ask({ type: "remove", channel }),
  };
}

/** Waits until a box has been idle for longer than it may put off a flush, which grows with the flush before it. */
async function awaitFlushed(pid: number, messages: number): Promise<void> {
  // A scrub takes about a twentieth of a processor, for minutes.
  const busyUsPerSecond = 100_000;
  for (let idleSeconds = 0; idleSeconds < Math.min(16, 2 + messages / 3000);) {
    const before = processorUsOf(pid);
    await sleep(1000);
    idleSeconds = processorUsOf(pid) - before < busyUsPerSecond ? idleSeconds + 1 : 0;
  }
}
