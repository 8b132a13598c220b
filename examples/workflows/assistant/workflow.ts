// A chat with a language model that can call tools. One run is one chat, and its progress value is
// all that the page shows, except for the answer that is still streaming.

import { defineWorkflow, type FlowOf, StepFailedError } from "ovid";
import { z } from "zod";
import { call, forModel, forPage, lastNumber, type Message, message } from "./conversation.ts";
import { needsApproval } from "./tools.ts";

const dayMs = 24 * 3_600_000;
const callsPerTurnMax = 5;
const turnsPerRestart = 10;

const messages = z.array(message);
const phase = z.enum(["idle", "answering", "approval", "calling"]);

/**
 * The number of the last message that the sender of a signal has seen. Without it, a click on an
 * outdated page would approve a later call, or stop a later turn.
 */
const seen = z.int();

const parts = {
  progress: z.object({ phase, messages }),
  signals: {
    say: z.object({
      text: z.string().min(1).max(400_000).meta({ examples: ["What is wrong?", "Send an email"] }),
    }),
    decide: z.object({ seen, approve: z.boolean() }),
    stop: z.object({ seen }),
  },
  protocol: {
    changed: z.object({}),
    /** A piece of the answer that follows the message `after`. */
    draft: z.object({ after: z.number(), offset: z.int(), text: z.string() }),
  },
  activities: {
    model: {
      input: messages,
      output: message.pick({ text: true, call: true }),
      timeoutMs: 300_000,
      attempts: 5,
    },
    tool: { input: call, output: z.string() },
  },
};

type Flow = FlowOf<typeof parts>;

export default defineWorkflow({
  ...parts,
  type: "assistant",
  fromClients: ["start", "status", "cancel", "say", "decide", "stop"],
  awaited: ["decide", "stop"],
  input: messages.default([]),
  output: z.null(),
  *run(flow, chat) {
    for (let turn = 0; turn < turnsPerRestart; turn++) {
      show(flow, chat, "idle");
      const said = yield* flow.signal("say", { timeoutMs: 7 * dayMs });
      if (said === undefined) return null;
      add(chat, { role: "user", text: said.text });
      try {
        // A stop wins the race, which cancels the answer and aborts its activity.
        yield* flow.race([waitForStop(flow, chat), answer(flow, chat)]);
      } catch (error) {
        const { step, message } = flow.expect(error, StepFailedError);
        add(chat, { role: "note", text: `The ${step} failed: ${message}` });
      }
    }
    // A restart discards the steps, so that a long chat stays quick to replay.
    return flow.restart(forModel(chat));
  },
});

function* answer(flow: Flow, chat: Message[]) {
  for (let calls = 0; calls < callsPerTurnMax; calls++) {
    show(flow, chat, "answering");
    const reply = yield* flow.run("model", forModel(chat));
    add(chat, { role: "assistant", ...reply });
    if (reply.call === undefined) return;
    if (needsApproval(reply.call) && !(yield* askForApproval(flow, chat))) {
      add(chat, { role: "note", text: "The call was not approved." });
      continue;
    }
    show(flow, chat, "calling");
    // An email cannot be called back, so a stop waits until the chat has the result.
    yield* flow.shield(runTool(flow, chat, reply.call));
  }
  add(chat, { role: "note", text: `There is no answer after ${callsPerTurnMax} tool calls.` });
}

function* runTool(flow: Flow, chat: Message[], wanted: z.infer<typeof call>) {
  add(chat, { role: "tool", text: yield* flow.run("tool", wanted) });
}

function* askForApproval(flow: Flow, chat: Message[]) {
  show(flow, chat, "approval");
  const decision = yield* flow.signal("decide", {
    accept: ({ seen }) => seen === lastNumber(chat),
    timeoutMs: dayMs,
  });
  return decision?.approve === true;
}

function* waitForStop(flow: Flow, chat: Message[]) {
  const question = lastNumber(chat);
  yield* flow.signal("stop", {
    accept: ({ seen }) => seen >= question && seen <= lastNumber(chat),
  });
  add(chat, { role: "note", text: "You stopped this answer." });
}

function add(chat: Message[], next: Omit<Message, "number">): void {
  chat.push({ number: lastNumber(chat) + 1, ...next });
}

/** Sets what `status` returns, and tells open pages to read it. */
function show(flow: Flow, chat: Message[], now: z.infer<typeof phase>): void {
  flow.progress({ phase: now, messages: forPage(chat) });
  flow.publish({ type: "changed" });
}
