import { assertEquals } from "@std/assert";
import { Workspace } from "../../../tests/e2e/shared/support.ts";
import { TestClock } from "../../../tests/rigs/clock.ts";
import { bootPuppets, boxA, boxB, makeGrid } from "../../../tests/rigs/hosts.ts";
import { describeBox } from "./description.ts";

Deno.test("describeBox() assumes that an agent has data if it lacks the agent's code", () => {
  using workspace = new Workspace();
  const grid = makeGrid({ remote: { type: "unknown", box: boxB } });
  const { boxes } = describeBox({
    host: bootPuppets({ a: { type: "puppet" } }, {}),
    clock: new TestClock(),
    folder: workspace.path,
    options: () => ({ box: boxA, grid, definitions: new Map() }),
    named: () => new Set(),
  });
  assertEquals(boxes.find(({ box }) => box === boxB).agents, ["remote"]);
});
