import { assertEquals } from "@std/assert";
import { planChange } from "../../core/config/change/plan.ts";
import { parseGrid } from "../../core/config/parse.ts";
import members from "../../examples/embedded/members.ts";
import { arrivalsOn, sourceObstaclesOf } from "./obstacles.ts";

const [a, b, c, d] = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}`);
const single = { box: a };
const group = { boxes: [a, b, c] };

function planOf(from: object, to: object) {
  const written = (place: object) =>
    parseGrid(JSON.stringify({ agents: { club: { type: "./club.ts", ...place } } }), "grid.json");
  return planChange(written(from), written(to), new Map([["./club.ts", members]]));
}

Deno.test("sourceObstaclesOf() objects only to the agents that must supply data", () => {
  const cases = [
    [single, { box: b }, "club", [true]],
    [single, group, "other", [false]],
    [single, single, "club", []],
    [group, single, "club/1", [true]],
    [group, single, "club/r1of3", [true]],
    [group, { boxes: [b, c, d] }, "club/r1of3", [true]],
    [group, { boxes: [b, c, d] }, "club/1", [false]],
  ];
  for (const [from, to, agent, expected] of cases) {
    const only = (value: unknown) => (id: string) => id === agent ? value : undefined;
    const failed = {
      host: { instanceOf: only({ status: "failed", tainted: true }) },
      storeTroubleOf() {},
    };
    const damaged = { host: { instanceOf() {} }, storeTroubleOf: only("It has lost a row") };
    for (const condition of [failed, damaged]) {
      const obstacles = Object.values(sourceObstaclesOf(planOf(from, to), a, condition));
      assertEquals(obstacles.map(Boolean), expected, JSON.stringify([from, to, agent]));
    }
  }
});

Deno.test("arrivalsOn() names an agent only for the boxes that are new to it", () => {
  const gaining = (from: object, to: object) =>
    [a, b, c, d].filter((box) => arrivalsOn(planOf(from, to), box).includes("club"));
  assertEquals(gaining(single, { box: b }), [b]);
  assertEquals(gaining(single, group), [b, c]);
  assertEquals(gaining(group, { boxes: [b, c, d] }), [d]);
  assertEquals(gaining(group, single), []);
});
