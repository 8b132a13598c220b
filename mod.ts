/**
 * Ovid: agents that exchange messages, in boxes that may crash, as one grid.
 *
 * Define an agent with {@linkcode defineAgent}, test it alone with {@linkcode rig} and a whole grid under every fault
 * with {@linkcode World}, and run it in a {@linkcode Box}. The other entry points have the rest: `ovid/sim` scenarios and
 * invariants, `ovid/grid` running a grid, and its parts, `ovid/replicate` replicated state machines, `ovid/client`
 * clients for programs outside of a grid.
 *
 * @example An agent and its test.
 * ```ts
 * import { defineAgent, rig } from "ovid";
 * import { z } from "zod";
 *
 * const counter = defineAgent({
 *   type: "counter",
 *   doc: "Counts, and never forgets.",
 *   protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
 *   record: z.object({ amount: z.int() }),
 *   durable: () => ({ value: 0 }),
 *   apply(durable, { amount }) {
 *     durable.value += amount;
 *   },
 *   on: {
 *     add(state, { amount }, ctx) {
 *       ctx.append({ amount });
 *       ctx.reply({ type: "total", value: state.durable.value });
 *     },
 *   },
 * });
 *
 * const agent = rig(counter, { peers: ["alice"] });
 * agent.deliver("alice", { type: "add", amount: 2 });
 * agent.restart();
 * agent.deliver("alice", { type: "add", amount: 3 });
 * console.log(agent.sent.map(({ message }) => message.value)); // [ 2, 5 ]
 * ```
 *
 * @module
 */

export * from "./entry/essentials.ts";
export * from "./entry/legacy/deprecated.ts";
