import { assertEquals, assertMatch } from "@std/assert";
import { NonRetryableError } from "ovid";
import { checkActivities, rig } from "ovid/sim";
import activities from "./activities.ts";
import type { Message } from "./conversation.ts";
import { respond } from "./mock_model.ts";
import standIn from "./stand_in.ts";
import assistant from "./workflow.ts";

function openChat(options = {}) {
  const agent = rig(assistant, { peers: ["ann"], ...options });
  const send = (type: string, fields = {}) =>
    agent.request("ann", { type, key: "a", ...fields }).answer;
  const progress = () => send("status")?.progress as { phase: string; messages: Message[] };
  send("start");
  return { agent, send, progress, lastText: () => progress().messages.at(-1)?.text ?? "" };
}

Deno.test("the model gets a large tool result whole, and the page its beginning", () => {
  const { agent, send, progress, lastText } = openChat({ standIn });
  send("say", { text: "What is wrong?" });
  agent.restart();
  assertMatch(progress().messages[2]?.text ?? "", /and 3\d{5} more characters$/);
  assertMatch(lastText(), /^I read 8000 requests, and 32 of them failed/);
});

Deno.test("each email needs its own approval", () => {
  const { send, progress, lastText } = openChat({ standIn });
  send("say", { text: "Send an email" });
  send("decide", { seen: 2, approve: true });
  assertEquals(send("decide", { seen: 2, approve: false })?.code, "unexpected");
  assertEquals(lastText(), "Done. The team has the summary.");
  send("say", { text: "Send another email" });
  assertEquals(send("decide", { seen: 2, approve: true })?.code, "unexpected");
  assertEquals(progress().phase, "approval");
  send("decide", { seen: 6, approve: false });
  assertEquals(lastText(), "All right, I have sent nothing.");
});

Deno.test("a stop or a failure ends one turn, and a cancel ends the chat", () => {
  const { agent, send, lastText } = openChat();
  send("say", { text: "Hello" });
  send("stop", { seen: 1 });
  send("stop", { seen: 1 });
  agent.advance(0);
  assertEquals([agent.activities, lastText()], [[], "You stopped this answer."]);
  send("say", { text: "Hello again" });
  agent.fail("model", new NonRetryableError("no credit"));
  assertEquals(send("cancel")?.status, "cancelled");
  assertEquals(lastText(), "The model failed: no credit");
});

Deno.test("a chat keeps its messages when its run restarts", () => {
  const { agent, send, progress } = openChat();
  for (let turn = 0; turn < 12; turn++) {
    send("say", { text: "Hello" });
    agent.finish("model", { text: "Hi" });
  }
  assertEquals(progress().messages.length, 24);
});

Deno.test("a reply has the whole text, whatever happens to the stream", async () => {
  await checkActivities(activities, {
    agent: assistant,
    inputs: { model: [[{ number: 1, role: "user", text: "What is wrong?" }]] },
    state: () => null,
    serve: (_state, request) => respond(request),
  });
});
