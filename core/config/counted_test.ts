import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { randomInteger, seededRandom } from "../random.ts";
import { checkGrid } from "./check.ts";
import type { Services } from "./composite.ts";
import { listNames } from "./counted.ts";
import { gridLimits } from "./form.ts";
import { parseGrid } from "./parse.ts";
import { describeProblem } from "./problem.ts";
import type { LookUp } from "./shape.ts";

const node = { type: "node", doc: "", attrs: z.strictObject({ size: z.int().optional() }) };
const lookUp: LookUp = (type) => type === "node" ? node : undefined;
const n = { type: "node", count: 3, box: "127.0.0.1:5001" };
const single = { type: "node", box: "127.0.0.1:6000" };

/** The problems of a grid with one entry on each line, from line 2 on, without their columns. */
function problemsOf(agents: object, services?: Services): string[] {
  const lines = Object.entries(agents).map(([id, entry]) => `"${id}": ${JSON.stringify(entry)}`);
  const { draft, source, problems } = parseGrid(`{\n${lines.join(",\n")}\n}`, "g", { services });
  return [...problems, ...checkGrid(draft, source, { lookUp, known: ["node"] })]
    .map((problem) => describeProblem(problem).replace(/^g:(\d+):\d+/, "$1"));
}

Deno.test("count: a grid equals the one in which every agent is written out", () => {
  for (let seed = 1n; seed <= 100n; seed++) {
    const random = seededRandom(seed);
    const entries = ["a", "b", "c", "d"].map((name) => {
      const count = random() < 0.6 ? randomInteger(random, 1, 12) : undefined;
      const ids = count ? Array.from({ length: count }, (_, at) => `${name}${at + 1}`) : [name];
      return { name, count, ids, port: randomInteger(random, 9990, 10_005) };
    });
    const short: Record<string, object> = {};
    const long: Record<string, object> = {};
    const host = random() < 0.5 ? "127.0.0.1" : "[::1]";
    for (const { name, count, ids, port } of entries) {
      const targets = entries.filter(() => random() < 0.6).map(({ name, ids }) =>
        random() < 0.5 ? { name, ids } : { name: ids.at(-1) ?? "", ids: ids.slice(-1) }
      );
      const entryTo = (names: string[], port: number) => ({
        type: "node",
        box: `${host}:${port}`,
        attrs: { size: ids.length },
        routes: { list: names, ports: Object.fromEntries(names.map((name) => [name, 7])) },
      });
      short[name] = { ...entryTo(targets.map(({ name }) => name), port), count };
      ids.forEach((id, at) => long[id] = entryTo(targets.flatMap(({ ids }) => ids), port + at));
    }
    const [found, wanted] = [short, long].map((each) => parseGrid(JSON.stringify(each), "g").grid);
    assert(found !== undefined && wanted !== undefined, `seed ${seed}`);
    assertEquals([found, [...found.agents.keys()]], [wanted, Object.keys(long)], `seed ${seed}`);
  }
});

Deno.test("count: a mistake in an entry is told once, at its line and under its name", () => {
  const wrong = { ...n, box: "10.0.0.1:5001", attrs: { size: "x" }, routes: { all: ["n", "n4"] } };
  assertEquals(problemsOf({ single, n: wrong }), [
    '3: n.box is "10.0.0.1:5001", expected a loopback address such as 127.0.0.1. To use other addresses, add "security" to the grid, or pass `insecure`',
    '3: n.attrs.size is "x", expected a number',
    '3: n.routes.all names agent "n4", expected one of single, n1, n2, n3. Did you mean "n1"?',
  ]);
  const { source } = parseGrid(JSON.stringify({ agents: { n } }, undefined, 2), "g");
  assertEquals(source.locate(["agents", "n2", "type"]), source.locate(["agents", "n", "type"]));
});

