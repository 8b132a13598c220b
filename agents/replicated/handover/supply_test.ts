import { assertEquals } from "@std/assert";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { answerPull } from "./supply.ts";

Deno.test("attempts drain when the last target has caught up, however late that is", () => {
  const { data } = new Accounts();
  const attempts = new Map([["running", 1]]);
  const instance = {
    data,
    hasEntities: true,
    entry: { attrs: {} },
    state: { "ovid.attempts": attempts },
  };
  const handover = { sources: [["old"]], targets: [["quick"], ["slow"]], into: 2 };
  const source = { instance, definition: data.entities.code.definition, handover };
  const state = {};
  const answers = [];
  const sendTo = (_, { then }) => answers.push([then, attempts.pausedUntil]);
  const ctx = { self: "old", wallNow: 0, random: () => 0, sendTo };
  const pull = (from, now) =>
    answerPull(state, source, { supply: "", format: newestFormat, rows: {} }, {
      ...ctx,
      from,
      now,
    });
  pull("quick", 0);
  pull("slow", 60_000);
  attempts.clear();
  pull("slow", 61_000);
  assertEquals(answers, [["later", undefined], ["more", 62_000], ["later", 63_000]]);
});
