// Sends as many messages as its receiver gives it credit for. Benchmarks use it to load links.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/contract/agent.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { loadKinds, loadMessage, loadProtocol } from "./protocol.ts";

const attrs = z.strictObject({
  kind: z.enum(loadKinds).default("text")
    .describe("Whether it sends texts or objects"),
  length: z.int().min(1).max(4096).default(64)
    .describe("How many characters a message has"),
  window: z.int().min(1).max(100_000).default(4096)
    .describe("How many messages may be in flight"),
  runs: z.boolean().default(false)
    .describe("Start at once, without the line `go`"),
});

/** After this time without any credit, the messages in flight count as lost. */
const stalledMs = 300;

const parts = {
  attrs,
  protocol: loadProtocol,
  routes: ["sink"],
  timers: ["look"],
  devices: ["terminal"],
  init: ({ window, runs }: z.infer<typeof attrs>) => ({
    running: runs,
    sent: 0,
    credit: window,
    /** Whether the sink has given credit since the last look. */
    credited: false,
  }),
} as const;

type Source = StateOf<typeof parts>;
type SourceContext = ContextOf<typeof parts>;

export const loadSource = defineAgent({
  ...parts,
  type: "load_source",
  doc: "Sends messages as fast as its sink takes them, between the lines `go` and `stop`.",
  start(state, ctx) {
    sendLoad(state, ctx);
    ctx.setTimer("look", stalledMs);
  },
  on: {
    credit(state, { messages }, ctx) {
      state.credited = true;
      state.credit = Math.min(ctx.attrs.window, state.credit + messages);
      sendLoad(state, ctx);
    },
  },
  onTimer: {
    look(state, ctx) {
      // Messages can be lost, for example before the boxes are linked, and their credit with them.
      if (!state.credited) state.credit = ctx.attrs.window;
      state.credited = false;
      sendLoad(state, ctx);
      ctx.setTimer("look", stalledMs);
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return ctx.stop();
      state.running = event.text === "go";
      sendLoad(state, ctx);
    },
  },
});

function sendLoad(state: Source, ctx: SourceContext): void {
  if (!state.running) return;
  const { kind, length } = ctx.attrs;
  for (; state.credit > 0; state.credit--) {
    ctx.send("sink", loadMessage(kind, state.sent++, length));
  }
}