Deno.test("count: refuses what makes no sense", () => {
  const { countMax } = gridLimits;
  for (const count of [0, -1, 1.5, "3", null, countMax + 1]) {
    assertEquals(problemsOf({ n: { ...n, count } }), [
      `2: n.count is ${JSON.stringify(count)}, expected a whole number of agents, 1 to ${countMax}`,
    ]);
  }
  assertEquals(problemsOf({ n: { ...n, count: countMax, routes: { all: ["n"] } } }), []);
  assertEquals(problemsOf({ n: { type: "node", count: 3, boxes: [n.box] } }), [
    '2: n.count cannot be used with "boxes". Use "count" with "box" for several agents, or "boxes" alone for one replicated agent',
  ]);
  assertEquals(problemsOf({ n: { ...n, consensus: "vr" } }), [
    '2: n.consensus needs "boxes". Use "boxes" in place of "box" and "count", or remove "consensus"',
  ]);
  assertEquals(problemsOf({ n: { ...n, box: "127.0.0.1:65533" } }), []);
  assertEquals(problemsOf({ n: { ...n, box: "127.0.0.1:65534" } }), [
    '2: n.box is "127.0.0.1:65534", so the last of 3 boxes needs port 65536, expected a port up to 65533',
  ]);
  assertEquals(problemsOf({ n: { ...n, routes: { all: ["n2", "n"] } } }), [
    '2: n.routes.all names "n2", which "n" already stands for. List each agent once',
  ]);
});

Deno.test("count: no member has the name of another entry or member", () => {
  const clash = (line: number, name: string, taken: string, owner: string) =>
    `${line}: ${name} stands for an agent "${taken}", which is also the name of ${owner}. Rename one of the two entries`;
  assertEquals(problemsOf({ n, n2: single }), [clash(2, "n", "n2", "another entry")]);
  assertEquals(problemsOf({ n2: n, n }), [clash(3, "n", "n2", "another entry")]);
  assertEquals(problemsOf({ n0: n, n: { ...n, count: 20 }, n21: single }), []);
  assertEquals(problemsOf({ n1: n, n: { ...n, count: 11 } }), [
    clash(3, "n", "n1", "another entry"),
  ]);
});

Deno.test("count: a short file cannot stand for too many agents or targets", () => {
  const { countMax: count, memberTargetsMax, partsMax } = gridLimits;
  const many = (length: number, value: unknown) =>
    Object.fromEntries(Array.from({ length }, (_, at) => [`x${at}_`, value]));
  const routes = many(memberTargetsMax / count + 5, ["n"]);
  assertEquals(problemsOf({ n: { ...n, count }, single: { ...single, routes } }), [
    '3: single.routes.x2000_ brings the routes to entries with "count" above 1,000,000 targets. Use fewer routes or lower counts',
  ]);
  const [problem = "", ...others] = problemsOf(many(partsMax / count + 1, { ...n, count }));
  assertEquals([problem.includes("expands to 500,500 parts"), others], [true, []], problem);
});

Deno.test("count: each member of a composite is one, and a composite may name an entry", () => {
  const servicesWith = (more: object): Services =>
    new Map([["pair", {
      ...node,
      type: "pair",
      expand: ({ boxes: [box] }) => ({ x: { type: "node", box, routes: { all: ["n"] }, ...more } }),
    }]]);
  const agents = { n, p: { type: "pair", count: 2, box: "127.0.0.1:7000" } };
  const { grid } = parseGrid(JSON.stringify(agents), "g", { services: servicesWith({}) });
  assertEquals(
    [...grid?.agents.values() ?? []].slice(3).map(({ id, box, routes }) =>
      `${id} ${box} ${[...routes.values()].flat().map(({ agent }) => agent)}`
    ),
    ["p1/x 127.0.0.1:7000 n1,n2,n3", "p2/x 127.0.0.1:7001 n1,n2,n3"],
  );
  assertEquals(
    problemsOf(agents, servicesWith({ count: 2 }))[0],
    "3: p cannot become the agents of pair: p1/x.count is only for a grid file. Return each agent",
  );
});

Deno.test("listNames() shortens only long rows", () => {
  const row = (length: number) => Array.from({ length }, (_, at) => `n${at + 1}`);
  assertEquals(listNames(row(9)), row(9).join(", "));
  assertEquals(listNames(["a", ...row(200), "n202", "b"]), "a, n1 to n200, n202, b");
});
