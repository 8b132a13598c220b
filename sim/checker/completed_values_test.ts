import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { withCompletedValues } from "./completed_values.ts";
import { parseHistoryFile } from "./history_file.ts";
import { translate } from "./known_models.ts";
import { checkLinearizable } from "./linearizable.ts";

type Step = readonly [f: string, invoked: Json, completed: Json, type?: string];

/** Whether calls that follow each other are linearizable. */
function judge(...steps: readonly Step[]): boolean {
  const events = steps.flatMap(([f, invoked, completed, type = "ok"], process) => [
    { process, type: "invoke", f, value: invoked },
    { process, type, f, value: completed },
  ]);
  const { lines } = withCompletedValues(parseHistoryFile(JSON.stringify(events), "h"));
  const { model, calls } = translate([...lines.keys()]);
  return checkLinearizable([...calls.keys()], model).kind === "linearizable";
}

Deno.test("withCompletedValues() takes the version that a completion adds to a write", () => {
  const read = (value: Json): Step => ["read", [7, null], [7, value]];
  assert(judge(["write", [7, [null, 10]], [7, [1, 10]]], read([1, 10])));
  assert(!judge(["write", [7, [null, 10]], [7, [1, 10]]], read([null, 10])));
  assert(judge(["write", [7, 10], [7, [1, 10]]], read([1, 10])));
  assert(judge(["put", null, "a"], ["get", null, "a"]));
});

Deno.test("withCompletedValues() takes no acknowledgement for a value", () => {
  for (const done of [null, true, "ok", "OK", "", { revision: 5 }]) {
    assert(judge(["write", "a", done], ["cas", ["a", "b"], done], ["read", null, "b"]));
    for (const keyed of [done, ["k", done]]) {
      const calls: Step[] = [["write", ["k", "a"], keyed], ["cas", ["k", ["a", "b"]], keyed]];
      assert(judge(...calls, ["read", ["k", null], ["k", "b"]]));
    }
  }
  assert(judge(["write", ["k", 1], 1], ["cas", ["k", [1, 2]], [1, 2]], ["read", "k", 2]));
  assert(judge(["write", "a", "ok"], ["read", null, "ok"]));
});

Deno.test("withCompletedValues() changes an add or an append only if it lacks a value", () => {
  assert(judge(["add", 2, 2], ["add", 3, 5], ["add", null, 1], ["read", null, 6]));
  assert(judge(["append", 1, [1]], ["append", null, 2], ["read", null, [1, 2]]));
  assert(judge(["append", ["k", null], ["k", "a"]], ["get", ["k", null], ["k", "a"]]));
});

Deno.test("withCompletedValues() gives the verdicts of Knossos's rules, with and without keys", () => {
  const number = fc.integer({ min: 1, max: 3 });
  const call = fc.record({
    f: fc.constantFrom("read", "write", "write", "cas"),
    type: fc.constantFrom("ok", "ok", "ok", "info", "fail"),
    key: fc.constantFrom("x", "y"),
    invoked: fc.tuple(number, number),
    completed: fc.tuple(number, number),
  });
  const verdicts = new Set<boolean>();
  const history = fc.array(call, { minLength: 1, maxLength: 6 });
  fc.assert(
    fc.property(history, fc.boolean(), (calls, hasKeys) => {
      // Tries each order. A call with `info` may take effect at any later time.
      const fits = (rest: typeof calls, open: typeof calls, value: number | null): boolean => {
        const [next, ...later] = rest;
        if (next === undefined) return true;
        const happensNow = ({ f, invoked: [old, written] }: typeof next, at: number) =>
          (f === "write" || (f === "cas" && old === value)) &&
          fits(rest, open.toSpliced(at, 1), written);
        if (next.type === "fail") return fits(later, open, value);
        if (next.type === "info") return fits(later, [...open, next], value);
        const [old, own] = next.completed;
        const isPossible = next.f === "write" || value === (next.f === "cas" ? old : own);
        return (isPossible && fits(later, open, own)) || open.some(happensNow);
      };
      const registers = Map.groupBy(calls, ({ key }) => hasKeys ? key : "");
      const expected = registers.values().every((each) => fits(each, [], null));
      const steps = calls.map(({ f, type, key, invoked, completed }): Step => {
        const valueOf = (pair: [number, number]) => f === "cas" ? pair : pair[1];
        const keyed = (value: Json) => hasKeys ? [key, value] : value;
        return [f, keyed(f === "read" ? null : valueOf(invoked)), keyed(valueOf(completed)), type];
      });
      // The first read shows whether there are keys.
      assertEquals(judge(["read", hasKeys ? ["x", null] : null, null], ...steps), expected);
      verdicts.add(expected);
    }),
    { numRuns: 1000 },
  );
  assertEquals(verdicts.size, 2);
});
