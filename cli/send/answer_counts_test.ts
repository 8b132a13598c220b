import { assertEquals } from "@std/assert";
import { z } from "zod";
import { AnswerCounts, countedMax } from "./answer_counts.ts";

Deno.test("AnswerCounts counts booleans and enums, also nested and in unions, and no free values", () => {
  const counts = new AnswerCounts({
    verdict: z.object({
      ok: z.boolean(),
      why: z.enum(["used", "late"]).optional(),
      note: z.string(),
      seen: z.record(z.string(), z.boolean()),
      result: z.discriminatedUnion("kind", [
        z.object({ kind: z.literal("paid"), amount: z.int() }),
        z.object({ kind: z.literal("kept") }),
      ]),
    }),
  });
  const rest = { type: "verdict", note: "used", seen: { ann: true } };
  counts.add({ ...rest, ok: true, result: { kind: "paid", amount: 1 } });
  for (const _ of [1, 2]) counts.add({ ...rest, ok: false, result: { kind: "kept" }, why: "used" });
  assertEquals(counts.describe(), [
    "ok in the answers: 2 false, 1 true",
    "result.kind in the answers: 2 kept, 1 paid",
    "why in the answers: 2 used",
  ]);
  const fields = {
    ok: { true: 1, false: 2 },
    "result.kind": { paid: 1, kept: 2 },
    why: { used: 2 },
  };
  assertEquals(counts.toJSON(), { verdict: { count: 3, fields } });
});

Deno.test("AnswerCounts limits the fields and the values", () => {
  const names = Array.from({ length: countedMax.values + 5 }, (_, at) => `n${at}`);
  const counts = new AnswerCounts({ named: z.object({ name: z.enum(names) }) });
  for (const name of names) {
    counts.add({ type: "named", name });
    counts.add({ type: "unknown", [name]: true });
  }
  const [first = "", ...others] = counts.describe();
  assertEquals([first.split(",")[0], others.length], [
    "name in the answers: 5 (other)",
    countedMax.fields,
  ]);
});
