import { assertThrows } from "@std/assert";
import { ScriptedWorld, violated } from "../../../tests/rigs/scripted_world.ts";
import { GobbyJudge } from "./judge.ts";

Deno.test("GobbyJudge judges a master's answer when it is given, not when it leaves the box", () => {
  const states = { s1: { term: 1, answers: 0 }, s2: { term: 2, answers: 0 } };
  const world = new ScriptedWorld(states);
  const servers = ["s1", "s2"];
  const clients = new Map();
  const verdicts = { violated, mistimed: violated };
  new GobbyJudge({ world, servers, clients, maxLeaseMs: 1, driftPpm: 0, ...verdicts });
  const answer = (server: keyof typeof states) => {
    states[server].answers++;
    world.report("c", "wake");
  };
  answer("s1");
  answer("s2");
  const envelope = { from: "s1", to: "c", message: { type: "reply", term: 1 } };
  world.report("c", "mail", { from: "s1", to: "c", envelope, sentAtUs: 0, fate: "delivered" });
  assertThrows(() => answer("s1"), Error, "s1 speaks as the master of term 1 after s2");
});
