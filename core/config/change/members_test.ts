import { assert, assertEquals } from "@std/assert";
import { defineAgent } from "../../definitions/define.ts";
import { parseGrid } from "../parse.ts";
import { planChange } from "./plan.ts";

const all = [1, 2, 3, 4, 5].map((port) => `127.0.0.1:${port}`);
const [a, b, c, d, e] = all;
const types = new Map([["./n.ts", defineAgent({ type: "n", protocol: {}, on: {} })]]);

function plan(from, to) {
  const read = (agents) => parseGrid(JSON.stringify({ agents }), "grid.json");
  return planChange(read(from), read(to), types);
}

const on = (type, boxes, more = {}) => ({ n: { type, boxes, ...more } });

/** The agents of a stage whose names match, each with the port of its box. */
const placed = ({ grid }, pattern) =>
  [...grid.agents.values()].filter(({ id }) => pattern.test(id))
    .map(({ id, box }) => `${id.slice(2)}@${box.at(-1)}`).sort().join(" ");

Deno.test("a group that grows at the end of its list gets its final replicas at once", () => {
  const { words, stages } = plan(on("./n.ts", [a, b]), on("./n.ts", [a, b, c]));
  assertEquals(words, [`add box ${c}`, `run n on 3 boxes: copy its data to ${c}`]);
  assertEquals(stages.map((stage) => placed(stage, /\/r/)), [
    "r1of2@1 r2of2@2",
    "r1of2@1 r1of3@1 r2of2@2 r2of3@2 r3of3@3",
    "r1of3@1 r2of3@2 r3of3@3",
  ]);
});

Deno.test("a name gets to another box by way of an unused one", () => {
  const { words, stages } = plan(on("./n.ts", [a, b, c]), on("./n.ts", [a, b, d]));
  assertEquals(words[1], `run n on 3 boxes: copy its data to ${d}, and take it off ${c}`);
  assertEquals(stages.map((stage) => placed(stage, /\/r/)), [
    "r1of3@1 r2of3@2 r3of3@3",
    "r1of3@1 r2of3@2 r3of3@3 r6of3@4",
    "r1of3@1 r2of3@2 r3of3@4 r6of3@4",
    "r1of3@1 r2of3@2 r3of3@4",
  ]);
});

Deno.test("between any two lists, each part finds the parts that it names, and keeps its replica", () => {
  const lists = [[a], [c], [a, b, c], [c, a, b], [a, d, c], [d, e], all, all.toReversed()];
  for (const type of ["./n.ts", "gobby"]) {
    for (const from of lists) {
      for (const to of lists.filter((each) => each !== from)) {
        const { refusals, stages } = plan(on(type, from), on(type, to));
        assertEquals(refusals, []);
        for (const [index, { grid: { agents }, founded }] of stages.entries()) {
          assertEquals(founded.size, 0, "no group is founded twice");
          for (const { id, box, attrs } of agents.values()) {
            for (const key of ["client", "group", "replica", "formerReplica"]) {
              if (attrs[key]) assertEquals(agents.get(attrs[key])?.box, box, `${key} of ${id}`);
            }
          }
          const next = stages[index + 1]?.grid.agents.values() ?? [];
          assert(
            [...next].some(({ id, box, attrs }) => attrs.machine && agents.get(id)?.box === box) ||
              index === stages.length - 1,
          );
        }
      }
    }
  }
});

Deno.test("Gobby's lease passes through both electorates, and its clients know all servers", () => {
  const grid = (boxes, servers) => ({
    ...on("gobby", boxes),
    user: { type: "gobby_client", box: a, attrs: { servers } },
  });
  const { stages } = plan(grid([a], ["n/s1"]), grid([a, b], ["n/s1", "n/s2"]));
  const attrsOf = (id, key) => stages.map(({ grid }) => grid.agents.get(id).attrs[key]);
  const both = ["n/s1", "n/s2"];
  assertEquals(attrsOf("n/s1", "electorates"), [
    undefined,
    [["n/s1"]],
    [["n/s1"], both],
    undefined,
  ]);
  assertEquals(attrsOf("user", "servers"), [["n/s1"], both, both, both]);
});

Deno.test("too many servers at once are refused, and so are servers that are written out", () => {
  const boxes = (first) => Array.from({ length: 16 }, (_, index) => `127.0.0.1:${first + index}`);
  const found = ({ refusals }) => refusals.map(({ found }) => found);
  assertEquals(found(plan(on("gobby", boxes(1)), on("gobby", boxes(100)))), [
    "n would have more than 31 servers for a while",
  ]);
  const server = (servers) => ({ s: { type: "gobby_server", box: a, attrs: { servers } } });
  assertEquals(found(plan(server(["s"]), server(["s", "t"]))), ['s would change its "servers"']);
});
