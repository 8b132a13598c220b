// Each refusal of the agent contract: the marked lines must not compile. tests/long/types_test.ts checks that.

import { assertThrows } from "@std/assert";
import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { type AgentId, agentId, type VirtualId, virtualId } from "../../../core/id.ts";
import { text } from "../../../core/contract/text.ts";

const base = {
  version: 1,
  doc: "An agent whose only purpose is to be refused.",
  attrs: z.object({ limit: z.int(), home: z.string().transform((id): VirtualId => virtualId(id)) }),
  protocol: {
    text,
    put: z.object({ key: z.string(), tags: z.array(z.string()) }),
    done: z.object({ ok: z.boolean() }),
    ask: z.object({}),
  },
  record: z.object({ key: z.string(), tags: z.array(z.string()) }),
  durable: () => ({ keys: new Map<string, string[]>(), count: 0 }),
  init: () => ({ pending: [] as string[], seen: 0 }),
} as const;

Deno.test("defineAgent() infers every type of a handler without an annotation", () => {
  defineAgent({
    ...base,
    type: "accepted",
    routes: ["store"],
    timers: ["retry"],
    devices: ["terminal"],
    apply(durable, record) {
      durable.count++;
      durable.keys.set(record.key, [...record.tags]);
    },
    start(state, ctx, why) {
      const reason: "new" | "recovered" | "moved" = why;
      state.pending.push(reason);
      ctx.setTimer("retry", [10, 20], "a");
    },
    on: {
      put(state, message, ctx) {
        const key: string = message.key;
        const limit: number = ctx.attrs.limit;
        state.seen += limit + state.durable.count;
        ctx.append({ key, tags: [...message.tags] });
        ctx.send("store", { type: "text", text: key });
        ctx.send(ctx.attrs.home, { type: "done", ok: true });
        ctx.sendTo(ctx.from, { type: "text", port: 1, text: key });
        ctx.reply({ type: "done", ok: true });
        ctx.reply({ type: "ask" });
        ctx.output("terminal", { type: "print", text: key });
      },
      text(state, message) {
        state.seen += message.port;
      },
    },
    onTimer: {
      retry(state, ctx, key) {
        const name: string | undefined = key;
        ctx.note("retried", name ?? null);
        state.pending.pop();
      },
    },
    onDevice: {
      terminal(state, event) {
        if (event.type === "line") state.pending.push(event.text);
      },
    },
  });
});

Deno.test("defineAgent() keeps the types of a protocol, for agents that write to this one", () => {
  const { protocol } = defineAgent({
    type: "store",
    protocol: {
      put: z.object({ id: z.int(), key: z.string() }),
      stored: z.object({ id: z.int() }),
    },
    on: {},
  });
  defineAgent({
    type: "client",
    protocol,
    routes: ["store"],
    asks: { put: "stored" },
    start(_state, ctx) {
      ctx.ask("store", { type: "put", key: "a" });
      // @ts-expect-error A key is text.
      ctx.ask("store", { type: "put", key: 1 });
    },
    on: {},
    onAnswer: { put() {} },
  });
});

Deno.test("defineAgent() refuses an async handler", () => {
  const apply = () => undefined;
  defineAgent({
    ...base,
    type: "refused",
    apply,
    on: {
      // @ts-expect-error: a handler cannot wait.
      async put() {
        await undefined;
      },
    },
  });
  defineAgent({
    ...base,
    type: "refused",
    // @ts-expect-error: neither can apply.
    async apply() {
      await undefined;
    },
    on: {},
  });
  defineAgent({
    ...base,
    type: "refused",
    apply,
    // @ts-expect-error: nor start.
    async start() {
      await undefined;
    },
    on: {},
  });
});

Deno.test("defineAgent() refuses a misspelt route and a bare string", () => {
  defineAgent({
    ...base,
    type: "refused",
    apply: () => undefined,
    routes: ["store"],
    on: {
      put(_state, message, ctx) {
        // @ts-expect-error: the route is called store.
        ctx.send("sotre", { type: "done", ok: true });
        // @ts-expect-error: a string is not a virtual destination.
        ctx.send(message.key, { type: "done", ok: true });
        ctx.sendTo(message.key, { type: "done", ok: true });
        // @ts-expect-error: a virtual destination is not an agent.
        ctx.sendTo(ctx.attrs.home, { type: "done", ok: true });
        // @ts-expect-error: and an agent is not a route, which might send its mail elsewhere.
        ctx.send(ctx.from, { type: "done", ok: true });
        // @ts-expect-error: the route is called store.
        ctx.targets("sotre");
      },
    },
  });
});

