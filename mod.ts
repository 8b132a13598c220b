/**
 * Ovid: agents that exchange messages, in boxes that may crash, as one grid.
 *
 * Define an agent with {@linkcode defineAgent}, test it alone with {@linkcode rig} and a whole grid under every fault
 * with {@linkcode World}, and run it in a {@linkcode Box}. The other entry points have the rest: `ovid/sim` scenarios and
 * invariants, `ovid/grid` grid files and the parts of boxes, `ovid/replicate` replicated state machines, `ovid/client`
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

export type {
  Agent,
  AgentParts,
  AnyMessage,
  AskOptions,
  Context,
  ContextOf,
  Protocol,
  Received,
  State,
  StateOf,
} from "./core/agent.ts";
export { type AgentDefinition, defineAgent } from "./core/define.ts";
export { text } from "./core/text.ts";
export type { Json } from "./core/data.ts";
export { type AgentId, agentId, type VirtualId, virtualId } from "./core/id.ts";
export { randomInteger } from "./core/random.ts";
export { plainGrid } from "./sim/world/plain_grid.ts";
export { Box } from "./box/box.ts";
export type { BoxOptions, Guest } from "./box/box_options.ts";
export { type Rig, rig } from "./sim/stories/rig.ts";
export { World } from "./sim/world/world.ts";
export type { WorldOptions } from "./sim/world/world.ts";
