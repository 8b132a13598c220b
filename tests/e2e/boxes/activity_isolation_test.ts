// Activities that block, crash or outlive their process, and the attempts that share it with them.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { linuxTest } from "../../rigs/linux.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const agent = `import { defineAgent } from "ovid"; import { z } from "zod";
const within = (timeoutMs, attempts = 1) => ({ input: z.string(), output: z.string(), attempts, timeoutMs });
const activities = {
  quick: within(600), twice: within(600, 2), slow: within(600_000),
  rich: { input: z.string().transform((text) => new URL(text)), output: z.object({ said: z.string() }), attempts: 1 },
};
const answer = (_, { value, error }, ctx) => ctx.answer({ type: "over", said: value?.said ?? value ?? error });
export default defineAgent({
  type: "job", keyedBy: "key", activities,
  durable: z.object({ name: z.string().default("") }),
  protocol: { go: z.object({ key: z.string(), name: z.string() }), over: z.object({ said: z.string() }) },
  requests: { go: "over" },
  on: { go: (_, { key, name }, ctx) => void (ctx.update({ name }), ctx.run(name, key)) },
  onResult: { quick: answer, twice: answer, slow: answer, rich: answer },
});`;

const activities =
  `import { existsSync } from "node:fs"; import { word } from "#word"; import "tool";
import { spawn } from "node:child_process";
for (const signal of ["SIGUSR2", "SIGTERM", "SIGINT"]) process.on(signal, () => console.log("got " + signal));
const nap = () => new Promise((done) => setTimeout(done, 10));
const computing = Promise.withResolvers();
const acts = {
  word() {},
  program() { spawn("sleep", ["100"], { stdio: "inherit" }); },
  async wait() { while (!existsSync("open")) await nap(); },
  hang: (signal) => new Promise(() => signal.onabort = () => console.log("aborted")),
  async compute() { await computing.promise; while (!existsSync("open")); },
  async trigger() { computing.resolve(); await nap(); await nap(); },
  block() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); },
  loop() { for (;;); },
  async later() { await nap(); for (;;); },
  async promises() { for (;;) await null; },
  callback: () => new Promise(() => setTimeout(acts.loop)),
  async crash() { await nap(); Deno.kill(Deno.pid, "SIGKILL"); },
  async large() { globalThis.kept = new Uint8Array(400e6).fill(1); while (!existsSync("open")); },
  async small() { globalThis.kept = new Uint8Array(120e6).fill(1); await acts.wait(); },
  async leak() { for (const kept = [];; await nap()) kept.push(Array(1e6).fill(1.5)); },
};
async function act(key, { signal }) {
  console.log(key + " in " + Deno.pid);
  await acts[key.replace(/\\d/, "")](signal);
  return word;
}
export default {
  quick: act, twice: act, slow: act,
  async rich(url, { emit, state }) {
    await emit({ type: "over", said: "soon" });
    try { emit({ type: "other" }); } catch ({ name }) {
      return { said: [url.protocol, (await state()).name, name, process.env.GIVEN].join(), dropped: () => 1n };
    }
  },
};`;

/** @param preamble Code at the top level of the agent's module. */
function start(place: "box" | "boxes" = "box", preamble = "") {
  const owned = new AsyncDisposableStack();
  const folder = owned.use(new Workspace());
  const write = (name: string, text = "") => Deno.writeTextFileSync(folder.file(name), text);
  const address = `127.0.0.1:${freePorts(1)[0]}`;
  const jobs = {
    type: "./job.ts",
    activities: "./work.ts",
    [place]: place === "box" ? address : [address],
  };
  write("grid.json", JSON.stringify({ jobs }));
  write("package.json", JSON.stringify({ type: "module", imports: { "#word": "./word.ts" } }));
  Deno.mkdirSync(folder.file("node_modules/tool"), { recursive: true });
  write("node_modules/tool/package.json", '{ "version": "1.0.0", "type": "module" }');
  write(
    "node_modules/tool/index.js",
    `import { existsSync } from "node:fs";
