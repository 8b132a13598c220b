// Activities and the process of their box: stray errors, `exit`, and SIGTERM.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const job = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "job",
  keyedBy: "key",
  record: z.null(), durable: () => ({}), apply() {},
  protocol: { go: z.object({ key: z.string() }), over: z.object({ said: z.string() }) },
  requests: { go: "over" },
  activities: { work: { input: z.string(), output: z.string(), attempts: 1 } },
  on: { go: (_, { key }, ctx) => void ctx.run("work", key) },
  onResult: { work: (_, { value, error }, ctx) => ctx.answer({ type: "over", said: value ?? error }) },
});`;

/** `failAll` fails in each way, and resolves when all have failed. */
const strays =
  `import { connect, createServer } from "node:net"; import { spawn } from "node:child_process";
import { EventEmitter } from "node:events"; import { createReadStream } from "node:fs";
function dropped(use) {
  const server = createServer((socket) => socket.on("data", () => (socket.resetAndDestroy(), server.close())));
  server.listen(0, "127.0.0.1", () => {
    const socket = connect(server.address().port, "127.0.0.1").resume();
    socket.write("hello");
    use(socket);
  });
}
const ways = [
  (done) => dropped((socket) => socket.on(EventEmitter.errorMonitor, done)),
  (done, pool = new EventEmitter()) => dropped((socket) => socket.on("error", (error) => (done(), pool.emit("error", error)))),
  (done) => dropped((socket) => socket.on("error", async (error) => { done(); throw error; })),
  (done) => setTimeout(() => { done(); throw "timer"; }),
  (done) => (Promise.reject(new Error("promise")), done()),
  (done) => createReadStream("/no/such/file").on(EventEmitter.errorMonitor, done),
  (done) => spawn("/no/such/program").on(EventEmitter.errorMonitor, done),
];
const failAll = () => Promise.all(ways.map((way) => new Promise((done) => way(() => setTimeout(done)))));`;

const straying = (version: string) =>
  `${strays}
