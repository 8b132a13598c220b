// One run answers one message that mentions @ai. It may search the channel, and files a ticket if the asker approves.

import { defineWorkflow, type FlowOf, StepFailedError } from "ovid";
import { z } from "zod";
import { channel, channelPart, dayMs, id, user } from "./channel_part.ts";

const call = z.object({ tool: z.enum(["search", "ticket"]), argument: z.string().max(500) });
// The input has no text, so a run that starts late cannot bring back what was erased.
const input = z.object({ channel, question: id, answer: id });

const parts = {
  calls: { channels: channelPart },
  signals: { decide: z.object({ user, turn: z.int(), approve: z.boolean() }) },
  protocol: { token: z.object({ text: z.string() }) },
  activities: {
    model: {
      input: z.array(z.object({ role: z.string(), text: z.string() })),
      output: z.object({ text: z.string().max(4000), call: call.optional() }),
      timeoutMs: 60_000,
      attempts: 4,
    },
    ticket: { input: z.string(), output: z.string() },
  },
};
type Flow = FlowOf<typeof parts>;

export default defineWorkflow({
  ...parts,
  type: "assistant",
  input,
  output: z.null(),
  awaited: ["decide"],
  fromClients: ["decide"],
  retentionMs: 3_600_000,
  index: ({ channel }) => ({ channel }),
  *run(flow, input) {
    let text = "Sorry, I could not answer.";
    try {
      text = (yield* converse(flow, input)) ?? text;
    } catch (error) {
      flow.expect(error, StepFailedError);
    } finally {
      yield* flow.shield(show(flow, input, "done", 0, text));
    }
    return null;
  },
});

type Input = z.infer<typeof input>;
type Phase = "streaming" | "approval" | "done";

const show = (flow: Flow, { channel, answer }: Input, phase: Phase, turn: number, text = "") =>
  flow.ask("channels", { type: "assist", channel, id: answer, phase, turn, text });

function* converse(flow: Flow, input: Input) {
  const read = (more: { search?: string } = {}) =>
    flow.list("channels", {
      rows: "messages",
      key: input.channel,
      where: { id: { lte: input.question } },
      orderBy: { id: "desc" },
      limit: 10,
      ...more,
    });
  const { rows } = yield* read();
  const asker = rows.find(({ id }) => id === input.question)?.row.author;
  if (asker === undefined) return undefined;
  const chat = rows.toReversed().map(({ row }) => ({ role: "user", text: row.text ?? "" }));
  for (let turn = 0; turn < 4; turn++) {
    const { text, call } = yield* flow.run("model", chat);
    if (call === undefined) return text;
    if (call.tool === "search") {
      const found = (yield* read({ search: call.argument })).rows;
      chat.push({ role: "tool", text: `${found.length} found` });
    } else {
      const accept = (each: { user: string; turn: number }) =>
        each.user === asker && each.turn === turn;
      const [decision] = yield* flow.all([
        flow.signal("decide", { accept, timeoutMs: dayMs }),
        show(flow, input, "approval", turn, `May I file the ticket "${call.argument}"?`),
      ]);
      const result = decision?.approve ? yield* flow.run("ticket", call.argument) : "declined";
      chat.push({ role: "tool", text: result });
    }
    yield* show(flow, input, "streaming", turn + 1);
  }
}
