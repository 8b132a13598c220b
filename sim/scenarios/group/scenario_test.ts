import { assertEquals } from "@std/assert";
import { ScriptedWorld } from "../../../tests/rigs/scripted_world.ts";
import { Group } from "./scenario.ts";

Deno.test("Group names no new members once some boxes stay away for ever", () => {
  const changesWith = (core: string[]) => {
    const world = new ScriptedWorld({ r0: {}, r1: {}, r2: {} });
    new Group({ world, boxes: world.boxes, random: () => 0.5, changes: 1 }).healed(core);
    world.report("box_admin", "start");
    return world.typed().length;
  };
  assertEquals(changesWith(["r0", "r1", "r2"]), 1);
  assertEquals(changesWith(["r0", "r1"]), 0);
});
