import { assertEquals } from "@std/assert";
import { a, b, c, counterOn, d, e, f, written } from "../../tests/rigs/change.ts";
import { leaderOrdersOf } from "./leader_order.ts";

/** The boxes of each group, in its leader order. */
function orders(agents) {
  const { grid } = written(agents);
  return Object.fromEntries(
    leaderOrdersOf(grid).entries().map((
      [group, replicas],
    ) => [group, replicas.map((id) => grid.agents.get(id).box)]),
  );
}

const on = (...boxes) => counterOn({ boxes });

Deno.test("leaderOrdersOf() lets a group lead anywhere if it shares no box", () => {
  assertEquals(orders({ x: on(a, b, c), y: on(d, e, f), z: counterOn({ box: a }) }), {});
});

Deno.test("leaderOrdersOf() gives agents different leaders, whatever their order in the file", () => {
  const three = on(a, b, c);
  const wanted = { x: [a, c, b], y: [b, c, a] };
  assertEquals(orders({ x: three, y: three }), wanted);
  assertEquals(orders({ y: three, x: three }), wanted);
});

Deno.test("leaderOrdersOf() keeps the first boxes if they differ", () => {
  const { x, y, z } = orders({ x: on(c, a, b), y: on(b, a, c), z: on(a, b, c) });
  assertEquals([x[0], y[0], z[0]], [c, b, a]);
});

Deno.test("leaderOrdersOf() counts shards, and groups that have no choice", () => {
  const sharded = counterOn({ boxes: [a, b, c], shard: { by: "key", into: 2 } });
  assertEquals(orders({ x: on(a, b, c), y: sharded }).x[0], c);
  assertEquals(orders({ x: on(a, b, c), y: on(a) }).x[0], b);
});
