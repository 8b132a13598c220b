// An entry with a "count" in the "simulation" of its grid, in the simulator and in the explorer.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { describeProblem } from "../../core/config/problem.ts";
import type { AgentShape } from "../../core/config/shape.ts";
import { explore } from "../../tests/rigs/explore.ts";
import { asking, firstPort, loadRelays, relays } from "../../tests/rigs/relay_grid.ts";
import { gridSubject } from "../explore/grid.ts";
import { runScenario } from "../search/run.ts";
import { checkSimulation } from "./check.ts";
import { gridScenario } from "./scenario.ts";

const shape = {
  type: "node",
  doc: "",
  attrs: z.object({}),
  devices: ["terminal"],
  on: { put: 1, get: 1 },
  requests: { put: "stored" },
  queries: { get: "got" },
  activities: { mail: {} },
} as unknown as AgentShape;

function checked(simulation: object) {
  const agents = { n: { type: "node", count: 3, box: "127.0.0.1:5001" } };
  const { draft, source } = parseGrid(JSON.stringify({ agents, simulation }), "g");
  const { problems, simulation: read } = checkSimulation(draft, source, () => shape);
  return { read, problems: problems.map((each) => describeProblem(each).replace(/^\S+ /, "")) };
}

const all = ["n1", "n2", "n3"];

Deno.test("the name of an entry stands for its members wherever a simulation names agents", () => {
  const simulationWith = (agents: string[]) => ({
    workload: { type: "mail", to: agents, messages: [{ message: { type: "put" } }] },
    activities: { ...Object.fromEntries(agents.map((id) => [id, "./a.ts"])), n2: "./b.ts" },
    faults: { victims: agents, disks: { agents, max: 3 }, quorum: { agents, size: 3 } },
  });
  assertEquals(checked(simulationWith(["n"])), { ...checked(simulationWith(all)), problems: [] });
  const typed = (agents: string[]) =>
    checked({ workload: { type: "terminal", agents, lines: ["a"] } });
  assertEquals(typed(["n"]), { ...typed(all), problems: [] });
  const { read, problems } = checked({
    workload: { type: "generated", to: "n", except: ["n.put"] },
  });
  const { to, except } = read?.workload as { to: string[]; except: string[] };
  assertEquals([problems, to, except], [[], all, ["n.put", "n1.put", "n2.put", "n3.put"]]);
});

Deno.test("a simulation's mistakes about an entry are told as it is written", () => {
  assertEquals(
    checked({
      workload: { type: "generated", except: ["n.put", "get"] },
      faults: { victims: ["n", "n4"], quorum: { agents: ["n"], size: 4 } },
    }).problems,
    [
      "simulation.workload.except has every request and query. Leave at least one for clients to send",
      'simulation.faults.victims[1] is "n4", expected one of n, n1, n2, n3. Did you mean "n"?',
      "simulation.faults.quorum.size is 4, expected at most 3, the number of boxes that its agents live in",
    ],
  );
});

function loadWrittenOut(count: number) {
  const ids = all.slice(0, count);
  const agents = ids.map((id, at) => [id, {
    type: "relay",
    box: `127.0.0.1:${firstPort + at}`,
    routes: { all: ids },
  }]);
  return loadRelays(Object.fromEntries(agents), { workload: { ...asking, to: ids } });
}

Deno.test("a count gives the runs of the grid that is written out", async () => {
  const short = gridScenario(await loadRelays(relays(3), {}));
  const long = gridScenario(await loadWrittenOut(3));
  for (let seed = 1n; seed <= 5n; seed++) {
    assertEquals(runScenario(short, seed), runScenario(long, seed));
  }
  assertEquals(
    short.advice?.(() => true).at(-1),
    '"faults": { "quorum": { "agents": ["n"], "size": 2 } }',
  );
});

Deno.test("the explorer searches a count as the grid that is written out, whatever its network", async () => {
  const network = { loss: 0.5, delayMs: 40, regions: ["us", "eu"], clients: "us" };
  const [short, long] = [await loadRelays(relays(2), { network }), await loadWrittenOut(2)]
    .map((parts) => gridSubject(parts, { clients: 1, requests: 1 }))
    .map((subject) => explore(subject, { losses: 1, timers: 0, crashes: 0 }));
  assert(short?.complete && short.violation === undefined && short.states > 10);
  assertEquals(short.states, long?.states);
});

Deno.test("200 nodes are simulated, and are known to be peers", async () => {
  const workload = { ...asking, clients: [1, 1], requests: [1, 1] };
  const scenario = gridScenario(await loadRelays(relays(200), { workload }));
  assertEquals(scenario.protocol?.()?.peers?.servers.length, 200);
  assertEquals(runScenario(scenario, 1n, { changes: { without: faultNames } }).verdict, "fine");
});
