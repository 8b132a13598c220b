// The orders, accounts and threads in Ovid, on one box.

import type account from "../agents/account.ts";
import type datedOrder from "../agents/dated_order.ts";
import type thread from "../agents/thread.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { awaitIdle, BenchBoxes } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { whenReady } from "../harness/servers.ts";
import type { EntitiesProduct } from "./product.ts";

export async function ovidEntities(site: TurnSite): Promise<EntitiesProduct> {
  const boxes = new BenchBoxes(site, site.takeAddresses(1), {
    orders: { type: "./dated_order.ts", ...site.entry },
    accounts: { type: "./account.ts", ...site.entry },
    threads: { type: "./thread.ts", ...site.entry },
  }).startNew();
  const { AgentClient } = await loadOvidClient(site);
  const options = { boxes, deadlineMs: 120_000 };
  const orders = new AgentClient<typeof datedOrder>({ agent: "orders", ...options });
  const accounts = new AgentClient<typeof account>({ agent: "accounts", ...options });
  const threads = new AgentClient<typeof thread>({ agent: "threads", ...options });
  await whenReady(() => Promise.all([orders.count(), accounts.count()]));
  return {
    createOrder: ({ key, ...order }) => orders.ask({ type: "create", key, order }),
    removeOrder: (key) => orders.ask({ type: "remove", key }),
    createAccount: (key, email) => accounts.ask({ type: "create", key, email }),
    count: (kind) => kind === "orders" ? orders.count() : accounts.count(),
    awaitWrites: awaitIdle,
    createThread: (key, comments) => threads.ask({ type: "create", key, comments }),
    addByUpdate: (key, comment) => threads.ask({ type: "addByUpdate", key, comment }),
    addByRecord: (key, comment) => threads.ask({ type: "addByRecord", key, comment }),
    like: (key) => threads.ask({ type: "like", key }),
    readThread: async (key) => (await threads.ask({ type: "get", key })).comments,
  };
}
