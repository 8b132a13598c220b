// The linearizability checker on histories as long as those of a soak: it decides them within its limits, and finds one
// stale read.

import { assert, assertEquals } from "@std/assert";
import { checkLinearizable } from "../../sim/checker/linearizable.ts";
import { kvModel } from "../../sim/checker/model.ts";
import { longHistory, plantStaleRead } from "../property/long_history.ts";

const calls = 100_000;
const seed = 1n;
const clients = 50;

for (const keys of [5, 20]) {
  const name = `${calls} calls by ${clients} clients on ${keys} keys`;

  Deno.test(`checkLinearizable() decides ${name}, and finds a stale read in it`, () => {
    const history = longHistory({ calls, clients, keys, seed });
    // Easy histories would prove nothing.
    assert(history.filter(({ returnUs }) => returnUs === undefined).length > calls / 200);
    assertEquals(checkLinearizable(history, kvModel).kind, "linearizable");

    for (const share of [0.5, 0.95]) {
      const { calls, staleRead } = plantStaleRead(history, share);
      const verdict = checkLinearizable(calls, kvModel);
      assert(verdict.kind === "not linearizable");
      assert(verdict.clash.includes(staleRead));
      assert(verdict.isSmallest);
      // The read, and another call that shows that its value was gone.
      assertEquals(verdict.clash.length, 2);
    }
  });
}
