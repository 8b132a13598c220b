import { assertEquals, assertNotMatch } from "@std/assert";
import type { AgentFindings } from "../../core/host/findings.ts";
import { pendingOf } from "../../tests/rigs/status.ts";
import { placeholder, shownFindings } from "./hidden_data.ts";

function findingsWith(text: string): AgentFindings {
  const item = { kind: "activity", name: "send", ageMs: 1, key: text, queue: text, error: text };
  const queues = [{ queue: text, waiting: 2, id: text }];
  return {
    entities: 3,
    statusError: text,
    storeFault: text,
    duplicate: { field: "email", keys: [text, text] },
    pending: pendingOf({
      failing: 1,
      oldest: [item, { kind: "question", name: "get", to: "bank", ageMs: 2 }],
      oldestUnhandled: [item],
      blocked: [{ name: "send", behind: "failing", waiting: 2, queues }],
    }),
  };
}

Deno.test("shownFindings() hides each key and error, and keeps names and counts", () => {
  const shown = shownFindings(findingsWith("private"), () => placeholder);
  assertNotMatch(JSON.stringify(shown), /private/);
  assertEquals(shown, findingsWith(placeholder));
});
