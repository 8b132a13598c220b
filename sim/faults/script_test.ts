import { assertEquals, assertThrows } from "@std/assert";
import { builtInScenarios } from "../scenarios/registry.ts";
import { makePlan, requireScript } from "../search/plan.ts";
import { formatChanges } from "../report/repeat_command.ts";
import { runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { formatScript, parseScript } from "./script.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { formatEvent } from "../world/event.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { slow } from "../../tests/rigs/slow.ts";

function scenarioOf(name: string): Scenario {
  const scenario = builtInScenarios.get(name);
  if (scenario === undefined) throw new Error(`There is no scenario ${name}`);
  return scenario;
}

Deno.test("formatScript() writes what parseScript() has read", () => {
  const text =
    "kill@12.500+50.001=b1,cut@30.000=b1~[::1]:5000,cut@31.000+1.000=b1,call@40.000=c1," +
    "delay@41.000+50.000=b1~b2,jump@42.000+200.000=b1";
  assertEquals(formatScript(parseScript(text)), text);
  assertEquals(parseScript(""), []);
  assertEquals(formatChanges({ without: faultNames, script: parseScript("pause@1=b1") }), [
    "--without=all",
    "--script=pause@1.000=b1",
  ]);
  const bad = ["kill", "kill@=b1", "kill@1", "smash@1=b1", "kill@1=a~b", "kill@1+=b1"];
  for (const wrong of [...bad, "delay@1=a~b", "delay@1+1=a", "jump@1=a"]) {
    assertThrows(() => parseScript(wrong), RangeError, JSON.stringify(wrong));
  }
});

slow.test("a script happens at its moments, and changes nothing before them", () => {
  const scenario = scenarioOf("vr");
  const sizes = { replicas: 3, spares: 0, clients: 1, reconfigurations: 0, line: 0 };
  const linesOf = (text: string) => {
    const lines: string[] = [];
    const changes = { sizes, without: faultNames, script: parseScript(text) };
    const { verdict } = runScenario(scenario, 3n, {
      changes,
      observer: (event) => lines.push(formatEvent(event).trim()),
    });
    assertEquals(verdict, "fine");
    return lines;
  };
  const calm = linesOf("");
  const lines = linesOf("kill@500+100=box_r1,cut@700+50=box_r2~box_r3");
  const crash = lines.findIndex((line) => line.startsWith("500.000"));
  assertEquals(lines.slice(0, crash), calm.slice(0, crash));
  const acts = lines.slice(crash).filter((line) => /crashes|starts|is cut|is whole/.test(line));
  assertEquals(acts.map((line) => line.replace(/ with \d+ records/, "")), [
    "500.000  box_r1 crashes: killed",
    "600.000  box_r1 starts",
    "700.000  box_r2 -> box_r3  is cut",
    "700.000  box_r3 -> box_r2  is cut",
    "750.000  box_r2 -> box_r3  is whole again",
    "750.000  box_r3 -> box_r2  is whole again",
  ]);
});

slow.test("a script makes clients call, whatever asks for them", () => {
  for (const [name, box] of [["kvs", "c1"], ["vr", "box_c1"]] as const) {
    const calls: number[] = [];
    runScenario(scenarioOf(name), 1n, {
      changes: { without: faultNames, script: parseScript(`call@333.333=${box}`) },
      history: (history) => calls.push(...history.map(({ invokeUs }) => invokeUs)),
    });
    assertEquals(calls.includes(333_333), true, name);
  }
});

Deno.test("requireScript() refuses a box that the grid does not have, and a moment after all faults", () => {
  const scenario = scenarioOf("kvs");
  const check = (text: string) => {
    const changes = { script: parseScript(text) };
    requireScript(scenario, makePlan(scenario, 1n, changes), changes);
  };
  check("kill@1=store");
  const [box, moment] = ["kill@1=shop", "kill@999999=store"];
  assertThrows(() => check(box), RangeError, 'Cannot use box "shop" in a script, expected one of');
  assertThrows(() => check(moment), RangeError, 'Cannot use "kill@999999.000=store" in a script');
});

Deno.test("makePlan() takes an agent for its box, in each act of a script", () => {
  const grid = plainGrid({
    n1: { type: "kvs_replica", box: "127.0.0.1:1" },
    n2: { type: "kvs_replica", box: "127.0.0.1:2" },
    n3: { type: "kvs_replica", box: "127.0.0.1:2" },
  });
  const scenario = { ...scenarioOf("kvs"), grid: () => grid };
  const scheduleOf = (a: string, b: string) => {
    const text = `kill@1=${a},cut@2=${b},cut@3=${a}~${b},delay@4+5=${b}~${a},jump@6+7=${b}`;
    const changes = { without: faultNames, script: parseScript(text) };
    const plan = makePlan(scenario, 1n, changes);
    requireScript(scenario, plan, changes);
    return plan.schedule;
  };
  for (const name of ["n2", "n2+n3"]) {
    assertEquals(scheduleOf("n1", name), scheduleOf("127.0.0.1:1", "127.0.0.1:2"));
  }
  assertThrows(() => scheduleOf("n1", "n4"), RangeError, "expected one of n1, n2+n3");
});
