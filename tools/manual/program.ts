// The rest of the reader's program: the names that fragments in the manual use without declaring them. Only their types count.

import { type ContextOf, defineAgent, defineWorkflow } from "ovid";
import type { AgentClient, GobbyClient } from "ovid/client";
import { z } from "zod";
import type { default as order, parts } from "./order.ts";

export { type Activities, type ContextOf, defineAgent, type FlowOf } from "ovid";
export { AgentClient, OperationError } from "ovid/client";
export { defineService } from "ovid/grid";
export { defineInvariant, simulate } from "ovid/sim";
export { z } from "zod";
export { default as meter } from "../../examples/service/agent.ts";
export { default as paid } from "../../examples/service/invariant.ts";
export { default as bank } from "../../examples/service/stand_in.ts";
export { default as order } from "./order.ts";

export const input = z.object({ tenant: z.string() });
export const output = z.null();

const cartAgent = defineAgent({
  type: "cart",
  requests: {
    add: {
      input: z.object({ cart: z.string(), item: z.string() }),
      output: z.object({ items: z.array(z.string()) }),
    },
  },
  on: { add() {} },
});

export const article = defineAgent({
  type: "article",
  keyedBy: "slug",
  queries: {
    get: { input: z.object({ slug: z.string(), viewer: z.string() }), output: z.object({}) },
  },
  durable: z.object({ author: z.string(), tags: z.array(z.string()), at: z.int(), likes: z.int() })
    .partial(),
  index: ({ author, tags, at, likes }) => ({ author, tags, at, likes }),
  sortable: ["at"],
  search: ({ author }) => [author],
  on: { get() {} },
});

export const message = z.object({ author: z.string(), text: z.string() });

const channel = defineAgent({
  type: "channel",
  keyedBy: "channel",
  durable: z.object({}),
  rows: {
    messages: {
      schema: message,
      feed: true,
      index: ({ author }) => ({ author }),
      search: ({ text }) => text,
    },
  },
  on: {},
});

export const chat = defineAgent({
  type: "chat",
  protocol: { token: z.object({ text: z.string() }) },
  activities: { reply: { input: z.array(z.string()), output: z.string() } },
  on: {},
  onResult: { reply() {} },
});

export const seat = defineAgent({
  type: "seat",
  keyedBy: "seat",
  durable: z.object({ heldAt: z.int().optional() }),
  on: {},
});

export const expense = {
  input: z.object({ cents: z.int() }),
  output,
  activities: { audit: { input: z.object({ cents: z.int() }), output } },
  signals: { decide: z.object({ approve: z.boolean() }) },
};

const expenseWorkflow = defineWorkflow({
  ...expense,
  type: "expense",
  *run(flow, input) {
    return yield* flow.run("audit", input);
  },
});

export const review = defineWorkflow({
  type: "review",
  input,
  output,
  progress: z.object({ revision: z.int() }),
  activities: { send: { input, output } },
  signals: { approve: z.object({ revision: z.int() }) },
  *run(flow, input) {
    return yield* flow.run("send", input);
  },
});

export declare const articles: AgentClient<typeof article>;
export declare const carts: AgentClient<typeof cartAgent>;
export declare const channels: AgentClient<typeof channel>;
export declare const chats: AgentClient<typeof chat>;
export declare const client: AgentClient<typeof order>;
export declare const expenses: AgentClient<typeof expenseWorkflow>;
export declare const gobby: GobbyClient;
export declare const ctx: ContextOf<typeof parts>;
export declare const boxes: string[];
export declare const holdMs: number;
export declare const signal: AbortSignal;
export declare const text: string;

export declare function complete(
  messages: readonly string[],
  signal: AbortSignal,
): AsyncIterable<string>;
export declare function job(options: object): Promise<void>;
export declare function listAgain(): Promise<void>;
export declare function show(value: object): void;

/** With `expect`, what the manual uses of vitest. */
export declare function test(
  name: string,
  body: (context: { onTestFinished(act: () => Promise<void>): void }) => void,
  timeoutMs?: number,
): void;
export declare function expect(value: unknown): { toMatchObject(wanted: object): void };