import { exit } from "node:process"; import { setTimeout as later } from "node:timers";
const loaded = failAll();
const acts = {
  all: failAll,
  untraced: () => new Promise((done) => later(() => { done(); throw new Error("untraced"); })),
  closed: () => new Promise((done) => dropped((socket) => socket.on("close", () => { done(); throw "closed"; }))),
  lazy: () => import(URL.createObjectURL(new Blob([""], { type: "text/javascript" }))),
  deno: () => Deno.exit(7), node: () => process.exit(7), named: () => exit(7),
  belief: () => setTimeout(() => { throw Object.assign(new Error("Broken belief: all is well"), { isAssertion: true }); }),
};
export default { work: async (key) => (await loaded, await acts[key](), "${version}") };`;

class Jobs extends RealBoxes {
  readonly first = this.addresses[0] ?? "";

  constructor(activities: string) {
    super();
    this.writeFile("job.ts", job);
    this.writeFile("work.ts", activities);
    this.place({ box: this.first });
  }

  place(entry: object) {
    this.writeFile(
      "grid.json",
      JSON.stringify({ jobs: { type: "./job.ts", activities: "./work.ts", ...entry } }),
    );
  }

  async go(key: string, agent = "jobs"): Promise<string> {
    await using client = new AgentClient({ agent, boxes: this.addresses, deadlineMs: 60_000 });
    return String((await client.ask({ type: "go", key })).said);
  }
}

for (const activitiesInBox of [false, true]) {
  Deno.test(`stray errors and exits of activities end nothing, also after a reload and a change, but a failed assertion ends ${activitiesInBox ? "the box" : "their process"}`, async () => {
    await using jobs = new Jobs(straying("first"));
    jobs.place({ box: jobs.first, activitiesInBox });
    await using box = jobs.run("box", jobs.grid, jobs.first, "--watch");
    for (const key of ["deno", "node", "named"]) {
      assertStringIncludes(await jobs.go(key), "Cannot call exit(7)");
    }
    for (const key of ["untraced", "closed", "all"]) assertEquals(await jobs.go(key), "first");
    jobs.writeFile("next.ts", straying("applied"));
    const { jobs: entry } = JSON.parse(Deno.readTextFileSync(jobs.grid));
    jobs.writeFile(
      "next.json",
      JSON.stringify({ jobs: entry, more: { ...entry, activities: "./next.ts" } }),
    );
    const applied = await ovid(["apply", jobs.grid, jobs.workspace.file("next.json"), "--yes"]);
    assertEquals(applied.code, 0, applied.stderr);
    assertEquals(await jobs.go("all", "more"), "applied");
    jobs.writeFile("work.ts", straying("reloaded"));
    await eventually("the reload", () => box.stderr.includes("reloaded"));
    assertEquals(await jobs.go("all"), "reloaded");
    for (const code of ["work.ts", "next.ts", "activity work of agent jobs"]) {
      assertStringIncludes(box.stderr, `${code} has thrown where nothing awaits it`);
    }
    await using client = new AgentClient({ agent: "jobs", boxes: [jobs.first] });
    client.ask({ type: "go", key: "belief" }).catch(() => {});
    if (!activitiesInBox) {
      await eventually(
        "the end",
        () => box.stderr.includes("the activity process ended with code 1"),
      );
      return assertEquals(await jobs.go("all"), "reloaded");
    }
    const ending = "ends, because no code handles this failure: Broken belief";
    await eventually("the end", () => box.stderr.includes(ending), 60_000);
    assertEquals([(await box.end()).code, box.stdout], [1, ""]);
  });
}

Deno.test("a program that embeds a box keeps its own errors, and gets none of activities", async () => {
  await using jobs = new Jobs(straying("first"));
  jobs.writeFile(
    "main.ts",
    `${strays}
    import { startBox } from "ovid/grid"; import { AgentClient } from "ovid/client";
    await startBox(...Deno.args);
    let count = 0;
    for (const name of ["error", "unhandledrejection"]) {
      addEventListener(name, (event) => event.defaultPrevented || (count++, event.preventDefault()));
    }
    const client = new AgentClient({ agent: "jobs", boxes: [Deno.args[1]], deadlineMs: 60_000 });
    for (const key of ["all", "lazy"]) {
      await client.ask({ type: "go", key });
      console.log(count);
      await failAll();
      console.log(count);
    }
    Deno.exit(9);`,
  );
  await using program = Running.program(jobs.workspace.file("main.ts"), [jobs.grid, jobs.first]);
  assertEquals([(await program.end()).code, program.stdout], [9, "0\n7\n7\n14\n"], program.stderr);
});

Deno.test("only the box that leads keeps an activity process", async () => {
  await using jobs = new Jobs(`addEventListener("unload", () => console.error("exits " + Deno.pid));
    export default { work: () => String(Deno.pid) };`);
  jobs.place({ boxes: jobs.addresses, electionTimeoutMs: 2000 });
  await using grid = new Running(["box", jobs.grid, "--new"]);
  await grid.up();
  const kept = await jobs.go("a");
  await eventually("two end", () => grid.stderr.split("exits").length > 2, 60_000);
  assertEquals(await jobs.go("b"), kept);
});

Deno.test("under a debugger, each box of a grid has its own port, and runs its activities itself", async () => {
  await using jobs = new Jobs("export default { work: () => String(Deno.pid) };");
  const env = { NODE_OPTIONS: `--inspect=127.0.0.1:${freePorts(1)[0]}` };
  await using grid = new Running(["box", jobs.grid], { env });
  await grid.up();
  assertStringIncludes(grid.stderr, `process ${await jobs.go("a")},`);
  assertStringIncludes(grid.stderr, "a debugger can attach at ws://127.0.0.1:");
});

Deno.test("with --watch, a debugger gets the author's files from a source map", async () => {
  await using jobs = new Jobs("export default { work: () => 'done' };");
  const env = { NODE_OPTIONS: `--inspect=127.0.0.1:${freePorts(1)[0]}` };
  await using grid = new Running(["box", jobs.grid, "--watch"], { env });
  await grid.up();
  assertEquals(await jobs.go("a"), "done");
  const socket = new WebSocket(/a debugger can attach at (ws:[\w/.:-]+)/.exec(grid.stderr)[1]);
  const files = new Map();
  socket.onopen = () => socket.send(JSON.stringify({ id: 1, method: "Debugger.enable" }));
  socket.onmessage = ({ data }) => {
    const { id, params } = JSON.parse(data);
    if (id === 1) return socket.close();
    if (!params.url?.startsWith("blob:") || !params.sourceMapURL) return;
    const { sources, sourcesContent } = JSON.parse(atob(params.sourceMapURL.split(",")[1]));
    sources.forEach((url, index) => files.set(sourcesContent?.[index], url));
  };
  await new Promise((closed) => socket.onclose = closed);
  assertEquals(Deno.readTextFileSync(new URL(files.get(job))), job);
});

/** Names the process of its box. */
const gated = `import { existsSync } from "node:fs";
export default {
  async work() {
    console.error("runs in " + Deno.ppid);
    while (!existsSync(new URL("open", import.meta.url))) await new Promise((done) => setTimeout(done, 10));
    return String(Deno.ppid);
  },
};`;

for (
  const [kind, target] of [["box", "box"], ["boxes", "box"], ["shard", "box"], ["boxes", "grid"]]
) {
  Deno.test(`with ${kind}, an attempt that ends after a SIGTERM to its ${target} does not run again`, async () => {
    await using jobs = new Jobs(gated);
    if (kind !== "box") {
      // On a busy machine the default timeout allows an election, after which the attempt must run again.
      jobs.place({
        boxes: jobs.addresses,
        electionTimeoutMs: 2000,
        ...kind === "shard" && { shard: { by: "key", into: 2 } },
      });
    }
    const grid = jobs.run("box", jobs.grid, "--new");
    await grid.up();
    const said = jobs.go("a");
    const [, pid] = await eventually(
      "the attempt",
      () => /runs in (\d+)/.exec(grid.stderr) ?? false,
      60_000,
    );
    Deno.kill(target === "box" ? Number(pid) : grid.process.pid, "SIGTERM");
    await eventually("the box waits", () => grid.stderr.includes("for running activities: 1"));
    jobs.writeFile("open", "");
    let last = grid;
    if (kind === "box" || target === "grid") {
      assertEquals((await grid.end()).code, 143);
      last = jobs.run("box", jobs.grid);
    } else await eventually("its end", () => grid.stderr.includes("was ended by SIGTERM"));
    assertEquals(await said, pid, grid.stderr);
    assert(await jobs.go("a") !== pid);
    last.kill("SIGTERM");
    await last.end();
    assertEquals(last.stderr.match(/runs in/g)?.length, last === grid ? 2 : 1, last.stderr);
  });
}
