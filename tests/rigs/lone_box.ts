// A real box for tests that need no grid file. Its default network is in memory, so it opens no port.

import { Box } from "../../box/box.ts";
import type { BoxOptions } from "../../box/box_options.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { MemoryNetwork } from "../../transport/memory.ts";

export interface LoneBoxOptions extends Omit<BoxOptions, "box" | "grid" | "definitions"> {
  /** The agents by their ids. */
  readonly agents: { readonly [id: string]: AgentDefinition };
}

const box = "127.0.0.1:1" as BoxId;

export function startLoneBox({ agents: given, ...options }: LoneBoxOptions): Promise<Box> {
  const agents = new Map<AgentId, AgentEntry>();
  for (const [name, { type }] of Object.entries(given)) {
    const id = agentId(name);
    agents.set(id, { id, type, box, attrs: {}, routes: new Map() });
  }
  const definitions = new Map(Object.values(given).map((each) => [each.type, each]));
  const grid = { file: "", agents, boxes: [box], plugins: new Map() };
  return Box.start({ transport: new MemoryNetwork(), ...options, box, grid, definitions });
}
