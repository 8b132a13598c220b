import { assertAlmostEquals, assertEquals, assertThrows } from "@std/assert";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../../core/config/simulation.ts";
import { slow } from "../../../tests/rigs/slow.ts";
import { figuresFor } from "../../compare/figures.ts";
import { sampleRun } from "../../compare/sample.ts";
import { comparable } from "../registry.ts";
import { comparedScenario, stepsOf } from "./compare.ts";

const add = { message: { type: "add" }, operation: { kind: "add", amount: "{amount}" } };

const surroundings = (more = {}) => ({
  boxes: ["b1", "b2", "b3", "b4", "b5"],
  simulation: simulationSchema.parse({
    model: "counter",
    workload: { type: "mail", to: "n", clients: [1, 1], requests: [20, 20], messages: [add] },
    ...more,
  }),
});

for (const [name, replica] of comparable) {
  slow.test(`an operation of ${name} takes as many steps as its paper says`, () => {
    // Client to leader, leader to acceptors and back, leader to client; all disks sync at the same
    // time, since a leader does not wait for its own before it asks the others.
    assertEquals(stepsOf(replica), { delays: 4, syncs: 1 });
  });

  slow.test(`${name} needs one round trip for an operation, also on a slow network`, () => {
    const scenario = comparedScenario(name, replica, surroundings({ network: { delayMs: 150 } }));
    const runs = [sampleRun(scenario, 5n, { changes: { without: faultNames } })];
    const figure = (wanted: string) => figuresFor(runs).find(({ id }) => id === wanted).of(runs);
    assertEquals([runs[0].verdict, figure("answered")], ["fine", 20]);
    assertAlmostEquals(figure("median_ms"), 302, 2);
    assertAlmostEquals(figure("messages_per_op"), 2 * 4, 1);
  });

  slow.test(`${name} passes with faults, and a seed gives the same figures twice`, () => {
    const sample = () => sampleRun(comparedScenario(name, replica, surroundings()), 9n);
    assertEquals(sample().verdict, "fine");
    assertEquals(sample(), sample());
  });

  Deno.test(`${name} refuses a workload without a built-in model, and a wrong attr`, () => {
    const own = surroundings({ model: "./seats.ts" });
    assertThrows(() => comparedScenario(name, replica, own), RangeError, '"kv" or "counter"');
    const attrs = { lease: 5 };
    assertThrows(() => comparedScenario(name, replica, surroundings(), attrs), RangeError, "lease");
  });
}
