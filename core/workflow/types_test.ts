// What the types of a workflow accept and refuse. tests/long/types_test.ts runs the checker on this file.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineWorkflow, type FlowOf, rig, type Task } from "ovid";
import type { AgentClient } from "ovid/client";

const parts = {
  input: z.object({ n: z.int(), d: z.int().default(1) }),
  activities: { a: { input: z.int(), output: z.string() } },
  signals: { go: z.object({ ok: z.boolean() }), ping: z.object({}) },
  protocol: {
    get: z.object({ k: z.string() }),
    got: z.object({ v: z.int() }),
    put: z.object({ v: z.int() }),
    ok: z.object({}),
    news: z.object({ t: z.string() }),
  },
  asks: { get: "got", put: "ok" },
} as const;

function* helper(flow: FlowOf<typeof parts>, n: number): Task<number> {
  return (yield* flow.run("a", n)).length;
}

function* small(flow: FlowOf<Pick<typeof parts, "activities">>) {
  return yield* flow.run("a", 1);
}

const workflow = defineWorkflow({
  ...parts,
  type: "w",
  output: z.enum(["x", "y"]),
  *run(flow, { n, d }) {
    const [s, m] = yield* flow.all([small(flow), helper(flow, d)]);
    s satisfies string;
    m satisfies number;
    (yield* flow.race([flow.signal("go"), flow.run("a", 1)])) satisfies string | { ok: boolean };
    const r = yield* flow.race([flow.signal("go"), flow.sleep(1)]);
    if (r?.ok) return "y";
    (yield* flow.ask("r", { type: "get", k: "" })).v satisfies number;
    // @ts-expect-error: the fields are those of another question
    yield* flow.ask("r", { type: "get", v: 1 });
    // @ts-expect-error: the input is a number
    yield* flow.run("a", "1");
    // @ts-expect-error: it may time out
    (yield* flow.signal("go", { timeoutMs: 1 })).ok;
    // @ts-expect-error: the field is a string
    flow.publish({ type: "news", t: 1 });
    if (n > 1) return flow.restart({ n: 1 });
    return "x";
  },
});

defineWorkflow({
  type: "v",
  input: z.null(),
  output: z.void(),
  *run(flow) {
    yield* flow.sleep(1);
  },
});

defineWorkflow({
  type: "v",
  input: z.null(),
  output: z.object({ s: z.enum(["a", "b"]) }),
  *run(flow) {
    yield* flow.sleep(1);
    return { s: "a" };
  },
});

defineWorkflow({
  type: "v",
  input: z.null(),
  output: z.enum(["a", "b"]),
  *run(flow) {
    // @ts-expect-error: it declares no progress
    flow.progress(1);
    yield* flow.sleep(1);
    return "a";
  },
});

defineWorkflow({
  type: "v",
  input: z.null(),
  output: z.int(),
  // @ts-expect-error: the output is a number
  *run(flow) {
    yield* flow.sleep(1);
    return "a";
  },
});

defineWorkflow({
  type: "v",
  input: z.null(),
  output: z.int(),
  // @ts-expect-error: it has no star
  *run(flow) {
    yield flow.sleep(1);
    return 1;
  },
});

Deno.test("a typed workflow runs its helpers", () => {
  const agent = rig(workflow, { peers: ["ann"] });
  agent.request("ann", { type: "start", key: "k", input: { n: 1, d: 2 } });
  assertEquals(agent.activities.map(({ input }) => input), [1, 2]);
});

const counting = { progress: z.object({ step: z.enum(["a", "b"]) }) };

function _report(flow: FlowOf<typeof counting>) {
  flow.progress({ step: "b" });
  // @ts-expect-error: there is no such step
  flow.progress({ step: "c" });
}

const _counter = defineWorkflow({
  ...counting,
  type: "v",
  input: z.null(),
  output: z.null(),
  *run(flow) {
    _report(flow);
    // @ts-expect-error: the step is missing
    yield* flow.progress({});
    return null;
  },
});

async function _polls(client: AgentClient<typeof _counter>) {
  const { progress } = await client.ask({ type: "status", key: "k" });
  progress?.step satisfies "a" | "b" | undefined;
  // @ts-expect-error: the step is a string
  progress?.step satisfies number | undefined;
}

async function _calls(client: AgentClient<typeof workflow>) {
  (await client.ask({ type: "start", key: "k", input: { n: 1 }, wait: true })).output satisfies
    | "x"
    | "y"
    | undefined;
  (await client.ask({ type: "ping", key: "k" })).status satisfies string;
  // @ts-expect-error: the field is a boolean
  await client.ask({ type: "go", key: "k", ok: 1 });
  // @ts-expect-error: there is no such status
  await client.list({ where: { status: "nope" } });
}

defineWorkflow({
  ...parts,
  type: "approval",
  output: z.boolean(),
  awaited: ["go"],
  *run(flow) {
    // @ts-expect-error: the signal has no such field
    yield* flow.signal("go", { accept: (each) => each.okay });
    // @ts-expect-error: the wait may time out
    (yield* flow.signal("go", { accept: (each) => each.ok, timeoutMs: 1 })).ok;
    // @ts-expect-error: the signal is not awaited
    yield* flow.signal("ping", { accept: () => true });
    // @ts-expect-error: a timeout does not make it awaited
    yield* flow.signal("ping", { accept: () => true, timeoutMs: 1 });
    yield* flow.signal("ping", { timeoutMs: 1 });
    yield* approval(flow);
    yield* declaredApproval(flow);
    return (yield* flow.signal("go", { accept: (each) => each.ok })).ok;
  },
});

/** The parts do not say which signals are awaited, so any may be. */
function* approval(flow: FlowOf<typeof parts>) {
  yield* flow.signal("go", { accept: (each) => each.ok });
}

function* declaredApproval(flow: FlowOf<typeof parts & { awaited: readonly ["go"] }>) {
  yield* flow.signal("go", { accept: (each) => each.ok });
  // @ts-expect-error: the signal is not awaited
  yield* flow.signal("ping", { accept: () => true });
  yield* approval(flow);
}

defineWorkflow({
  ...parts,
  type: "buffered",
  output: z.null(),
  *run(flow) {
    // @ts-expect-error: no signal is awaited
    yield* flow.signal("go", { accept: () => true });
    yield* helper(flow, 1);
    return null;
  },
});
