import { assert, assertEquals } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { hints } from "../../sim/scenarios/hints.ts";
import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { boxesOf } from "../../sim/faults/schedule.ts";
import { parseScript } from "../../sim/faults/script.ts";
import { eventAt, eventsWith, readRun, subjectOf } from "./run.ts";
import { rolesOf } from "./stage.ts";
import { type TraceHead, traceRun } from "./trace.ts";
import { verySlow } from "../../tests/rigs/slow.ts";

for (const scenario of builtInScenarios.values()) {
  const show = hints[scenario.name];
  if (show === undefined) continue;
  verySlow.test(`ovid play ${scenario.name}: its answer strikes the box that leads, and is survived`, () => {
    const script = parseScript(show.answer);
    const changes = { sizes: show.sizes, without: faultNames, script };
    const run = readRun(traceRun(scenario, 1n, changes), "");
    assertEquals(run.head.verdict, "fine");
    const [step] = script;
    assert(step !== undefined);
    const before = eventAt(run, step.atUs) - 1;
    const leading = run.boxes.filter((box) => rolesOf(run, box, before)[0]?.leads);
    const struck = boxesOf(step.act);
    assert(leading.length === 0 || leading.some((box) => struck.includes(box)), `${leading}`);
  });
}

Deno.test("subjectOf() and eventsWith(): a failure without answers is about the transaction that it names", () => {
  const happenings = [
    ["output", 'p2 >  print "t1 committed"'],
    ["output", 'p2 >  print "t10 committed"'],
    ["output", 'p1 >  print "t2 committed"'],
    ["crash", "b1 crashes: killed"],
    ["output", 'p1 >  print "t1 aborted"'],
  ] as const;
  const head: TraceHead = {
    ovid: "trace",
    version: 1,
    scenario: "",
    seed: "1",
    verdict: "safety",
    hash: "",
    failure: "Invariant agreement is broken: p2 has committed t1, and p1 has aborted it",
    boxes: { b1: ["p1"], b2: ["p2"] },
  };
  const events = happenings.map(([kind, text], atUs) => (
    { kind, atUs, text, box: text.includes("p2") ? "b2" : "b1" }
  ));
  const run = readRun({ head, calls: [], events }, "");
  assertEquals(subjectOf(run), "t1");
  const seeing = (seen: string) =>
    readRun({ head: { ...head, failure: "t10 or t2 waits", seen }, calls: [], events }, "");
  assertEquals(subjectOf(seeing("t1 has had no answer")), "t1", "the headline names the subject");
  assertEquals([...eventsWith(run, "T1")].sort(), [0, 3, 4]);
  assertEquals([...eventsWith(run, "comm")].sort(), [0, 1, 2]);
});
