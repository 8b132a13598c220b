import { assertEquals, assertStringIncludes } from "@std/assert";
import { defineAgent } from "ovid";
import { rig } from "ovid/sim";
import { z } from "zod";
import { a, b, c } from "../../../tests/rigs/change.ts";
import { inGrids, onHost } from "../../../tests/property/lists/placements.ts";
import { verySlow } from "../../../tests/rigs/slow.ts";
import { seededRandom } from "../../random.ts";

const item = defineAgent({
  type: "item",
  keyedBy: "key",
  protocol: { put: z.object({ key: z.string(), fields: z.any() }), saved: z.object({}) },
  requests: { put: "saved" },
  durable: z.object({
    price: z.number().default(0),
    name: z.string().default(""),
    day: z.string().optional(),
    stock: z.number().optional(),
    sizes: z.array(z.number().or(z.literal("XL"))).optional(),
    isNew: z.boolean().optional(),
    ref: z.union([z.number(), z.string()]).default(0),
  }),
  index: (state) => ({
    ...state,
    at: state.day && Date.parse(state.day),
    isCheap: state.price < 10,
    due: state.price < 0 ? "never" : state.price,
    owner: state.price < 0 && state.name,
  }),
  sortable: ["price", "name", "day", "at"],
  on: {
    put(_, { fields }, ctx) {
      ctx.update(fields);
      ctx.answer({ type: "saved" });
    },
  },
});

const puts = Object.entries({
  'te"] a\n': { price: 9.9, name: "bo", day: "2027-01-05", stock: 3, isNew: true, sizes: [1] },
  jam: { price: 1000, name: "=al" },
  oil: { price: 4, name: "al" },
}).map(([key, fields]) => ({ type: "put", key, fields }));

/** Each filter with the number of entities that it finds, or with a part of its error. */
const texts = [
  [{ price: "9.90" }, 1],
  [{ price: " 1e3" }, 1],
  [{ price: "5" }, 0],
  [{ price: "null" }, 0],
  [{ price: "1,000" }, '"1,000", expected a number'],
  [{ price: { in: ["4", "1,000"] } }, "expected a number"],
  [{ price: "=4" }, "expected a number"],
  [{ price: "" }, "expected a number"],
  [{ price: { gte: "" } }, "expected a number"],
  [{ price: { gt: "1", lt: "$5" } }, '"$5", expected a number'],
  [{ price: { startsWith: "9" } }, "expected a number"],
  [{ stock: "three" }, "expected a number"],
  [{ at: { gte: "2027-01-01" } }, "expected a number"],
  [{ isNew: "true" }, 1],
  [{ isNew: "True" }, "expected true or false"],
  [{ isCheap: "1" }, "expected true or false"],
  [{ name: "=bo" }, 0],
  [{ name: "'bo'" }, 0],
  [{ name: "bo " }, 0],
  [{ name: "=al" }, 1],
  [{ name: "=cy" }, 0],
  [{ name: { startsWith: '"b"' } }, 0],
  [{ name: { startsWith: " b" } }, 0],
  [{ name: { in: ["al", " bo"] } }, 1],
  [{ name: { gte: "'t Hooft" } }, 3],
  [{ name: ">2027-01-01" }, 0],
  [{ name: { startsWith: "bo " } }, 0],
  [{ name: { gt: "" } }, 3],
  [{ day: { gte: "2027-01-01" } }, 1],
  [{ day: { gte: '"2028"' } }, "without a sign or quotes"],
  [{ day: { lte: "" } }, "expected a bound"],
  [{ day: ">2027-01-01" }, "without a sign"],
  [{ ref: "x" }, 0],
  [{ sizes: "XL" }, 0],
  [{ due: "never" }, 0],
  [{ owner: "ann" }, 0],
];

const json = [
  [{ price: "4" }, '"4", expected a number'],
  [{ price: { in: [5, "5"] } }, 0],
  [{ price: null }, 0],
  [{ at: { gte: "2027-01-01" } }, "expected a number"],
  [{ day: { gte: 1 } }, "expected a string"],
  [{ isNew: "true" }, "expected true or false"],
  [{ sizes: "1" }, "expected a number"],
  [{ sizes: "XL" }, 0],
  [{ ref: "0" }, 0],
  [{ owner: "ann" }, 0],
];

const places = {
  "on a host": [Deno, onHost],
  "on shards": [verySlow, inGrids({ boxes: [a, b, c], shard: { by: "key", into: 3 } }, { box: a })],
};

for (const [name, [tier, place]] of Object.entries(places)) {
  tier.test(`a filter gives the right entities, or an error that names its field, ${name}`, () => {
    const agent = place(item, seededRandom(1n));
    agent.send(puts);
    for (const [filters, asText] of [[texts, true], [json, false]]) {
      for (const [where, expected] of filters) {
        const questions = ["ovid.list", "ovid.count"].map((type) => ({ type, where, asText }));
        for (const { items, count = items?.length, code, why } of agent.send(questions)) {
          const isRefused = typeof expected === "string";
          assertEquals(count ?? code, isRefused ? "invalid" : expected, JSON.stringify(where));
          if (!isRefused) continue;
          assertStringIncludes(why, `where: ${Object.keys(where)} `);
          assertStringIncludes(why, expected);
        }
      }
    }
  });
}

Deno.test("a filter may ask for a placeholder that no entity has yet", () => {
  const never = "never";
  const index = ({ price, stock = 1 }) => ({ price: stock > 0 && price, stock: stock || never });
  const agent = rig({ ...item, index, sortable: [] }, { peers: ["web"] });
  agent.request("web", puts[0]);
  assertEquals(agent.list({ where: { price: false } }).entities, []);
  assertEquals(agent.list({ where: { stock: never } }).entities, []);
});
