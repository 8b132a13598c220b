/**
 * Ovid runs durable services. You write agents, which handle messages and keep state. They run in
 * processes called boxes, which may crash, and the boxes of a service form a grid.
 *
 * Define an agent with {@linkcode defineAgent}, test it alone with {@linkcode rig}, test a whole
 * grid under faults with {@linkcode World}, and run it in a {@linkcode Box}. The other entry points
 * are `ovid/sim` for scenarios and invariants, `ovid/grid` for running a grid, `ovid/replicate` for
 * replicated state machines, and `ovid/client` for programs outside of a grid.
 *
 * @example A counter for each name, and a test that it survives a restart.
 * ```ts
 * import { defineAgent, rig } from "ovid";
 * import { z } from "zod";
 *
 * const counter = defineAgent({
 *   type: "counter",
 *   keyedBy: "name",
 *   strict: true,
 *   protocol: {
 *     add: z.object({ name: z.string(), amount: z.int() }),
 *     total: z.object({ value: z.int() }),
 *   },
 *   requests: { add: "total" },
 *   durable: z.object({ value: z.int().default(0) }),
 *   on: {
 *     add({ durable }, { amount }, ctx) {
 *       ctx.update({ value: durable.value + amount });
 *       ctx.answer({ type: "total", value: durable.value });
 *     },
 *   },
 * });
 *
 * const agent = rig(counter);
 * agent.request("alice", { type: "add", name: "visits", amount: 2 });
 * agent.restart();
 * const added = agent.request("alice", { type: "add", name: "visits", amount: 3 });
 * console.log(added.answer); // { type: "total", value: 5 }
 * ```
 *
 * @module
 */

export * from "./entry/essentials.ts";
export * from "./entry/legacy/deprecated.ts";
