// An agent that adds a line to a page for each write and when work begins or ends.
// Work on a page whose key begins with "held" stays pending until the test releases that page.

import { type ContextOf, defineAgent, type StateOf } from "ovid";
import { z } from "zod";

const page = z.object({ key: z.string() });
const entry = page.extend({ line: z.string() });

const parts = {
  protocol: {
    write: entry,
    alarm: entry,
    activity: entry,
    /** Asks another agent durably to `defer`. */
    question: entry.extend({ agent: z.string() }),
    /** Is answered once its page is released. */
    defer: entry,
    release: page,
    /** Appends records that change nothing, to bring on a snapshot. */
    fill: page,
    read: page,
    written: z.object({ count: z.int() }),
    lines: z.object({ lines: z.array(z.string()) }),
  },
  requests: {
    write: "written",
    alarm: "written",
    activity: "written",
    question: "written",
    defer: "written",
    release: "written",
    fill: "written",
  },
  queries: { read: "lines" },
  asks: { defer: "written" },
  activities: {
    job: { input: entry, output: z.null(), attempts: Infinity, retryMs: 2000, retryMsMax: 2000 },
  },
  timers: ["ring"],
  record: z.union([entry.extend({ request: z.string().optional() }), z.string()]),
  durable: () => ({ pages: new Map<string, { lines: string[]; requests: string[] }>() }),
} as const;

type State = StateOf<typeof parts>;
type Context = ContextOf<typeof parts>;
type Entry = z.infer<typeof entry>;

const linesOf = ({ durable }: State, key: string): string[] => durable.pages.get(key)?.lines ?? [];

const isHeld = (state: State, key: string): boolean =>
  key.startsWith("held") && !linesOf(state, key).includes("released");

function write(state: State, { key, line }: Entry, ctx: Context): void {
  ctx.append({ key, line });
  ctx.answer({ type: "written", count: linesOf(state, key).length });
}

function setAlarm({ key, line }: Entry, ctx: Context): void {
  ctx.setAlarm("ring", ctx.wallNow + (key.startsWith("held") ? 2000 : 50), `${key}/${line}`);
}

export const notebook = (isKeyed: boolean) =>
  defineAgent({
    ...parts,
    ...isKeyed && { keyedBy: "key" },
    type: isKeyed ? "keyed" : "unkeyed",
    apply({ pages }, record) {
      if (typeof record === "string") return;
      const page = pages.get(record.key) ?? { lines: [], requests: [] };
      pages.set(record.key, page);
      page.lines.push(record.line);
      if (record.request !== undefined) page.requests.push(record.request);
    },
    on: {
      write,
      alarm(_, { key, line }, ctx) {
        ctx.append({ key, line: `${line} began` });
        setAlarm({ key, line }, ctx);
      },
      activity(_, { key, line }, ctx) {
        ctx.append({ key, line: `${line} began` });
        ctx.run("job", { key, line });
      },
      question(_, { key, line, agent }, ctx) {
        ctx.append({ key, line: `${line} began` });
        const options = { durable: true, retryMs: 100 } as const;
        ctx.askTo(agent as Context["self"], { type: "defer", key, line }, options);
      },
      defer(state, { key, line }, ctx) {
        if (isHeld(state, key)) ctx.append({ key, line, request: ctx.request });
        else write(state, { key, line }, ctx);
      },
      release(state, { key }, ctx) {
        for (const request of state.durable.pages.get(key)?.requests ?? []) {
          ctx.answer({ type: "written", count: 0 }, request);
        }
        write(state, { key, line: "released" }, ctx);
      },
      fill(_, __, ctx) {
        for (let count = 0; count < 10; count++) ctx.append("x".repeat(20_000));
        ctx.answer({ type: "written", count: 0 });
      },
      read: (state, { key }, ctx) => ctx.answer({ type: "lines", lines: linesOf(state, key) }),
    },
    onAnswer: { defer: (state, _, ctx, question) => write(state, question, ctx) },
    onResult: {
      job: (state, result, ctx, { key, line }) =>
        write(state, { key, line: result.ok ? line : result.error }, ctx),
    },
    onTimer: {
      ring(state, ctx, name = "") {
        const [key = "", line = ""] = name.split("/");
        if (isHeld(state, key)) setAlarm({ key, line }, ctx);
        else write(state, { key, line }, ctx);
      },
    },
  });
