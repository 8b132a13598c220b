// Plants bugs in the example's Raft by editing its source, and loads its grid as `ovid sim` does.

import { assertEquals } from "@std/assert";
import { gridScenario } from "../../../sim/grid/scenario.ts";
import { loadSimulation, readSimulatedFile } from "../../../sim/simulate/load.ts";
import { Workspace } from "../../e2e/shared/support.ts";
import { raftInvariant } from "./raft_invariant.ts";

/** Texts that occur once in a source, each with its replacement. */
export type Edits = readonly (readonly [text: string, replacement: string])[];

const read = (name: string) =>
  Deno.readTextFileSync(new URL(`../../../examples/own_agent/${name}`, import.meta.url));

export async function plantedRaft(edits: Edits, { servers = 3, faults = {}, workload = {} } = {}) {
  let source = read("raft.ts");
  for (const [text, replacement] of edits) {
    assertEquals(source.split(text).length, 2, `raft.ts has ${text} once`);
    source = source.replace(text, replacement);
  }
  const names = Array.from({ length: servers }, (_, index) => `n${index + 1}`);
  const agents = Object.fromEntries(names.map((name, index) => [name, {
    type: "./raft.ts",
    box: `127.0.0.1:${5011 + index}`,
    routes: { peers: names.filter((each) => each !== name) },
  }]));
  const simulation = {
    workload: { ...JSON.parse(read("raft.json")).simulation.workload, to: names, ...workload },
    model: "kv",
    faults: { quorum: { agents: names, size: (servers + 1) / 2 }, ...faults },
  };
  using folder = new Workspace();
  Deno.writeTextFileSync(folder.file("raft.ts"), source);
  Deno.writeTextFileSync(folder.file("raft.json"), JSON.stringify({ agents, simulation }));
  const parts = await loadSimulation(await readSimulatedFile(folder.file("raft.json"), {}));
  const invariant = raftInvariant([...parts.definitions.values()].find((d) => d.type === "raft"));
  return gridScenario({ ...parts, invariants: [{ name: "figure 3", invariant }] });
}
