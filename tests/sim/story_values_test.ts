// How a failure shows long values and the runs of workflows. Requests come at fixed times, and there are no faults.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertStringIncludes,
} from "@std/assert";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { formatRequest, makeAsker } from "../../sim/workload/asker.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { formatFailure } from "../../sim/report/report.ts";
import { runScenario } from "../../sim/search/run.ts";
import { askerType } from "../../sim/world/plain_grid.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const oneBox = { box: boxes[0] };

/** The report of a run that sends these messages to `own`, and whose invariant then says this. */
function reportOf(definition, messages, says, { place = oneBox, child = definition } = {}) {
  const agents = {
    own: { type: "./own.ts", ...place, ...child !== definition && { routes: { legs: ["legs"] } } },
    ...child !== definition && { legs: { type: "./leg.ts", ...oneBox } },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const all = new Map([...builtIns, ["./own.ts", definition], ["./leg.ts", child]]);
  const scenario = gridScenario({
    name: "own",
    grid,
    definitions: withParts(all, grid),
    simulation: simulationSchema.parse({ workload: "./acts.ts", livenessMs: 3000 }),
    invariants: [{ name: "said", invariant: { doc: "It holds.", eventually: () => says } }],
    workload: {
      sizes: {},
      definitions: [makeAsker(askerType, ["put", "start", "decide"], ["ok", "run"])],
      agents: () => ({ asker: { type: askerType, box: "ann" } }),
      play({ world }) {
        messages.forEach((message, index) =>
          world.at(2000 + 50 * index, () => {
            if (typeof message === "function") message();
            else world.line("asker", formatRequest("own", message, index + 1));
          })
        );
        return { committed: () => world.now, done: () => world.now > 3000 };
      },
    },
  });
  const changes = { without: faultNames };
  const result = runScenario(scenario, 1n, { changes });
  return formatFailure({ scenario, name: "grid.json" }, result, changes).replaceAll(/ +/g, " ");
}

const shelf = defineAgent({
  type: "shelf",
  keyedBy: "shelf",
  protocol: { put: z.object({ shelf: z.string(), item: z.string() }), ok: z.object({}) },
  requests: { put: "ok" },
  durable: z.object({ items: z.record(z.string(), z.boolean()).default({}) }),
  on: {
    put({ durable }, { item }, ctx) {
      const { [item]: isThere, ...others } = durable.items;
      if (item.length < 100) ctx.update({ items: isThere ? others : { ...others, [item]: true } });
      ctx.answer({ type: "ok" });
    },
  },
});

const put = (shelf, item) => ({ type: "put", shelf, item });
const uuid = (last) => `00000000-0000-4000-8000-00000000000${last}`;

Deno.test("a story tells UUIDs apart, and has them whole in its title", () => {
  const says = `${uuid(1)} and ${uuid(2)} differ`;
  const report = reportOf(shelf, [put(uuid(1), uuid(2)), put(uuid(2), "pen")], says);
  assertStringIncludes(report, `What happened to own ${uuid(1)}, own ${uuid(2)}:`);
  assertStringIncludes(report, `own ${uuid(1)} {"items":{"00000000…0002":true}}`);
  assertStringIncludes(report, 'own 00000000…0001 ann: put {"item":"00000000…0002"}');
  assertStringIncludes(report, 'own 00000000…0002 ann: put {"item":"pen"}');
});

Deno.test("a story tells apart long keys and tokens that differ in the middle", () => {
  const long = (middle) => `${"x".repeat(300)}${middle}${"y".repeat(300)}`;
  const puts = [put(long("ann"), "pen"), put(long("bob"), "pen")];
  const report = reportOf(shelf, [...puts, put("a", long("one")), put("a", long("two"))], false);
  for (const name of ["ann", "bob"]) {
    assertMatch(report, RegExp(`own "x+…x+${name}y+…y+" ann: put`));
  }
  for (const name of ["one", "two"]) assertMatch(report, RegExp(`"item":"x+…x+${name}y+…y+"`));
  assertNotMatch(report, /2 times/);
  assert(report.split("\n").every(({ length }) => length < 300), report);
});

Deno.test("a story tells a long update by what it changes", () => {
  const report = reportOf(shelf, [1, 2, 3, 1].map((last) => put("a", uuid(last))), "a is wrong");
  assertStringIncludes(report, '=> update {"items":{"00000000…0001":true}};');
  assertStringIncludes(report, "=> update items.00000000…0003 = true;");
  assertStringIncludes(report, "=> update items.00000000…0001 is removed;");
});

Deno.test("a long state keeps its start and its end", () => {
  const puts = Array.from({ length: 10 }, (_, at) => put("a", `${at}${"-item".repeat(8)}`));
  assertMatch(
    reportOf(shelf, puts, "a is wrong"),
    /own a {"items":{"0-item.* … .*"9[-item]+":true}}\n/,
  );
});

const workflow = (run, more = {}) =>
  defineWorkflow({
    type: "trip",
    input: z.null(),
    output: z.unknown(),
    signals: { decide: z.object({}) },
    run,
    ...more,
  });

const start = { type: "start", key: "k1", input: null };
const decide = { type: "decide", key: "k1" };
const source = Deno.readTextFileSync(new URL(import.meta.url)).split("\n");

/** A pattern for the line of this file that ends with a comment. */
const lineOf = (comment) =>
  `story_values_test.ts:${source.findIndex((line) => line.endsWith(`// ${comment}`)) + 1}:\\d+`;

Deno.test("a failure shows the output of a run, however many steps it has had", () => {
  const type = workflow(function* (flow) {
    for (let count = 0; count < 12; count++) yield* flow.sleep(1);
    return { seats: ["12A"] };
  });
  const report = reportOf(type, [start, decide], "k1 is wrong");
  assertStringIncludes(report, 'own k1 {"status":"done","output":{"seats":["12A"]}}\n');
});

for (const [name, place] of Object.entries({ "one box": oneBox, "three boxes": { boxes } })) {
  Deno.test(`a liveness failure shows the lines at which a run waits, on ${name}`, () => {
    const type = workflow(function* (flow) {
      yield* flow.signal("decide");
      yield* flow.all([
        flow.signal("decide"), // Second.
        flow.signal("decide"), // Third.
      ]);
    });
    const report = reportOf(type, [start, decide], "k1 has not ended", { place });
    const second = `step 2 \\(signal decide\\) at ${lineOf("Second.")}`;
    const third = `step 3 \\(signal decide\\) at ${lineOf("Third.")}`;
    assertMatch(
      report,
      RegExp(`own k1 {"status":"running","waitsFor":\\["${second}","${third}"]}`),
    );
    assertMatch(report, RegExp(`own k1 .*still waits, after .*, for ${second}, ${third}\n\nAgain`));
  });
}

Deno.test("a story shows where a child has thrown, and where its parent got that error", () => {
  const child = workflow(function* (flow) {
    yield* flow.sleep(1);
    throw new NonRetryableError("sold out"); // Throws.
  }, { type: "leg" });
  const parent = workflow(function* (flow) {
    try {
      yield* flow.child("legs", null, { key: "c1" }); // Fails.
    } catch (error) {
      flow.expect(error);
      throw error;
    } finally {
      yield* flow.sleep(1);
    }
  }, { children: { legs: child } });
  const report = reportOf(parent, [start], "k1 is wrong", { child });
  assertMatch(
    report,
    RegExp(`{"status":"failed","error":"sold out","line":"${lineOf("Fails.")}"}`),
  );
  assertMatch(report, RegExp(`legs c1 .* => ends as failed at ${lineOf("Throws.")}: sold out`));
  assertMatch(report, RegExp(`own k1 .* => ends as failed at ${lineOf("Fails.")}: sold out`));
  assertStringIncludes(report, 'step 1: child legs c1: start {"input":null};');
  assertNotMatch(report, /workflow\.|refusesOtherInput/);
});

Deno.test("a story says where and why a run gets stuck", () => {
  const type = workflow(function* (flow) {
    return (yield* flow.signal("decide")).no.such; // A bug.
  });
  const report = reportOf(type, [start, decide], true);
  assertMatch(
    report,
    RegExp(`ann: decide => STUCK at ${lineOf("A bug.")}: TypeError: Cannot read`),
  );
});

Deno.test("a run that only its last replay finds stuck has its line too", () => {
  let isChanged = false;
  const type = workflow(function* (flow) {
    if (isChanged) yield* flow.sleep(1); // Another path.
    yield* flow.signal("decide");
  });
  const report = reportOf(type, [() => isChanged = false, start, () => isChanged = true], true);
  const line = lineOf("Another path.");
  assertMatch(report, RegExp(`A workflow gets stuck, in own "k1": .* in its place \\(${line}\\)`));
  assertEquals(report.match(RegExp(`own k1 .*a replay => STUCK at ${line}: `, "g"))?.length, 1);
});
