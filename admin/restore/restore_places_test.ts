// One small move. tests/e2e/changes/restore_stages_test.ts restores every kind of change.

import { assertEquals } from "@std/assert";
import { a, b } from "../../tests/rigs/change.ts";
import { StoppedChange } from "../../tests/rigs/stopped_change.ts";

const bankOn = (box: string) => ({ bank: { type: "keyed", box } });

Deno.test("a restore keeps all writes at each stage of a move to another box", async () => {
  using change = await StoppedChange.of(bankOn(a), bankOn(b), 1n);
  for (const [stage, words] of change.stages.entries()) {
    change.reach(stage);
    assertEquals((await change.restore("old")).losers, [], words);
  }
});

Deno.test("a restore goes on from the new box of a move if the old box is lost", async () => {
  using change = await StoppedChange.of(bankOn(a), bankOn(b), 1n);
  change.isWriting = false;
  const closing = 2;
  change.reach(closing);
  assertEquals((await change.restore("old", [a])).losers, []);
});
