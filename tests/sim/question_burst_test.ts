import { assertEquals } from "@std/assert";
import { questionBurst } from "./question_burst.ts";
import { failureOf, runsOf } from "./service_grid.ts";

for (const isReplicated of [false, true]) {
  Deno.test(`a burst of questions from ${isReplicated ? "three boxes" : "one box"} survives faults`, () => {
    assertEquals(failureOf(runsOf({ ...questionBurst, isReplicated }, 10)), "");
  });
}