if (existsSync("down")) throw new Error("the database is down");`,
  );
  write("job.ts", preamble + agent);
  write("work.ts", activities);
  write("word.ts", 'export const word = "done";');
  const env = { GIVEN: "given", DENO_V8_FLAGS: "--max-old-space-size=128" };
  const box = owned.use(
    new Running(["box", "grid.json", address, "--new"], { cwd: folder.file("."), env }),
  );
  const client = owned.use(
    new AgentClient({ agent: "jobs", boxes: [address], deadlineMs: 60_000 }),
  );
  /** The processes in which the attempts for a key have begun. */
  const runs = (key: string) =>
    Array.from(
      box.stdout.matchAll(new RegExp(`^${key} in (\\d+)\n`, "gm")),
      ([, id]) => Number(id),
    );
  return Object.assign(owned, {
    box,
    write,
    runs,
    status: () => ovid(["status", folder.file("grid.json")]),
    work: (...words: string[]) => ovid(["work", folder.file("grid.json"), "jobs", ...words]),
    remove: (name: string) => Deno.removeSync(folder.file(name)),
    begun: (key: string) => eventually(`${key} begins`, () => runs(key)[0] ?? false, 60_000),
    logged: (text: string) =>
      eventually(text, () => (box.stdout + box.stderr).includes(text), 60_000),
    go: (name: string, key: string) =>
      client.ask({ type: "go", name, key }).then(
        ({ said }) => String(said),
        (error) => `${error}\n${box.stderr}`,
      ),
  });
}

const timedOut = "it did not end within 600 ms";

Deno.test("an activity in its process has converted inputs, state, events, trimmed results and a signal", async () => {
  await using jobs = start();
  assertEquals(await jobs.go("rich", "urn:a"), "urn:,rich,NonRetryableError,given");
  assertEquals(await jobs.go("quick", "hang"), timedOut);
  await jobs.logged("aborted");
  assertEquals(await jobs.go("quick", "word"), "done");
  assertEquals(await jobs.begun("word"), await jobs.begun("hang"));
  assert(await jobs.begun("word") !== jobs.box.process.pid);
});

for (const place of ["box", "boxes"] as const) {
  Deno.test(`with ${place}, a long computation neither times out nor starves other attempts`, async () => {
    await using jobs = start(place);
    const computed = jobs.go("slow", "compute");
    await jobs.begun("compute");
    const heldUp = jobs.go("quick", "trigger");
    await jobs.begun("trigger");
    assertEquals(await jobs.go("quick", "word"), "done");
    jobs.write("open");
    assertEquals([await computed, await heldUp, await jobs.go("quick", "word2")], [
      "done",
      "done",
      "done",
    ]);
    assertEquals(["compute", "trigger", "word"].map((key) => jobs.runs(key).length), [1, 1, 1]);
  });
}

for (const place of ["box", "boxes"] as const) {
  Deno.test(`with ${place}, an attempt whose process is killed under a hold waits for its end`, async () => {
    await using jobs = start(place);
    const held = jobs.go("slow", "wait");
    const pid = await jobs.begun("wait");
    assertEquals((await jobs.work("hold", "--all", "slow")).code, 0);
    Deno.kill(pid, "SIGKILL");
    await jobs.logged("is replaced");
    // A new process has taken other work by now, and would have had the held attempt before that.
    assertEquals(await jobs.go("quick", "word"), "done");
    jobs.write("open");
    assertEquals(jobs.runs("wait").length, 1);
    assertEquals((await jobs.work("release", "--all", "slow")).code, 0);
    assertEquals([await held, jobs.runs("wait").length], ["done", 2]);
  });
}

for (const key of ["loop", "later", "promises", "callback", "crash", "leak"]) {
  Deno.test(`of the attempts in a process, only the guilty one fails: ${key}`, async () => {
    await using jobs = start();
    const innocent = jobs.go("slow", "wait");
    await jobs.begun("wait");
    if (key === "crash" || key === "leak") {
      assertMatch(await jobs.go("slow", key), /^its process ended with SIG/);
    } else assertEquals(await jobs.go(key === "loop" ? "twice" : "quick", key), timedOut);
    await jobs.logged(`of agent jobs for key "${key}"`);
    jobs.write("open");
    assertEquals(await innocent, "done");
    await eventually("it has run again only once", () => jobs.runs("wait").length === 2);
  });
}

linuxTest(
  "activity processes share the memory that their box leaves, and the largest is killed",
  async () => {
    // The limit is 650 MB above what the box takes. Either attempt fits alone, and both would fit without the box.
    const limit = `if (Deno.args[0] === "box") globalThis.kept = new Uint8Array(200e6).fill(1);
    process.constrainedMemory = () => 650e6 + 1024 * /RssAnon:\\s*(\\d+)/.exec(Deno.readTextFileSync("/proc/self/status"))[1];`;
    await using jobs = start("box", limit);
    const large = jobs.go("slow", "large");
    const scoreOf = (pid: number) => Number(Deno.readTextFileSync(`/proc/${pid}/oom_score_adj`));
    assertEquals(scoreOf(await jobs.begun("large")), Math.min(scoreOf(Deno.pid) + 1000, 1000));
    const small = jobs.go("slow", "small");
    await jobs.begun("small");
    assertMatch(await large, /^its process took \d+ MB of memory/);
    jobs.write("open");
    assertEquals([await small, jobs.runs("small").length], ["done", 1]);
  },
);

Deno.test("many attempts that block leave a process to other activities", async () => {
  await using jobs = start();
  for (let index = 0; index < 6; index++) void jobs.go("slow", `block${index}`);
  await eventually("three begin", () => jobs.runs("block.").length === 3, 60_000);
  assertEquals([await jobs.go("quick", "word"), jobs.runs("block.").length], ["done", 3]);
});

Deno.test("a new process runs the code that its box has loaded, or says why it cannot", async () => {
  await using jobs = start();
  const said = jobs.go("slow", "wait");
  const first = await jobs.begun("wait");
  jobs.write("word.ts", 'export const word = "edited";');
  jobs.write("job.ts", "const = 1;");
  jobs.write("node_modules/tool/package.json", '{ "version": "2.0.0", "type": "module" }');
  jobs.write("down");
  Deno.kill(first, "SIGKILL");
  await jobs.logged("the database is down");
  assertStringIncludes(jobs.box.stderr, "a new activity process cannot run the code of this box");
  assertStringIncludes(jobs.box.stderr, "tool/package.json has changed");
  const { code, stdout, stderr } = await jobs.status();
  assertEquals(code, 1);
  assertMatch(stdout + stderr, /cannot run activities.*the database is down/s);
  jobs.remove("down");
  jobs.write("open");
  assertEquals(await said, "done");
});

Deno.test("a module gets the signals of its box, and a stop signal only after its attempts", async () => {
  await using jobs = start();
  await jobs.go("slow", "program");
  const said = jobs.go("slow", "wait");
  await jobs.begun("wait");
  jobs.box.kill("SIGTERM");
  await jobs.logged("for running activities: 1");
  jobs.box.kill("SIGUSR2");
  await jobs.logged("got SIGUSR2");
  jobs.write("open");
  assertEquals([await said, (await jobs.box.end()).code], ["done", 143]);
  assertEquals(jobs.box.stdout.match(/got \w+/g), ["got SIGUSR2", "got SIGTERM"]);
});

for (const key of ["wait", "loop"]) {
  Deno.test(`an activity process and its programs end with a box that is killed: ${key}`, async () => {
    await using jobs = start();
    await jobs.go("slow", "program");
    void jobs.go("slow", key);
    await jobs.begun(key);
    jobs.box.kill("SIGKILL");
    // The output of the box stays open as long as any of them lives.
    let isOver = false;
    void jobs.box.end().then(() => isOver = true);
    await eventually("the end of all", () => isOver);
  });
}
