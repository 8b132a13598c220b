import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { forClient } from "../box/operator/status.ts";
import { answerOf, running } from "../tests/rigs/status.ts";
import { readStatus } from "./ask_status.ts";

Deno.test("readStatus() gives the whole of a status that is too long to be sent in both forms", () => {
  const { box, status } = answerOf("b", { agents: [running("it", {}, { text: "x".repeat(2e6) })] });
  const sent = forClient(status);
  assertEquals(sent.statuses, []);
  assertEquals(readStatus(box, sent), { box, status });
});

Deno.test("readStatus() takes a status without a report for a fault", () => {
  const { box, status } = answerOf("b");
  const answer = readStatus(box, { ...status, report: undefined });
  assert("fault" in answer);
  assertStringIncludes(answer.fault, "lacks fields");
});
