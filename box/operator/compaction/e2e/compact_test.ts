import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "../../../../client/agent_client.ts";
import { GobbyClient } from "../../../../client/gobby.ts";
import { freePorts, ovid, Running, Workspace } from "../../../../tests/e2e/shared/support.ts";
import { pause } from "../../../../transport/pause.ts";
import { eventually } from "../../../../tests/eventually.ts";
import { exists, isLink, namesIn } from "../../../if_there.ts";
import { draftOf } from "../../../store/draft.ts";

const noteCode = (isKeyed: boolean) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const [key, note] = [z.string(), z.string()];
export default defineAgent({
  type: "note",
  ${isKeyed ? 'keyedBy: "key", index: ({ note }) => ({ start: note.slice(0, 30) }),' : ""}
  protocol: { set: z.object({ key, note }), erase: z.object({ key }), get: z.object({ key }), is: z.object({ note }) },
  requests: { set: "is", erase: "is" },
  queries: { get: "is" },
  durable: z.object({ note: note.default("") }),
  on: {
    set(_, { note }, ctx) {
      ctx.update({ note });
      ctx.answer({ type: "is", note: "" });
    },
    erase(_, __, ctx) {
      ${isKeyed ? "ctx.delete();" : 'ctx.update({ note: "" });'}
      ctx.answer({ type: "is", note: "" });
    },
    get: ({ durable: { note } }, _, ctx) => ctx.answer({ type: "is", note }),
  },
});`;

const cartCode = `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "cart",
  keyedBy: "key",
  protocol: { act: z.object({ key, ships: z.boolean(), deletes: z.boolean() }), ok: z.object({}) },
  requests: { act: "ok" },
  durable: z.object({}),
  activities: { ship: { input: z.string(), output: z.null(), attempts: 1 } },
  on: {
    act(_, { ships, deletes }, ctx) {
      if (ships) ctx.run("ship", "SECRET-" + (deletes ? "order-" : "abandoned-"));
      if (deletes) ctx.delete();
      ctx.answer({ type: "ok" });
    },
  },
});`;

const flowCode = `
import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "flow",
  input: z.object({ note: z.string() }),
  output: z.null(),
  retentionMs: 1000,
  *run(flow) {
    yield* flow.sleep(1);
    return null;
  },
});`;

/** The matches of a pattern in all files below a folder. */
function search(folder: string, pattern: RegExp): Set<string> {
  return new Set([...Deno.readDirSync(folder)].flatMap(({ name, isDirectory }) => {
    const path = join(folder, name);
    return [
      ...isDirectory ? search(path, pattern) : Deno.readTextFileSync(path).match(pattern) ?? [],
    ];
  }));
}

async function startGrid(
  stack: AsyncDisposableStack,
  size: number,
  agentsOn: (boxes: string[]) => object,
) {
  const workspace = stack.use(new Workspace());
  const boxes = freePorts(size).map((port) => `127.0.0.1:${port}`);
  const files = {
    "keyed.js": noteCode(true),
    "whole.js": noteCode(false),
    "flow.js": flowCode,
    "cart.js": cartCode,
    "shipper.js": 'export default { ship() { throw new Error("down"); } };',
    "grid.json": JSON.stringify({ agents: agentsOn(boxes) }),
  };
  for (const [name, text] of Object.entries(files)) {
    Deno.writeTextFileSync(workspace.file(name), text);
  }
  const cwd = workspace.path;
  const run = (command: string, ...more: string[]) =>
    ovid([command, "grid.json", ...more], { cwd });
  const running = new Map<string, Running>();
  const start = async (some: string[], ...flags: string[]) => {
    for (const box of some) {
      running.set(
        box,
        stack.use(new Running(["box", "grid.json", box, "--supervised", ...flags], { cwd })),
      );
    }
    const { code, stdout, stderr } = await run("status", "--wait", "60000");
    assertEquals(code, 0, stdout + stderr);
  };
  await start(boxes, "--new");
  const clients = new Map<string, AgentClient>();
  return {
    boxes,
    cwd,
    run,
    start,
    running,
    kill: async (box: string) => await running.get(box)?.[Symbol.asyncDispose](),
    client: (agent: string) =>
      clients.getOrInsertComputed(
        agent,
        () => stack.use(new AgentClient({ agent, boxes: boxes.slice(0, 1), deadlineMs: 60_000 })),
      ),
    secrets: () => [...search(cwd, /SECRET-\w+-/g)].sort(),
  };
}

Deno.test("ovid compact leaves no deleted text in any kind of agent, nor in a backup", async () => {
  await using stack = new AsyncDisposableStack();
  const agentsOn = (boxes: string[]) => ({
    single: { type: "./keyed.js", box: boxes[0] },
    singleWhole: { type: "./whole.js", box: boxes[0] },
    vr: { type: "./keyed.js", boxes },
    vrWhole: { type: "./whole.js", boxes },
    paxos: { type: "./keyed.js", boxes, consensus: "paxos" },
    paxosWhole: { type: "./whole.js", boxes, consensus: "paxos" },
    shards: { type: "./keyed.js", boxes, shard: { by: "key", into: 2 } },
  });
  const agents = Object.keys(agentsOn([]));
  const { boxes, run, client, secrets, kill, start } = await startGrid(stack, 3, (boxes) => (
    { ...agentsOn(boxes), flow: { type: "./flow.js", boxes }, locks: { type: "gobby", boxes } }
  ));
  const gobby = stack.use(
    new GobbyClient({
      servers: Object.fromEntries(boxes.map((box, at) => [`locks/s${at + 1}`, box])),
      deadlineMs: 60_000,
    }),
  );
  await gobby.put("a", "SECRET-locks-");
  for (const agent of agents) {
    const note = `SECRET-${agent}-`;
    for (const key of [note, "b"]) {
      await client(agent).ask({ type: "set", key, note: note.repeat(500) });
    }
  }
  await client("flow").ask({ type: "start", key: "a", input: { note: "SECRET-flow-" } });
  assert(secrets().includes("SECRET-flow-"));
  await eventually("the run is deleted", async () => await client("flow").count() === 0);
  // This one puts the text into snapshots, checkpoints and stores.
  assertEquals((await run("compact")).stderr.match(/Cannot.*/g), null);
  assertEquals(secrets(), [...agents, "locks"].map((agent) => `SECRET-${agent}-`).sort());

  await kill(boxes[2]);
  await gobby.put("a", "kept");
  for (const agent of agents) {
    await client(agent).ask({ type: "erase", key: `SECRET-${agent}-` });
    await client(agent).ask({ type: "set", key: "b", note: "kept" });
  }
  const partial = await run("compact");
  assertEquals(partial.code, 1);
  assertEquals(partial.stderr.match(/Cannot compact \S+/g), [`Cannot compact ${boxes[2]}:`]);
  assertStringIncludes(partial.stdout, `${boxes[0]}: compacted, from `);

  await start([boxes[2]]);
  const watched = gobby.watch({ kind: "key", key: "w" }, {
    from: (await gobby.put("w", "first")).revision,
  })[Symbol.asyncIterator]();
  await watched.next();
  for (const { code, stdout, stderr } of await Promise.all([run("compact"), run("compact")])) {
    assertEquals(code, 0, stderr);
    assertStringIncludes(stdout, "flow keeps the input and results of each run");
    assertMatch(stdout, /vrWhole remembers the last answers to its callers until \d{4}-/);
  }
  await gobby.put("w", "later");
  assertStringIncludes(JSON.stringify(await watched.next()), "later");
  await watched.return?.();
  assertEquals((await run("backup", "copy")).code, 0);
  assertEquals(secrets(), []);

  for (const box of boxes) await kill(box);
  await start(boxes);
  assertEquals((await gobby.get("a"))?.value, "kept");
  for (const agent of agents) {
    assertEquals((await client(agent).ask({ type: "get", key: "b" })).note, "kept");
  }
});

Deno.test("ovid compact lists the failed activities that it erases and keeps, in all shards", async () => {
  await using stack = new AsyncDisposableStack();
  const cart = { type: "./cart.js", activities: "./shipper.js" };
  const { run, client, secrets } = await startGrid(stack, 3, (boxes) => ({
    single: { ...cart, box: boxes[0] },
    shards: { ...cart, boxes, shard: { by: "key", into: 2 } },
  }));
  const agents = ["single", "shards"];
  const workOf = async (agent: string) =>
    JSON.parse((await run("work", agent, "--json")).stdout).work;
  for (const agent of agents) {
    for (const key of "abcdef") {
      await client(agent).ask({ type: "act", key, ships: true, deletes: false });
      await client(agent).ask({ type: "act", key, ships: key !== "a", deletes: true });
    }
    await eventually("all have given up", async () => (await workOf(agent)).length === 11);
  }
  const { code, stdout, stderr } = await run("compact");
  assertEquals(code, 0, stderr);
  for (const agent of agents) {
    assertStringIncludes(stdout, `${agent}: 6 ship, abandoned when the entity was deleted`);
    assertStringIncludes(stdout, `${agent}: 5 ship, begun by the step that deleted the entity`);
    assertEquals((await workOf(agent)).filter(({ canRetry }) => canRetry).length, 5);
  }
  assertStringIncludes(stdout, "compact again: ovid work grid.json AGENT cancel ID");
  assertEquals(secrets(), ["SECRET-order-"]);

  for (const agent of agents) {
    for (const { id, canRetry } of await workOf(agent)) {
      if (canRetry) assertEquals((await run("work", agent, "cancel", id)).code, 0);
    }
  }
  const again = await run("compact");
  assert(!/failed activities|pending work/.test(again.stdout), again.stdout);
});

Deno.test("a box that is killed during a rewrite loses nothing, and compacts beside a backup", async () => {
  await using stack = new AsyncDisposableStack();
  const { boxes, cwd, run, client, secrets, kill, start } = await startGrid(stack, 1, ([box]) => (
    { notes: { type: "./keyed.js", box } }
  ));
  const notes = client("notes");
  const count = 200;
  await notes.ask({ type: "set", key: "k0", note: "SECRET-notes-" });
  for (let at = 0; at < count; at++) {
    await notes.ask({ type: "set", key: `k${at}`, note: "x".repeat(100_000) });
  }
  const folder = join(cwd, ".ovid/grid", boxes[0].replace(":", "_"), "journal");
  const hasDraft = () => [...Deno.readDirSync(folder)].some(({ name }) => name.includes("-draft"));
  const interrupted = run("compact");
  await eventually("a rewrite begins", hasDraft);
  await kill(boxes[0]);
  assertEquals((await interrupted).code, 1);
  await start(boxes);
  assert(!hasDraft());
  Deno.writeTextFileSync(join(folder, "store-notes-0.sqlite.damaged"), "SECRET-salvage-");
  for (const { code, stderr } of await Promise.all([run("compact"), run("backup", "copy")])) {
    assertEquals(code, 0, stderr);
  }
  assertEquals((await run("check", "--data", "copy")).code, 0);
  assertEquals(await notes.count(), count);
  assertEquals(secrets(), []);
});

Deno.test("ovid compact erases a linked store, and names the links that are out of use", async () => {
  await using stack = new AsyncDisposableStack();
  const { boxes, cwd, run, client, secrets, kill, start } = await startGrid(stack, 1, ([box]) => (
    { notes: { type: "./keyed.js", box } }
  ));
  const notes = client("notes");
  await notes.ask({ type: "set", key: "gone", note: "SECRET-notes-" });
  assertEquals((await run("compact")).code, 0);
  await notes.ask({ type: "set", key: "kept", note: "public" });
  await kill(boxes[0]);
  const folder = join(cwd, ".ovid/grid", boxes[0].replace(":", "_"), "journal");
  const disk = join(cwd, "disk");
  Deno.mkdirSync(disk);
  const moved = namesIn(folder).filter((name) => /^(journal|snapshot|store)-/.test(name));
  const [store] = moved.filter((name) => name.endsWith(".sqlite"));
  for (const name of moved) {
    Deno.renameSync(join(folder, name), join(disk, name));
    if (!/-(wal|shm)$/.test(name)) Deno.symlinkSync(join(disk, name), join(folder, name));
  }
  const draft = draftOf(join(disk, store));
  Deno.writeTextFileSync(draft, "SECRET-draft-");
  Deno.writeTextFileSync(join(disk, `${store}.damaged`), "SECRET-salvage-");
  await start(boxes);
  assert(!exists(draft));
  await notes.ask({ type: "erase", key: "gone" });

  const first = await run("compact");
  assertEquals(first.code, 1);
  for (const name of moved.filter((name) => !name.startsWith("store-"))) {
    assertStringIncludes(first.stdout + first.stderr, `a link to ${join(disk, name)}; delete both`);
    for (const each of [folder, disk]) Deno.removeSync(join(each, name));
  }
  assertEquals((await run("compact")).code, 0);
  assertEquals(secrets(), []);
  assert(isLink(join(folder, store)));
  assertEquals((await run("backup", "copy")).code, 0);
  await kill(boxes[0]);
  await start(boxes);
  assertEquals((await notes.ask({ type: "get", key: "kept" })).note, "public");
});

Deno.test("ovid compact waits for a box that pauses for some seconds", async () => {
  await using stack = new AsyncDisposableStack();
  const { boxes: [box], run, running } = await startGrid(stack, 1, ([box]) => (
    { notes: { type: "./keyed.js", box } }
  ));
  running.get(box).kill("SIGSTOP");
  const compacted = run("compact");
  await pause(7000);
  running.get(box).kill("SIGCONT");
  const { code, stderr } = await compacted;
  assertEquals(code, 0, stderr);
});
