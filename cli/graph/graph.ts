// `ovid graph`: a picture of a grid.

import { basename } from "@std/path";
import { inspectGrid } from "../../admin/grid_file.ts";
import type { Draft } from "../../core/config/draft.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { isPartOf } from "../../core/grid/parts.ts";
import { type Command, exitCodes, type ParsedArguments, UsageError } from "../shell/command.ts";
import { printOrWrite } from "../shell/files.ts";
import { graphMermaid } from "./mermaid.ts";
import { type CallsByType, type Distribution, graphOf, type GridGraph } from "./model.ts";
import { graphSvg, pictureLimits, tooLargeToDraw } from "./svg.ts";
import { readGridOptions, refused } from "../grid/file.ts";
import { findFile } from "../../box/start/loader.ts";
import { callerFilesOf } from "../../box/plugins/calls_in_text.ts";
import { ownFiles } from "../../box/plugins/own_files.ts";
import { unlessThrown } from "../../core/error.ts";

export const command: Command = {
  name: "graph",
  synopsis: "GRID",
  doc:
    `Writes an SVG in black and white. A solid arrow is a call, or a route with its name and port; a dashed arrow leads to
an agent that is named in attrs. If many agents use a route of the same name, their arrows meet in a bar. An agent with
"boxes" is drawn as a stack.
Plugins are not loaded, so none of their code runs. Their calls are read from their text.
An SVG shows at most ${pictureLimits.agents} agents, ${pictureLimits.boxes} boxes and ${pictureLimits.arrows} arrows; --mermaid and --json have no limit.`,
  operands: [1, 1],
  hasDefaultGrid: true,
  alternatives: [["json", "mermaid"]],
  flags: {
    "--out FILE": "Output file; default: standard output",
    "--mermaid": "Write a Mermaid flowchart instead of an SVG",
    "--json": "Write the graph as JSON",
    "--expand": "Draw the parts of each composite or replicated agent, not one frame for all",
  },
  examples: {
    "ovid graph examples/gobby/grid.json --expand --out gobby.svg": "Gobby's three boxes",
    "ovid graph examples/chat/grid.json --mermaid": "For a page that draws Mermaid",
  },
  async run(call) {
    const [path = ""] = call.operands;
    const graph = await readGraph(path, call);
    const text = call.has("json")
      ? `${JSON.stringify(graph, undefined, 2)}\n`
      : call.has("mermaid")
      ? graphMermaid(graph)
      : await draw(graph, path, call);
    await printOrWrite(call.value("out"), text);
    return exitCodes.fine;
  },
};

function draw(graph: GridGraph, path: string, call: ParsedArguments): Promise<string> {
  const why = tooLargeToDraw(graph);
  if (why === undefined) return graphSvg(graph, basename(path));
  const grouped = call.has("expand") ? "leave out --expand, or " : "";
  throw new UsageError(`Cannot draw ${JSON.stringify(path)}: ${why}; ${grouped}use --mermaid`);
}

async function readGraph(path: string, call: ParsedArguments): Promise<GridGraph> {
  // Drawing opens no connections, so any addresses are allowed.
  const options = { ...readGridOptions(call), insecure: true, runPlugins: false };
  const { grid, draft, problems } = await inspectGrid(path, options);
  if (grid === undefined) throw refused("draw", path, problems);
  const calls = new Map<string, ReadonlySet<string>>();
  for (const { type = "" } of draft.agents.values()) {
    const file = calls.has(type)
      ? undefined
      : unlessThrown(() => findFile(type, grid, { pluginFolders: options.pluginFolders }));
    if (file === undefined) continue;
    const isAgent = (name: string) => draft.agents.has(name as AgentId);
    calls.set(type, callerFilesOf(file, ownFiles(file), isAgent).called);
  }
  return call.has("expand") ? graphOf(grid, undefined, calls) : graphAsWritten(grid, draft, calls);
}

/**
 * The grid with each composite or replicated agent as one agent, in a frame that names all of its
 * boxes.
 */
function graphAsWritten(grid: Grid, draft: Draft, calls: CallsByType): GridGraph {
  const agents = new Map(grid.agents);
  const spreads = new Map<AgentId, Distribution>();
  for (const { id, type = "", boxes = [], routes, shard } of draft.agents.values()) {
    if (boxes.length === 0) continue;
    for (const part of grid.agents.keys()) if (isPartOf(part, id)) agents.delete(part);
    agents.set(id, { id, type, box: boxes.join(", ") as BoxId, attrs: {}, routes });
    spreads.set(id, { replicas: boxes.length, ...shard && { shard } });
  }
  const boxes = [...new Set(Array.from(agents.values(), ({ box }) => box))];
  return graphOf({ ...grid, agents, boxes }, spreads, calls);
}