Deno.test("defineAgent() refuses a message that its protocol does not have", () => {
  defineAgent({
    ...base,
    type: "refused",
    apply: () => undefined,
    routes: ["store"],
    on: {
      put(_state, message, ctx) {
        // @ts-expect-error: done needs ok.
        ctx.reply({ type: "done" });
        // @ts-expect-error: ok is a boolean.
        ctx.reply({ type: "done", ok: 1 });
        // @ts-expect-error: ask has no fields.
        ctx.reply({ type: "ask", ok: true });
        // @ts-expect-error: there is no message gone.
        ctx.reply({ type: "gone", ok: true });
        // @ts-expect-error: text straight to an agent needs a port.
        ctx.reply({ type: "text", text: "a" });
        // @ts-expect-error: text along a route takes its port from the route.
        ctx.send("store", { type: "text", text: "a", port: 1 });
        // @ts-expect-error: put has no field size.
        ctx.note(message.size);
        // @ts-expect-error: there is no message gone.
        ctx.accepts(ctx.from, "gone");
      },
    },
  });
  assertThrows(
    () =>
      defineAgent({
        ...base,
        type: "refused",
        apply: () => undefined,
        on: {
          // @ts-expect-error: a handler for a message that the protocol does not have.
          gone() {},
        },
        keyedBy: "key",
        // The mistake must not be reported here too.
        index: ({ count }) => ({ count }),
      }),
    TypeError,
    "on.gone handles a message that is not in protocol",
  );
});

Deno.test("defineAgent() refuses writes to messages, attrs and durable state", () => {
  defineAgent({
    ...base,
    type: "refused",
    apply(_durable, record) {
      // @ts-expect-error: a record is read-only.
      record.key = "b";
    },
    check(state) {
      // @ts-expect-error: durable state is read-only for check, too.
      state.durable.count = 1;
    },
    on: {
      put(state, message, ctx) {
        // @ts-expect-error: a message is read-only.
        message.key = "b";
        // @ts-expect-error: deeply.
        message.tags.push("b");
        // @ts-expect-error: only apply changes durable state.
        state.durable.count++;
        // @ts-expect-error: deeply.
        state.durable.keys.set("a", []);
        // @ts-expect-error: nor can it be replaced.
        state.durable = { keys: new Map(), count: 0 };
        // @ts-expect-error: the stamp of the host cannot be forged.
        ctx.from = ctx.self;
      },
    },
  });
});

Deno.test("defineAgent() refuses undeclared timers, devices and records", () => {
  defineAgent({
    ...base,
    type: "refused",
    apply: () => undefined,
    timers: ["retry"],
    devices: ["file"],
    on: {
      put(_state, _message, ctx) {
        // @ts-expect-error: the timer is called retry.
        ctx.setTimer("retyr", 10);
        // @ts-expect-error: the timer is called retry.
        ctx.clearTimer("retyr");
        // @ts-expect-error: this agent declared no terminal.
        ctx.output("terminal", { type: "print", text: "a" });
        // @ts-expect-error: a file takes appends.
        ctx.output("file", { type: "print", text: "a" });
        // @ts-expect-error: a record needs tags.
        ctx.append({ key: "a" });
      },
    },
    onTimer: { retry() {} },
  });
  assertThrows(
    () =>
      defineAgent({
        ...base,
        type: "refused",
        apply: () => undefined,
        timers: ["retry"],
        on: {},
        // @ts-expect-error: every timer needs its handler.
        onTimer: {},
      }),
    TypeError,
    "timer retry has no handler in onTimer",
  );
});

Deno.test("defineAgent() refuses a record where none is declared", () => {
  defineAgent({
    type: "refused",
    version: 1,
    doc: "An agent without durable state.",
    attrs: z.object({}),
    protocol: { go: z.object({}) },
    init: () => ({}),
    on: {
      go(_state, _message, ctx) {
        // @ts-expect-error: nothing to append to.
        ctx.append({ a: 1 });
        // @ts-expect-error: no timers were declared.
        ctx.setTimer("any", 1);
        // @ts-expect-error: no routes were declared.
        ctx.send("any", { type: "go" });
      },
    },
  });
});

Deno.test("AgentId and VirtualId cannot be confused, nor made from a bare string", () => {
  // @ts-expect-error: a string is not an agent id.
  const wrong: AgentId = "a";
  // @ts-expect-error: a virtual destination is not an agent.
  const swapped: AgentId = virtualId("a");
  const right: AgentId = agentId("a");
  void [wrong, swapped, right];
});

