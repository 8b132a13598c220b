// The full layout of a large graph, which takes many seconds.

import { assert, assertEquals } from "@std/assert";
import { parseGrid } from "../../../core/config/parse.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { graphOf } from "../model.ts";
import { layOutGraph, nodeName } from "../svg.ts";

function fortyAgents(): Grid {
  const agents: Record<string, unknown> = {};
  const replicas = Array.from({ length: 5 }, (_, index) => `replica${index}`);
  const box = (index: number) => `127.0.0.1:${6000 + index % 8}`;
  for (const [index, name] of replicas.entries()) {
    agents[name] = { type: "vr_replica", box: box(index), attrs: { replicas, machine: "kv" } };
  }
  for (let index = 0; index < 7; index++) {
    agents[`client${index}`] = { type: "vr_client", box: box(index), attrs: { replicas } };
    agents[`meter${index}`] = { type: "meter", box: box(index), routes: { sink: { sink: 0 } } };
  }
  for (let index = 0; index < 20; index++) {
    const routes = { store: { [`client${index % 7}`]: 0 }, meter: { [`meter${index % 7}`]: 0 } };
    agents[`worker${index}`] = { type: "worker", box: box(index), routes };
  }
  agents["sink"] = { type: "sink", box: box(7) };
  const { grid, problems } = parseGrid(JSON.stringify(agents), "g.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return grid;
}

Deno.test("layOutGraph: forty agents stand apart, each in its box, and every link ends at its agents", async () => {
  const graph = graphOf(fortyAgents());
  const { areas, links, width, height } = await layOutGraph(graph);
  const agents = graph.boxes.flatMap(({ box, agents }) => agents.map(({ id }) => ({ box, id })));
  assertEquals(agents.length, 40);
  const placed = agents.map(({ box, id }) => {
    const area = areas.get(nodeName("agent", id));
    const home = areas.get(nodeName("box", box));
    assert(area !== undefined && home !== undefined);
    assert(within(area, home), `${id} is outside of ${box}`);
    assert(within(home, { x: 0, y: 0, width, height }), `${box} is outside of the picture`);
    return { id, area };
  });
  for (const [index, one] of placed.entries()) {
    for (const other of placed.slice(index + 1)) {
      assert(apart(one.area, other.area), `${one.id} covers ${other.id}`);
    }
  }
  assertEquals(links.length, graph.links.length);
  for (const { link, points } of links) {
    for (const [name, point] of [[link.from, points[0]], [link.to, points.at(-1)]] as const) {
      const area = areas.get(nodeName("agent", name)) ?? areas.get(nodeName("hub", name));
      assert(area !== undefined && point !== undefined && touches(point, area), name);
    }
  }
});

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const within = (inner: Area, outer: Area) =>
  inner.x >= outer.x && inner.y >= outer.y && inner.x + inner.width <= outer.x + outer.width &&
  inner.y + inner.height <= outer.y + outer.height;

const apart = (a: Area, b: Area) =>
  a.x + a.width < b.x || b.x + b.width < a.x || a.y + a.height < b.y || b.y + b.height < a.y;

const touches = ({ x, y }: { x: number; y: number }, area: Area) =>
  x >= area.x - 3 && x <= area.x + area.width + 3 && y >= area.y - 3 &&
  y <= area.y + area.height + 3;
