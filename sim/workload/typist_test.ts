import { assertEquals } from "@std/assert";
import { ScriptedWorld } from "../../tests/rigs/scripted_world.ts";
import { History } from "../checker/history.ts";
import { TerminalCaller } from "./typist.ts";

Deno.test("TerminalCaller asks once more after the faults, though they have used up its calls", () => {
  const world = new ScriptedWorld({});
  const stage = { world, random: () => 0.5, safetyMs: 1, history: new History(), count() {} };
  const next = () => ({ text: "get a", operation: "get" });
  const caller = new TerminalCaller({ ...stage, name: "c", agent: "c", box: "c", calls: 1, next });
  world.report("c", "start");
  assertEquals(world.typed(), ["get a"]);
  world.report("c", "crash");
  world.report("c", "start");
  assertEquals(world.typed(), []);
  caller.heal(["c"]);
  assertEquals(world.typed(), ["get a"]);
});
