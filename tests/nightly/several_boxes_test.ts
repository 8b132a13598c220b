// Every agent of the examples that has durable state moves from one box to three. Nothing else changes: neither its code
// nor the "simulation" of its grid, which must hold as before, by either protocol. Agents with a device stay where they
// are.

import { existsSync } from "node:fs";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { dirname, toFileUrl } from "@std/path";
import { consensusNames } from "../../core/config/form.ts";
import type { Consensus } from "../../core/grid/parts.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { ovid, projectPath, Workspace } from "../e2e/shared/support.ts";

/** How many seeds each grid must pass with each protocol. */
const runs = Deno.env.get("BOXES_RUNS") ?? "20";

/** Seeds that once failed. */
const failedOnce: ReadonlyMap<string, string> = new Map([
  // A Paxos leader that had a quorum, but not its own promise, which a lease had delayed.
  ["examples/guide/04_small_world/repaired.json paxos", "1178"],
]);

interface GridText {
  readonly agents: Record<string, { type: string; box?: string; boxes?: string[] }>;
  readonly simulation?: unknown;
}

/** The grids below a folder that hold what their simulation says. */
function* gridsBelow(folder: string): Generator<string> {
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    const path = `${folder}/${name}`;
    if (isDirectory) yield* gridsBelow(path);
    else if (/\.json$/.test(name) && !/^(broken|exercise|blocked|partition)\./.test(name)) {
      yield path;
    }
  }
}

/** The grid's own agents with durable state. */
async function durableAgents(
  { agents }: GridText,
  path: string,
): Promise<[string, AgentDefinition][]> {
  const found: [string, AgentDefinition][] = [];
  for (const [id, { type }] of Object.entries(agents)) {
    const file = `${dirname(path)}/${type}`;
    // The agents of a lab are written by students.
    if (!type.startsWith("./") || !existsSync(file)) continue;
    const module = await import(toFileUrl(file).href);
    const definition: AgentDefinition = module.default;
    if (definition.record !== undefined && definition.type !== "vr_replica") {
      found.push([id, definition]);
    }
  }
  return found;
}

let moved = 0;
let refused = 0;

for (const path of [...gridsBelow(projectPath("examples"))].sort()) {
  const grid: GridText = JSON.parse(Deno.readTextFileSync(path));
  if (grid.simulation === undefined) continue;
  const name = path.slice(projectPath("").length);
  const all = await durableAgents(grid, path);
  if (all.length === 0) continue;
  const [devices, free] = [true, false].map((has) =>
    all.filter(([, definition]) => (definition.devices !== undefined) === has)
  ) as [typeof all, typeof all];

  /** The grid with each of these agents on three boxes of its own. */
  const onThree = (ids: readonly string[], consensus: Consensus = "vr") => {
    const agents = Object.fromEntries(
      Object.entries(grid.agents).map(([id, { box, ...entry }], index) => {
        if (!ids.includes(id)) return [id, { box, ...entry }];
        const boxes = [1, 2, 3].map((number) => `127.0.0.1:${7000 + 10 * index + number}`);
        return [id, { ...entry, boxes, consensus }];
      }),
    );
    return JSON.stringify({ ...grid, agents });
  };

  /** Runs a command on a grid beside the files of the example. */
  const run = async (text: string, ...args: string[]) => {
    using workspace = new Workspace().copyAsIs(...dirname(name).split("/"));
    Deno.writeTextFileSync(workspace.file("three.json"), text);
    const [command = "", ...others] = args;
    return await ovid([command, workspace.file("three.json"), ...others]);
  };

  const ids = free.map(([id]) => id);
  if (free.length > 0) moved++;
  for (const consensus of free.length > 0 ? consensusNames : []) {
    const what = `${ids.join(", ")} on three boxes, by ${consensus}`;
    Deno.test(`${name}: its simulation holds with ${what}`, async () => {
      const args = ["sim", "1", "--runs", runs, "--counts", "--jobs", "1"];
      const { code, stdout, stderr } = await run(onThree(ids, consensus), ...args);
      assertEquals(code, 0, stdout + stderr);
      assertStringIncludes(stdout, `fine ${runs}, safety 0, liveness 0`);
      assertStringIncludes(stdout, "fault.lostDisk");
      const seed = failedOnce.get(`${name} ${consensus}`);
      if (seed !== undefined) {
        const again = await run(onThree(ids, consensus), "sim", seed);
        assertEquals(again.code, 0, again.stdout);
      }
    });
  }
  if (devices.length > 0) {
    refused++;
    Deno.test(`${name}: agents with a device are refused on three boxes, by name`, async () => {
      const { code, stderr } = await run(onThree(devices.map(([id]) => id)), "check");
      assertEquals(code, 3);
      for (const [id, { type, devices: [device] = [] }] of devices) {
        const why = `${type}, which has the device ${device} of a single box`;
        assertStringIncludes(stderr, `agents.${id}.boxes cannot be used with ${why}`);
      }
    });
  }
}

Deno.test("the examples have agents of both kinds", () => assert(moved >= 5 && refused >= 5));
