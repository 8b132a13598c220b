import { assertEquals, assertGreater } from "@std/assert";
import { comparable } from "../registry.ts";
import { measure } from "../../search/measure.ts";
import { comparedScenario, stepsOf } from "./compare.ts";
import { slow } from "../../../tests/rigs/slow.ts";

slow.test("stepsOf() shows that an operation takes both protocols as many steps as their papers say", () => {
  for (const [name, definition] of comparable) {
    const { verdict, waits, messages } = measure(comparedScenario(name, definition), [5n]);
    const { delays, syncs } = stepsOf(definition);
    // Client to leader, leader to acceptors and back, leader to client; all disks sync at the same
    // time, since a leader does not wait for its own before it asks the others.
    assertEquals([verdict, delays, syncs], ["fine", 4, 1], name);
    assertGreater(messages, waits.answered);
  }
});

slow.test("comparedScenario() gives the same for the same seed", () => {
  const answered = [...comparable].map(([name, definition]) =>
    measure(comparedScenario(name, definition), [9n])
  );
  // Each client makes all its requests, however often they are refused.
  for (const { waits } of answered) assertGreater(waits.answered, 40);
  const again = [...comparable].map(([name, definition]) =>
    measure(comparedScenario(name, definition), [9n])
  );
  assertEquals(again, answered);
});
