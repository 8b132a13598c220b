// Tests the table from both sides: imports that it must allow, and imports that it must reject.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { countLines, findExtrasInCore, findStalePaths } from "./extras.ts";
import type { FileGraph } from "./files.ts";
import { betweenFolders, findCircles, findForbidden, findOutOfOrder, readGraph } from "./layers.ts";

/** Parses a graph from lines `importer -> imported`. */
function graphOf(...lines: readonly string[]): FileGraph {
  const graph = new Map<string, string[]>();
  for (const line of lines) {
    const [from = "", , to = ""] = line.split(" ");
    graph.set(from, [...graph.get(from) ?? [], to]);
    graph.set(to, graph.get(to) ?? []);
  }
  return graph;
}

const ALLOWED = [
  "core/host/host.ts -> core/id.ts",
  "core/config/parse.ts -> core/id.ts",
  "agents/course/goovid/kvs/tty.ts -> core/contract/agent.ts",
  "agents/gobby/a.ts -> agents/paxos/b.ts",
  "transport/tcp.ts -> core/messages/envelope.ts",
  "box/box.ts -> transport/tcp.ts",
  "box/start/loader.ts -> agents/registry.ts",
  "sim/world/world.ts -> core/config/parse.ts",
  "admin/backup/backup.ts -> client/link.ts",
  "sim/mod.ts -> sim/scenarios/vr/cast.ts",
  "master/maelstrom/run.ts -> sim/checker/model.ts",
  "master/master.ts -> core/config/parse.ts",
  "client/client.ts -> transport/tcp.ts",
  "cli/box/box.ts -> box/box.ts",
  "cli/main.ts -> cli/box/box.ts",
  "mod.ts -> sim/world/world.ts",
  "sim/scenarios/vr/scenario.ts -> sim/search/scenario.ts",
  "examples/own_agent/agent.ts -> mod.ts",
  "examples/gobby/ticker.ts -> client/mod.ts",
  "examples/own_agent/agent_test.ts -> examples/own_agent/agent.ts",
  "tests/e2e/a_test.ts -> box/box.ts",
  "core/host/host_test.ts -> sim/world/world.ts",
  "tools/ok.ts -> box/box.ts",
  "tests/binary/a_test.ts -> tests/binary/start.ts",
];

const FORBIDDEN = [
  "core/host/host.ts -> core/config/parse.ts",
  "core/host/host.ts -> cli/shell/std_log.ts",
  "core/config/parse.ts -> agents/registry.ts",
  "agents/course/goovid/kvs/tty.ts -> core/config/parse.ts",
  "agents/course/goovid/kvs/tty.ts -> transport/tcp.ts",
  "transport/tcp.ts -> agents/registry.ts",
  "transport/tcp.ts -> cli/shell/std_log.ts",
  "box/box.ts -> sim/world/world.ts",
  "sim/world/world.ts -> box/box.ts",
  "sim/world/world.ts -> sim/scenarios/vr/scenario.ts",
  "sim/scenarios/vr/scenario.ts -> box/box.ts",
  "box/box.ts -> cli/main.ts",
  "master/grader.ts -> box/box.ts",
  "client/client.ts -> master/master.ts",
  "web/viewer/page.ts -> box/box.ts",
  "mod.ts -> cli/main.ts",
  "cli/main.ts -> tools/ok.ts",
  "box/box.ts -> tests/support/wait.ts",
  "box/box.ts -> box/box_test.ts",
  "core/contract/agent.ts -> core/host/host.ts",
  "box/box.ts -> admin/start/start.ts",
  "master/grader.ts -> master/bench/puts.ts",
  "examples/own_agent/agent.ts -> core/contract/agent.ts",
  "examples/own_agent/agent_test.ts -> sim/rig/rig.ts",
  "examples/own_agent/agent.ts -> examples/chat/a.ts",
  "examples/gobby/ticker.ts -> client/gobby.ts",
  "tests/binary/a_test.ts -> tests/support/wait.ts",
];

Deno.test("findForbidden() lets each layer import what stands below it", () => {
  for (const line of ALLOWED) assertEquals(findForbidden(graphOf(line)), [], line);
});

Deno.test("findForbidden() names each import up or sideways, and the rule", () => {
  for (const line of FORBIDDEN) {
    const [problem = "", ...more] = findForbidden(graphOf(line));
    assertStringIncludes(problem, `${line.replace(" -> ", " imports ")}: `);
    assertEquals(more, []);
  }
  assertEquals(findForbidden(graphOf("core/contract/agent.ts -> box/box.ts")), [
    "core/contract/agent.ts imports box/box.ts: core/ imports nothing of the project",
  ]);
});

Deno.test("findForbidden() wants every folder in the table", () => {
  const [problem] = findForbidden(graphOf("utils/all.ts -> core/id.ts"));
  assertStringIncludes(problem ?? "", "utils/all.ts is in no layer");
});

Deno.test("findCircles() names each circle once, and returns [] for a graph without circles", () => {
  assertEquals(findCircles(graphOf("a.ts -> b.ts", "a.ts -> c.ts", "b.ts -> c.ts")), []);
  assertEquals(findCircles(graphOf("a.ts -> b.ts", "b.ts -> c.ts", "c.ts -> b.ts")), [
    "Circle: b.ts -> c.ts -> b.ts",
  ]);
  assertEquals(findCircles(graphOf("a.ts -> a.ts")), ["Circle: a.ts -> a.ts"]);
});

