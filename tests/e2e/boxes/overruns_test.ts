// Real boxes whose code fills the heap or is very slow, and what a restart must keep.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { start } from "./time_limit_support.ts";

/** Each handler does what the state of its entity says. */
const agent = `import { defineAgent } from "ovid";
import { z } from "zod";
import { act, edition } from "./lib.ts";
const named = z.object({ name: z.string() });
const ok = { type: "is", done: "" };
const finish = ({ durable }, ctx, by = "") => {
  act(durable.how);
  ctx.update({ done: edition + by });
};
export default defineAgent({
  type: "it",
  keyedBy: "name",
  protocol: {
    set: named.extend({ how: z.string() }), get: named, request: named, query: named,
    alarm: named, result: named, answer: named, is: z.object({ done: z.string() }),
  },
  requests: { set: "is", request: "is", alarm: "is", result: "is", answer: "is" },
  queries: { get: "is", query: "is" },
  fromClients: ["set", "get", "request", "query", "alarm", "result", "answer"],
  asks: { get: "is" },
  timers: ["ring"],
  activities: { fetch: { input: z.null(), output: z.string() } },
  durable: z.object({ how: z.string().default(""), done: z.string().default("") }),
  on: {
    set(_, { how }, ctx) { ctx.update({ how }); ctx.answer(ok); },
    get: ({ durable: { done } }, _, ctx) => ctx.answer({ ...ok, done }),
    request(state, _, ctx) { finish(state, ctx); ctx.answer(ok); },
    query({ durable }, _, ctx) { act(durable.how); ctx.answer(ok); },
    alarm(_state, _, ctx) { ctx.setAlarm("ring", ctx.wallNow + 500); ctx.answer(ok); },
    result(_state, _, ctx) { ctx.run("fetch", null); ctx.answer(ok); },
    answer(_state, _, ctx) {
      ctx.askTo(ctx.self, { type: "get", name: "other" }, { durable: true });
      ctx.answer(ok);
    },
  },
  onTimer: { ring: (state, ctx) => finish(state, ctx) },
  onResult: { fetch: (state, { value }, ctx) => finish(state, ctx, value) },
  onAnswer: { get: (state, _answer, ctx) => finish(state, ctx) },
});`;

const workflow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
import { act } from "./lib.ts";
export default defineWorkflow({
  type: "trip",
  input: z.string(),
  output: z.int(),
  *run(flow, how) {
    yield* flow.sleep(500);
    act(how);
    return 7;
  },
});`;

const files = {
  "lib.ts": `export const edition = "first";
export function act(how: string) {
  for (const all = []; how === "grow";) all.push({ at: all.length });
  while (how === "burst") new Array(30_000_000).fill(0.5);
  for (const end = performance.now() + Number(how); performance.now() < end;);
}`,
  "activities.ts": `export default { fetch: async () => " result" };`,
};
const env = { DENO_V8_FLAGS: "--max-old-space-size=150" };
const shard = { by: "name", into: 2 };

async function startAgent(count: number, more: object, code = agent) {
  const activities = code === agent ? "./activities.ts" : undefined;
  const grid = await start(code, count, { activities, ...more }, { files, env });
  async function send(type: string, name: string, more = {}) {
    const message = JSON.stringify({ type, name, ...more });
    const { stdout, stderr } = await grid.ovid("send", message, "--timeout", "90000");
    return stdout + stderr;
  }
  const held = async () => (await grid.ovid("work")).stdout.match(/^.*\bheld\b/gm)?.length ?? 0;
  return Object.assign(grid, {
    send,
    /** Sends a message to the entity of the same name, whose handlers then act as `how` says. */
    async provoke(type: string, how: string) {
      assertStringIncludes(await send("set", type, { how }), '"done"');
      return await send(type, type);
    },
    holds: (count: number) => eventually("work is held", async () => await held() >= count, 90_000),
    finishes: (name: string, text: string) =>
      eventually(text, async () => (await send("get", name)).includes(text), 30_000),
  });
}

for (const [count, more] of [[1, {}], [3, { shard }]] as const) {
  Deno.test(`code that fills the heap is named, and fails or is held, on ${count} boxes`, async () => {
    await using grid = await startAgent(count, { handlerMs: 60_000, ...more });
    for (const type of ["request", "query"]) {
      assertStringIncludes(await grid.provoke(type, "grow"), "ran out of memory");
    }
    for (const [index, type] of ["alarm", "result"].entries()) {
      await grid.provoke(type, "grow");
      await grid.holds(index + 1);
      await grid.logged(`for key "${type}" of agent it`);
    }
    // A retry gets the whole limit.
    await grid.send("set", "alarm", { how: "200" });
    await grid.ovid("work", "retry", "--failing", "ring");
    await grid.finishes("alarm", "first");
  });
}

Deno.test("an alarm that fills the heap with one allocation is held", async () => {
  await using grid = await startAgent(1, { handlerMs: 60_000 });
  await grid.provoke("alarm", "burst");
  await grid.holds(1);
  await grid.logged("ran out of memory");
});

Deno.test("a durable answer that fills the heap is held", async () => {
  await using grid = await startAgent(1, { handlerMs: 60_000 });
  await grid.provoke("answer", "grow");
  await grid.holds(1);
});

Deno.test("a workflow's step that fills the heap is held, and other runs go on", async () => {
  await using grid = await startAgent(1, { handlerMs: 60_000 }, workflow);
  await grid.post("start", { key: "a", input: "grow" });
  await grid.holds(1);
  await grid.logged("out of memory");
  assertEquals((await grid.post("start", { key: "b", wait: true, input: "0" })).output, 7);
});

Deno.test("a slow step of a workflow commits, with a warning", async () => {
  await using grid = await startAgent(3, { handlerMs: 60_000 }, workflow);
  assertEquals((await grid.post("start", { key: "a", wait: true, input: "3000" })).output, 7);
  await grid.logged("held up all other calls");
});

Deno.test("a slow request within its limit commits, and so does such a result", async () => {
  await using grid = await startAgent(3, { handlerMs: 60_000, shard });
  assertStringIncludes(await grid.provoke("request", "10500"), '"done"');
  await grid.finishes("request", "first");
  await grid.provoke("result", "10500");
  await grid.finishes("result", "first result");
});

Deno.test("a box keeps its grid, plugins and activities through two restarts", async () => {
  await using grid = await startAgent(1, { handlerMs: 60_000 });
  const file = (name: string) => grid.workspace.file(name);
  const gridText = Deno.readTextFileSync(file("grid.json"));
  Deno.writeTextFileSync(file("grid.json"), gridText.replace("./activities.ts", "./other.ts"));
  Deno.writeTextFileSync(file("activities.ts"), "export default {");
  Deno.renameSync(file("lib.ts"), file("moved.ts"));
  Deno.writeTextFileSync(
    file("it.ts"),
    agent.replace("lib.ts", "moved.ts").replace("edition +", ""),
  );
  for (const type of ["request", "query"]) {
    assertStringIncludes(await grid.provoke(type, "grow"), "ran out of memory", grid.log());
  }
  await grid.logged("has changed, but this box keeps its code");
  await grid.provoke("result", "0");
  await grid.finishes("result", "first result");
});
