import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { parseGrid } from "../../core/config/parse.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { agentId } from "../../core/id.ts";
import { boldStretch, graphSvg, layOutGraph, textWidth, tooLargeToDraw } from "./svg.ts";
import { graphMermaid } from "./mermaid.ts";
import { graphOf, type GridGraph } from "./model.ts";
import { slow } from "../../tests/rigs/slow.ts";

const examples = new URL("../../examples/", import.meta.url);

function gridOf(agents: unknown): Grid {
  const { grid, problems } = parseGrid(JSON.stringify(agents), "g.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return grid;
}

async function exampleOf(name: string): Promise<Grid> {
  return gridOf(JSON.parse(await Deno.readTextFile(new URL(join(name, "grid.json"), examples))));
}

const linksOf = (graph: GridGraph) =>
  graph.links.map(({ kind, from, to, label, back }) =>
    `${kind} ${from} ${back === undefined ? "" : `<${back}`}-${label}> ${to}`
  );

Deno.test("graphOf: two agents that send to each other share one link, with a name for each direction", async () => {
  assertEquals(linksOf(graphOf(await exampleOf("kvs"))), [
    "route 100 <1, port 1-1, port 1> 200",
    "route 200 <port 2-2, port 1> 300",
  ]);
});

Deno.test("graphOf: agents that all know each other share a hub, and other agents link to it", async () => {
  const { hubs, links } = graphOf(await exampleOf("vr_kv"));
  assertEquals(hubs, [{ name: "hub 0", label: "replicas", box: undefined }]);
  assertEquals(linksOf({ boxes: [], hubs, links }), [
    "route tty -> client",
    "attrs client -> hub 0",
    "attrs r0 <-> hub 0",
    "attrs r1 <-> hub 0",
    "attrs r2 <-> hub 0",
  ]);
});

const at = (port: number) => ({ type: "dummy", box: `127.0.0.1:${port}` });

Deno.test("graphOf: routes to all others are one hub, not all pairs", () => {
  const names = ["a", "b", "c", "d", "e"];
  const agents = names.map((name) => {
    const others = names.filter((each) => each !== name).map((each) => [each, 0]);
    return [name, { ...at(5000), routes: { peers: Object.fromEntries(others) } }];
  });
  const { hubs, links } = graphOf(gridOf(Object.fromEntries(agents)));
  assertEquals([hubs.length, links.length], [1, 5]);
  assertEquals(hubs[0]?.box, "127.0.0.1:5000");
});

Deno.test("graphOf: one agent that sends to many has an arrow to each, also to itself", () => {
  const routes = { people: { a: 0, b: 3 }, me: { x: 0 }, none: {} };
  const grid = gridOf({ x: { ...at(5000), routes }, a: at(5000), b: at(5001) });
  assertEquals(linksOf(graphOf(grid)), [
    "route x -people, port 3> a",
    "route x -people, port 3> b",
    "route x -me> x",
  ]);
});

Deno.test("graphOf: ignores attrs that are single numbers, list unknown agents, or repeat a route", () => {
  const attrs = { count: 2, some: ["2", "7"], all: [2, "3"], group: "2", text: "hello" };
  const routes = { "3": { "3": 0 } };
  const grid = gridOf({ 1: { ...at(5000), attrs, routes }, 2: at(5000), 3: at(5000) });
  assertEquals(linksOf(graphOf(grid)), ["route 1 -> 3", "attrs 1 -all> 2"]);
});

Deno.test("textWidth: has room for wide letters, as a browser measures them in bold DejaVu Sans", () => {
  const measured = {
    WWWWMMMM: 839,
    mmmmwwww: 786,
    SERVER_OF_ALL: 898,
    coordinator: 656,
    "0123456789": 696,
    "Привет": 414,
    "東京": 120,
    "😀😀": 209,
  };
  for (const [text, width] of Object.entries(measured)) {
    const reckoned = textWidth(text, 100 * boldStretch);
    assert(reckoned >= width && reckoned < 2.5 * width, `${text}: ${reckoned}`);
  }
});

slow.test("graphSvg: equal grids give equal pictures, and names are text, whatever is in them", async () => {
  const id = `<script>&"'`;
  const hostile = () => graphOf(gridOf({ [id]: { ...at(5000), type: "]]><b>" }, b: at(5001) }));
  const svg = await graphSvg(hostile(), "<i>");
  assertEquals(await graphSvg(hostile(), "<i>"), svg);
  for (const part of ["<script", "<b>", "<i>", "]]>"]) assert(!svg.includes(part), part);
  assertStringIncludes(svg, "&lt;script&gt;&amp;&quot;'");
  assertStringIncludes(svg, "<title>&lt;i&gt;</title>");
});

Deno.test("docs/teaching/guide/01_two_people.svg is what `ovid graph` draws", async () => {
  const grid = new URL("guide/01_echo/broken.json", examples);
  const graph = graphOf(gridOf(JSON.parse(await Deno.readTextFile(grid))));
  const kept = new URL("../../docs/teaching/guide/01_two_people.svg", import.meta.url);
  assertEquals(await graphSvg(graph, "broken.json"), await Deno.readTextFile(kept));
});

Deno.test("graphSvg: shortens a long name, and shows all of it in a tooltip", async () => {
  const long = "x".repeat(200);
  const svg = await graphSvg(graphOf(gridOf({ [long]: at(5000) })), "long");
  assertEquals(svg.split(long).length, 2);
  assertStringIncludes(svg, `<title>${long}: dummy</title>`);
});

Deno.test("graphMermaid: boxes are subgraphs, heads are at agents only, and quotes are entities", async () => {
  assertEquals(
    graphMermaid(graphOf(await exampleOf("vr_kv"))),
    `flowchart LR
  subgraph box0["127.0.0.1:5020"]
    agent0["<b>tty</b><br/>vr_tty"]
    agent1["<b>client</b><br/>vr_client"]
  end
  subgraph box1["127.0.0.1:5021"]
    agent2["<b>r0</b><br/>vr_replica"]
  end
  subgraph box2["127.0.0.1:5022"]
    agent3["<b>r1</b><br/>vr_replica"]
  end
  subgraph box3["127.0.0.1:5023"]
    agent4["<b>r2</b><br/>vr_replica"]
  end
  hub0(("replicas"))
  agent0 --> agent1
  agent1 -.- hub0
  hub0 -.-> agent2
  hub0 -.-> agent3
  hub0 -.-> agent4
`,
  );
  const text = graphMermaid(graphOf(gridOf({ 'a"];#': { ...at(5000), type: "<b>" } })));
  assertStringIncludes(text, "<b>a#34;]#59;#35;</b><br/>#60;b#62;");
});

Deno.test("an agent with boxes is drawn as a stack, and says how it is spread", async () => {
  const spread = { replicas: 3, shard: { by: "order", into: 2 } };
  const graph = graphOf(
    gridOf({ orders: at(1), web: at(2) }),
    new Map([[agentId("orders"), spread]]),
  );
  const svg = await graphSvg(graph, "shop");
  const frames = svg.split("<g>").slice(1).map((agent) =>
    agent.split("</g>")[0]?.match(/<rect/g)?.length
  );
  assertEquals(frames, [3, 1]);
  for (const words of [">replicated on 3 boxes<", ">2 shards, by order<", ">Replicated: each of"]) {
    assertStringIncludes(svg, words);
  }
  assertStringIncludes(
    graphMermaid(graph),
    "dummy<br/>replicated on 3 boxes<br/>2 shards, by order",
  );
});

const ringOf = (agents: number, boxes: number) =>
  graphOf(gridOf(Object.fromEntries(Array.from({ length: agents }, (_, at) => [`a${at}`, {
    type: "dummy",
    box: `127.0.0.1:${5000 + at % boxes}`,
    routes: { 1: { [`a${(at + 1) % agents}`]: 1 } },
  }]))));

Deno.test("a graph with too many agents, boxes or arrows is refused before its layout", () => {
  assertEquals(tooLargeToDraw(ringOf(500, 100)), undefined);
  assertEquals(tooLargeToDraw(ringOf(501, 1)), "it has 501 arrows, and an SVG shows at most 500");
  assertEquals(tooLargeToDraw(ringOf(101, 101)), "it has 101 boxes, and an SVG shows at most 100");
  assertStringIncludes(tooLargeToDraw(ringOf(1001, 1)) ?? "", "1001 agents");
});

slow.test("the quick layout of a large graph has a path for each link", async () => {
  assertEquals((await layOutGraph(ringOf(70, 3))).links.length, 70);
});