Deno.test("defineAgent() infers all that it does without attrs, init and version as well", () => {
  defineAgent({
    type: "small",
    protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
    record: z.object({ amount: z.int() }),
    durable: () => ({ value: 0 }),
    apply: (durable, { amount }) => void (durable.value += amount),
    on: {
      add(state, message, ctx) {
        const amount: number = message.amount;
        ctx.append({ amount });
        ctx.reply({ type: "total", value: state.durable.value });
        // @ts-expect-error: no volatile state was declared.
        state.seen = amount;
        // @ts-expect-error: no attrs were declared.
        ctx.note("limit", ctx.attrs.limit);
        // @ts-expect-error: the protocol has no such message.
        ctx.reply({ type: "sum", value: 1 });
      },
    },
  });
});

Deno.test("ContextOf and StateOf are what defineAgent() gives to handlers", () => {
  const parts = {
    ...base,
    routes: ["store"],
    timers: ["retry"],
    devices: ["terminal"],
  } as const;
  function retry(state: StateOf<typeof parts>, ctx: ContextOf<typeof parts>): void {
    state.seen += state.durable.count + ctx.attrs.limit;
    ctx.append({ key: "a", tags: [] });
    ctx.send("store", { type: "ask" });
    ctx.setTimer("retry", 10);
    ctx.output("terminal", { type: "print", text: "again" });
    // @ts-expect-error: the durable state changes only by records.
    state.durable.count++;
    // @ts-expect-error: there is no such timer.
    ctx.setTimer("other", 10);
    // @ts-expect-error: there is no such route.
    ctx.send("other", { type: "ask" });
    // @ts-expect-error: the agent does not use this device.
    ctx.output("console", { type: "print", text: "again" });
  }
  const apply = () => undefined;
  defineAgent({ ...parts, type: "retries", apply, start: retry, on: {}, onTimer: { retry } });
  const least = { protocol: { text } } as const;
  function answer(_: StateOf<typeof least>, ctx: ContextOf<typeof least>): void {
    ctx.reply({ type: "text", port: 1, text: "hello" });
    // @ts-expect-error: the agent has no timers.
    ctx.setTimer("retry", 10);
  }
  defineAgent({
    ...least,
    type: "answers",
    on: { text: (state, _message, ctx) => answer(state, ctx) },
  });
});

Deno.test("defineAgent() infers the answers to questions from asks and the protocol", () => {
  const parts = {
    protocol: {
      add: z.object({ id: z.int(), amount: z.int() }),
      total: z.object({ id: z.int(), value: z.int() }),
      plain: z.object({}),
    },
    routes: ["counter"],
    asks: { add: "total" },
  } as const;
  function add(ctx: ContextOf<typeof parts>): void {
    ctx.askTo(ctx.from, { type: "add", amount: 1 });
    // @ts-expect-error: total is an answer.
    ctx.ask("counter", { type: "total", value: 1 });
  }
  defineAgent({
    ...parts,
    type: "asks",
    start(_state, ctx) {
      const id: number = ctx.ask("counter", { type: "add", amount: 1 }, { timeoutMs: 10 });
      ctx.ask("counter", { type: "add", id, amount: 1 });
      add(ctx);
      // @ts-expect-error: add needs an amount.
      ctx.ask("counter", { type: "add" });
      ctx.ask("other", { type: "add", amount: 1 });
      ctx.askTo("other", { type: "add", amount: 1 });
      // @ts-expect-error: this agent does not ask plain.
      ctx.ask("counter", { type: "plain" });
    },
    on: {},
    onAnswer: {
      add(_state, [total, ...others], ctx, question) {
        const value: number = total.value + question.amount + others.length;
        ctx.note("total", value);
        ctx.answer({ type: "total", value });
        // @ts-expect-error: an answer has an id.
        ctx.answer({ type: "plain" });
        // @ts-expect-error: an answer is read-only.
        total.value = 1;
      },
    },
    onTimeout: { add: (_state, { amount }, ctx) => ctx.note("silence", amount) },
  });
  const [asks, onAnswer] = [{ add: "total" }, { add() {} }] as const;
  const { protocol } = parts;
  // @ts-expect-error: the answer to a question is in the protocol.
  const unknown = () => defineAgent({ protocol, type: "a", on: {}, asks: { add: "other" } });
  defineAgent({ protocol, type: "a", on: {}, asks, onAnswer: {} });
  defineAgent({ protocol, type: "a", on: {}, asks, onAnswer });
  assertThrows(unknown, TypeError, "asks names other, which is not a message in protocol");
});
