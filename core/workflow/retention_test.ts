// The key of a run: what it refuses, and how long it lasts.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";

const weekMs = 7 * 24 * 3_600_000;

function started(parts = {}) {
  const run = flowRig((flow, input) => flow.run("a", input), parts);
  run.request("start", { input: "secret" });
  return run;
}

for (const replays of [false, true]) {
  const test = (name, body) => Deno.test(`${name}${replays ? ", in a replay" : ""}`, body);

  test("an ended run drops its values after a week, and keeps its key until it is deleted", () => {
    const run = started({ replays });
    const [first] = run.agent.activities;
    run.finish("a", "secret");
    run.advance(weekMs - 1);
    assertEquals(run.status(), { status: "done", output: "secret" });
    run.advance(1);
    assert(!JSON.stringify(run.state()).includes("secret"));
    run.advance(50 * weekMs);
    assertEquals(run.request("start", { input: "secret" }).answer, { type: "run", status: "done" });
    assertEquals(run.request("start", { input: "other" }).answer.code, "keyReused");
    assertEquals(run.request("workflow.start", { input: "secret" }).answer.otherInput, true);
    assertEquals([run.running(), run.alarms()], [[], []]);
    assertEquals(run.agent.list({ where: { startedAt: 1e12 } }).entities.length, 1);
    run.request("workflow.delete");
    run.request("start", { input: "secret" });
    assert(run.agent.activities[0].id !== first.id);
  });

  test("a failed run drops its error, and cannot be repaired after that", () => {
    const run = started({ replays });
    run.fail("a", "secret");
    run.advance(weekMs);
    assert(!JSON.stringify(run.state()).includes("secret"));
    const { status, error } = run.request("workflow.repair", { redo: [1] }).answer;
    assertEquals(status, "failed");
    assertMatch(error, /dropped its values/);
  });
}

Deno.test("a refused signal can be sent again under its idempotency key, and no late copy counts", () => {
  const run = flowRig((flow) => flow.signal("yes"));
  const plain = run.request("yes", { n: 1 });
  const keyed = run.agent.request("ann", { type: "yes", key: "k", n: 2 }, { key: "click" });
  assertEquals([plain.answer.code, keyed.answer?.code], ["notStarted", "notStarted"]);
  run.request("start");
  plain.repeat();
  assertEquals(run.status(), { status: "running" });
  keyed.repeat();
  assertEquals(run.status(), { status: "done", output: { n: 2 } });
});