Deno.test("betweenFolders() shows a circle of folders whose files form none", () => {
  const circles = (...lines: string[]) => findCircles(betweenFolders(graphOf(...lines)));
  const down = "sim/search/run.ts -> sim/world/world.ts";
  assertEquals(circles(down, "sim/world/network.ts -> sim/search/plan.ts"), [
    "Circle: sim/search/ -> sim/world/ -> sim/search/",
  ]);
  assertEquals(circles(down, "sim/world/network_test.ts -> sim/search/plan.ts"), []);
  assertEquals(circles(down, "sim/world/world.ts -> sim/world/network.ts"), []);
  // A registry above the folders, and a helper below them.
  assertEquals(
    circles(down, "sim/all.ts -> sim/search/run.ts", "sim/world/network.ts -> sim/ids.ts"),
    [],
  );
});

Deno.test("readGraph() reads imports of types, re-exports and imports at run time, and names broken files", async () => {
  const root = await Deno.makeTempDir();
  const write = async (path: string, source: string) => {
    await Deno.mkdir(join(root, path, ".."), { recursive: true });
    await Deno.writeTextFile(join(root, path), source);
  };
  try {
    await write("deno.json", '{ "imports": { "ovid": "./mod.ts" } }');
    await write("mod.ts", 'export * from "./core/a.ts";');
    await write("core/a.ts", 'import type { B } from "../box/b c.ts";\nexport type A = B;');
    await write("box/b c.ts", 'export type B = 1;\nawait import("ovid");');
    await write("box/broken.ts", "const = 1;");
    const files = ["mod.ts", "core/a.ts", "box/b c.ts", "box/broken.ts"];
    const { graph, eager, errors } = await readGraph(await Deno.realPath(root), files);
    assertEquals(graph.get("mod.ts"), ["core/a.ts"]);
    assertEquals(graph.get("core/a.ts"), ["box/b c.ts"]);
    assertEquals(graph.get("box/b c.ts"), ["mod.ts"]);
    assertEquals([eager.get("mod.ts"), eager.get("box/b c.ts")], [["core/a.ts"], []]);
    assertEquals(errors.length, 1);
    assertStringIncludes(errors[0] ?? "", "Cannot load box/broken.ts: ");
    assertEquals(findForbidden(graph).length, 2);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});

Deno.test("findExtrasInCore() catches a canary for each extra, also behind an entry point", () => {
  const canaries = {
    "client/agent_client.ts -> client/gobby_channel.ts": "Gobby",
    "box/box.ts -> agents/course/goovid/chat.ts": "the course",
    "cli/box/box.ts -> master/maelstrom/run.ts": "Maelstrom",
    "box/box.ts -> agents/load/sink.ts": "the benchmarks",
    "cli/project/check.ts -> sim/scenarios/registry.ts": "the built-in scenarios",
    "sim/search/run.ts -> sim/report/diagram/svg.ts": "the pages",
    "agents/vr/replica.ts -> agents/machines.ts": "the entry points",
    "cli/operate/send.ts -> client/mod.ts": "the entry points",
  };
  for (const [line, extra] of Object.entries(canaries)) {
    assertEquals(findExtrasInCore(graphOf(line), graphOf(line)), [
      `${line.replace("->", "imports")}: the core may not import ${extra}; see tools/extras.ts`,
    ]);
  }
});

Deno.test("findExtrasInCore() lets extras, entry points and tests import anything", () => {
  const graph = graphOf(
    "agents/gobby/service.ts -> agents/machine/machine.ts",
    "sim/scenarios/gobby/grid.ts -> agents/gobby/service.ts",
    "client/mod.ts -> client/gobby.ts",
    "agents/vr/replica_test.ts -> agents/machines.ts",
  );
  assertEquals(findExtrasInCore(graph, graph), []);
});

Deno.test("findExtrasInCore() allows only a listed loader to load an extra, and only lazily", () => {
  const listed = graphOf("box/start/built_ins.ts -> agents/course/goovid/chat.ts");
  assertEquals(findExtrasInCore(listed, graphOf()), []);
  assertEquals(findExtrasInCore(listed, listed).length, 1);
  assertEquals(
    findExtrasInCore(graphOf("box/box.ts -> agents/course/goovid/chat.ts"), graphOf()).length,
    1,
  );
});

Deno.test("findStalePaths() notices that an extra has moved", () => {
  const stale = "tools/extras.ts lists agents/gobby/, which matches no file";
  assertEquals(findStalePaths(["agents/locks/rules.ts"]).includes(stale), true);
  assertEquals(findStalePaths(["agents/gobby/rules.ts"]).includes(stale), false);
});

Deno.test("countLines() adds up each part, without tests and tools", () => {
  const files = ["core/a.ts", "box/b.ts", "box/b_test.ts", "tools/c.ts", "client/gobby.ts"];
  assertEquals([...countLines(files, () => "a\nb\n")], [["core: runtime", 4], ["extra: Gobby", 2]]);
});

Deno.test("findOutOfOrder() names an import that goes up between folders, and a new folder", () => {
  const graph = graphOf(
    "core/host/work/a.ts -> core/host/store/a.ts",
    "core/host/store/a_test.ts -> core/host/work/a.ts",
    "core/host/store/a.ts -> core/host/work/a.ts",
    "core/other/a.ts -> core/id.ts",
  );
  assertEquals(findOutOfOrder(graph), [
    "core/other/ has no place in FOLDER_ORDERS of tools/layers.ts",
    "core/host/store/a.ts imports core/host/work/a.ts: store/ is below work/",
  ]);
});
