import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { newDurable } from "./state.ts";
import { sharedOp, viewstampsOf } from "./viewstamps.ts";

/** A log with entries of these views, of which the first `base` are truncated. */
const logOf = (views, base = 0, more = {}) => ({
  ...newDurable("kv", null, []),
  base,
  log: views.slice(base).map((view) => ({ view })),
  ...more,
});

Deno.test("viewstampsOf() names the last entry of each of the latest eight views of the epoch", () => {
  const stamps = (...given) =>
    viewstampsOf(logOf(...given))?.map(({ view, op }) => `${view}:${op}`);
  assertEquals(stamps([]), undefined);
  assertEquals(stamps([0, 0, 2, 5, 5]), ["5:5", "2:3", "0:2"]);
  assertEquals(stamps([0, 0, 2, 5, 5], 3), ["5:5"]);
  assertEquals(stamps([7, 7, 0, 1], 0, { epochOp: 2 }), ["1:4", "0:3"]);
  assertEquals(stamps([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]).length, 8);
});

Deno.test("sharedOp() takes nothing of another epoch for shared", () => {
  assertEquals(sharedOp(logOf([0, 0], 0, { complete: false }), [{ view: 0, op: 2 }]), 0);
  assertEquals(sharedOp(logOf([0, 0], 0, { epochOp: 2 }), [{ view: 0, op: 5 }]), 0);
});

Deno.test("sharedOp() finds where two logs part, and never says more", () => {
  // Each view continues the beginning of an earlier view's log.
  const view = fc.record({ parent: fc.nat(), kept: fc.nat(), added: fc.nat(5) });
  const pick = fc.record({ view: fc.nat(), length: fc.nat(), base: fc.nat() });
  fc.assert(
    fc.property(fc.array(view, { minLength: 1, maxLength: 8 }), pick, pick, (views, ...picks) => {
      const logs = [[]];
      for (const [number, { parent, kept, added }] of views.entries()) {
        const old = logs[parent % logs.length];
        logs.push([...old.slice(0, kept % (old.length + 1)), ...Array(added).fill(number)]);
      }
      const [a, b] = picks.map(({ view, length }) => {
        const log = logs[view % logs.length];
        return log.slice(0, length % (log.length + 1));
      });
      let equal = 0;
      while (equal < a.length && a[equal] === b[equal]) equal++;
      assertEquals(sharedOp(logOf(a), viewstampsOf(logOf(b))), equal);
      const [cutA, cutB] = [a, b].map((log, at) => logOf(log, picks[at].base % (log.length + 1)));
      assert(sharedOp(cutA, viewstampsOf(cutB)) <= equal);
    }),
  );
});
