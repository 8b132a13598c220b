import { assertEquals, assertThrows } from "@std/assert";
import { parseAxis, pointsOf, withPoint } from "./axes.ts";

const grid = {
  agents: { n: { count: 3 }, "a.b": { attrs: { batch: { size: 1, other: 2 } } }, a: {} },
  simulation: {
    network: {
      regions: ["us", "eu", "asia"],
      links: [{ between: ["us", "eu"], delayMs: 40 }, { between: ["eu", "asia"], loss: 0.5 }],
    },
  },
};

const varied = (from, ...texts: string[]) =>
  JSON.parse(withPoint(JSON.stringify(from), pointsOf(texts.map(parseAxis))[0]));

Deno.test("pointsOf() gives every combination, and refuses too many", () => {
  assertEquals(
    pointsOf(["size=3,5", "n.mode=fast,true"].map(parseAxis)).map((point) => point.join(" ")),
    ["size,3 n.mode,fast", "size,3 n.mode,true", "size,5 n.mode,fast", "size,5 n.mode,true"],
  );
  const values = [...Array(40).keys()];
  assertThrows(() => pointsOf([{ name: "a", values }, { name: "b", values }]), Error, "1600");
  assertThrows(() => pointsOf(["loss=0", "loss=1"].map(parseAxis)), Error, "loss twice");
});

Deno.test("parseAxis() reads JSON and text, and says what is wrong", () => {
  assertEquals(parseAxis('n.x=[1,2],"a,b",null').values, [[1, 2], "a,b", null]);
  assertEquals(parseAxis("n.x=a, 2").values, ["a", 2]);
  const wrong = {
    "size": "expected NAME=VALUE",
    "nodes=3": "one of size, loss, delay, regions, clients, AGENT.ATTR",
    "size=0": "it has 0, expected a whole number from 1",
    "size=3..9": 'it has "3..9"',
    "size=3,,5": 'it has ""',
    "loss=10": "such as 0.1 for 10 %",
    "delay=5ms": "a number of milliseconds",
    "clients=2,2": "it has 2 twice",
    "n.x= ": "expected a value",
  };
  for (const [text, why] of Object.entries(wrong)) assertThrows(() => parseAxis(text), Error, why);
});

Deno.test("withPoint() sets each kind of value, in any order", () => {
  const texts = ["size=9", "regions=2", "delay=7", "loss=0", "clients=2", "a.b.batch.size=8"];
  const wanted = {
    agents: { n: { count: 9 }, "a.b": { attrs: { batch: { size: 8, other: 2 } } }, a: {} },
    simulation: {
      network: {
        regions: ["us", "eu"],
        links: [{ between: ["us", "eu"], delayMs: 7, loss: 0 }],
        delayMs: 7,
        loss: 0,
      },
      workload: { type: "generated", clients: [2, 2] },
    },
  };
  assertEquals(varied(grid, ...texts), wanted);
  assertEquals(varied(grid, ...texts.toReversed()), wanted);
});

Deno.test("withPoint() refuses a setting that the grid lacks, and guesses no entry", () => {
  const two = { agents: { p: { count: 1 }, q: { count: 1 } } };
  assertThrows(() => varied(two, "size=2"), Error, "one of size:p, size:q");
  assertEquals(varied(two, "size:q=2").agents, { p: { count: 1 }, q: { count: 2 } });
  assertThrows(() => varied({ agents: {} }, "size=2"), Error, 'has a "count"');
  assertThrows(() => varied(grid, "regions=4"), Error, "a list of at least 4");
  const typed = { agents: {}, simulation: { workload: { type: "terminal" } } };
  assertThrows(() => varied(typed, "clients=2"), Error, '"mail" or "generated"');
});
