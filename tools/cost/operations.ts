// The operations whose cost is measured. Each checks its answer, so that a wrong one cannot pass as a cheap one.

import { assert, assertEquals } from "@std/assert";
import type { AgentClient } from "../../client/mod.ts";
import type channel from "../../tests/bench/agents/channel.ts";
import type counters from "../../tests/bench/agents/counters.ts";
import type datedOrder from "../../tests/bench/agents/dated_order.ts";
import type order from "../../tests/bench/agents/order.ts";
import type workflow from "../../tests/bench/agents/workflow.ts";

export interface MeasuredClients {
  readonly orders: AgentClient<typeof order>;
  readonly flows: AgentClient<typeof workflow>;
  /** Its answer reuses the schema of its state, which has defaults. */
  readonly datedOrders: AgentClient<typeof datedOrder>;
  /** It has `apply`, and a large state. */
  readonly counters: AgentClient<typeof counters>;
  /** It owns rows, and indexes them. */
  readonly channels: AgentClient<typeof channel>;
}

/** The entries of the grid, each under the name of its client. */
export const measuredAgents: Record<keyof MeasuredClients, { type: string; activities?: string }> =
  {
    orders: { type: "./order.ts" },
    flows: { type: "./workflow.ts", activities: "./steps.ts" },
    datedOrders: { type: "./dated_order.ts" },
    counters: { type: "./counters.ts" },
    channels: { type: "./channel.ts" },
  };

export interface MeasuredOperation {
  readonly name: string;
  /** How many bursts are measured. They must allocate far more than the 0.5 MB by which the total varies. */
  readonly bursts: number;
  /** `serial` is different for each call on a grid. */
  call(clients: MeasuredClients, serial: number): Promise<void>;
}

/** How many calls are made at once. */
export const burstLength = 64;

const orderCount = 1024;
const pageLength = 20;
const lines = [1, 2, 3, 4].map((units) => ({
  sku: "s".repeat(10),
  title: "t".repeat(24),
  units,
  cents: 1000,
}));

const message = { author: "ann", text: "the release is planned for Monday", at: 1, mentions: [] };

const orderOf = (serial: number): string => `order-${10_000 + serial % orderCount}`;
const datedOrderOf = (serial: number): string => orderOf(serial % burstLength);
const channelOf = (serial: number): string => `channel-${100 + serial % burstLength}`;
const customerOf = (serial: number): string => `c${serial % 32}`;

/** The operation whose bursts create all orders and channels that the other operations use. */
export const creation: MeasuredOperation = {
  name: "create",
  bursts: orderCount / burstLength,
  async call({ orders, datedOrders, channels }, serial): Promise<void> {
    const fields = { customer: customerOf(serial), address: "a".repeat(60), lines };
    const { revision } = await orders.ask({ type: "create", order: orderOf(serial), ...fields });
    assertEquals(revision, 1);
    if (serial >= burstLength) return;
    const order = { ...fields, status: "placed", at: 1 };
    await datedOrders.ask({ type: "create", key: datedOrderOf(serial), order });
    const channel = channelOf(serial);
    const messages = Array.from({ length: pageLength }, (_, at) => ({ id: at + 1, row: message }));
    await channels.ask({ type: "load", channel, messages });
    await channels.ask({ type: "join", channel, users: [message.author] });
  },
};

export const operations: readonly MeasuredOperation[] = [{
  name: "read",
  bursts: 128,
  async call({ orders }, serial): Promise<void> {
    const found = await orders.ask({ type: "get", order: orderOf(serial) });
    assertEquals(found.lines.length, lines.length);
  },
}, {
  name: "update",
  // Each order changes once: a second change would share the write of its rows.
  bursts: orderCount / burstLength,
  async call({ orders }, serial): Promise<void> {
    const fields = { status: `status ${serial % 5}`, note: `${serial}`.padEnd(30) };
    const { revision } = await orders.ask(
      { type: "change", order: orderOf(serial), ...fields },
      { idempotencyKey: `${serial}`.padStart(36, "0") },
    );
    assert(revision > 1, "an update raises the revision");
  },
}, {
  name: "page",
  bursts: 4,
  async call({ orders }, serial): Promise<void> {
    const where = { customer: customerOf(serial) };
    const { entities } = await orders.list({ where, limit: pageLength, ask: { type: "get" } });
    assertEquals(entities[pageLength - 1]?.answer?.lines.length, lines.length);
  },
}, {
  name: "workflow",
  bursts: 4,
  async call({ flows }, n): Promise<void> {
    const run = await flows.ask({ type: "start", key: `flow-${n}`, input: { n }, wait: true });
    assertEquals(run.output, n + 3);
  },
}, {
  name: "read with defaults",
  bursts: 32,
  async call({ datedOrders }, serial): Promise<void> {
    const found = await datedOrders.ask({ type: "get", key: datedOrderOf(serial) });
    assertEquals(found.lines.length, lines.length);
  },
}, {
  name: "append",
  bursts: 32,
  async call({ counters }, serial): Promise<void> {
    const { total } = await counters.ask({ type: "increment", key: `k${serial % burstLength}` });
    assert(total > 0, "an increment counts");
  },
}, {
  name: "page of rows",
  bursts: 8,
  async call({ channels }, serial): Promise<void> {
    const options = { key: channelOf(serial), limit: pageLength };
    const { rows } = await channels.list({ rows: "messages", ...options });
    assertEquals(rows[pageLength - 1]?.row, message);
  },
}, {
  name: "new row",
  bursts: 16,
  async call({ channels }, serial): Promise<void> {
    const post = { channel: channelOf(serial), message, raisesCounters: false };
    const { number } = await channels.ask({ type: "post", ...post });
    assert(number > pageLength, "a post gets a new id");
  },
}];
