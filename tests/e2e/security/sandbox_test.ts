// Plugins in sandboxes: what an untrusted agent can do there, and what it cannot.

import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { Box } from "../../../box/box.ts";
import { TextWriter } from "../../../box/devices/devices.ts";
import { memoryJournal, MemoryStore } from "../../../box/journal/memory.ts";
import {
  bundleConfined,
  describeConfined,
  type SandboxOptions,
} from "../../../box/isolation/sandbox/type.ts";
import { type SandboxLimits, sandboxLimits } from "../../../box/isolation/sandbox/limits.ts";
import { startSandbox } from "../../../cli/grid/sandbox.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { faultsMax } from "../../../core/host/host.ts";
import { agentId } from "../../../core/id.ts";
import { boxA, boxB, mail, makeGrid, makeHost, puppet } from "../../rigs/hosts.ts";
import { type Clock, systemClock } from "../../../transport/clock.ts";
import { MemoryNetwork } from "../../../transport/memory.ts";
import { callerLimits } from "../../../core/host/scheduling/caller_queues.ts";
import { eventually } from "../../eventually.ts";
import { isBundled, ovidCommand } from "../shared/support.ts";

const file = fromFileUrl(new URL("./sandbox_probe.ts", import.meta.url));
const probe = agentId("probe");
const me = agentId("me");

/** The bundler's process is told to stop, and ends a moment after the test: only it may be left behind. */
const bundling = { sanitizeOps: false, sanitizeResources: false };

function test(name: string, fn: (t: Deno.TestContext) => Promise<void>): void {
  Deno.test({ ...bundling, name, fn });
}

let probeBundle: ReturnType<typeof bundleConfined> | undefined;
const bundleProbe = () => probeBundle ??= bundleConfined(file);

/** Starts a sandbox as the bundled program does. From the sources, each start takes seconds. */
function startBundled({ heapMegabytes }: SandboxLimits): Deno.ChildProcess {
  const { command, args } = ovidCommand(["box", `--sandboxed=${heapMegabytes}`]);
  const env = { DENO_V8_FLAGS: `--max-old-space-size=${heapMegabytes}` };
  return new Deno.Command(command, { args, env, stdin: "piped", stdout: "piped", stderr: "null" })
    .spawn();
}

function options(limits: Partial<SandboxOptions["limits"]> = {}): SandboxOptions {
  // The machine may be slow: tests that are not about time must not hit a time limit.
  return {
    start: isBundled ? startBundled : startSandbox,
    limits: { ...sandboxLimits, stepMs: 60_000, loadMs: 120_000, ...limits },
  };
}

/** A box with a sandboxed probe and an unsandboxed puppet, and a client of both. */
class Grounds implements AsyncDisposable {
  readonly replies: AnyMessage[] = [];
  readonly logged: string[] = [];
  printed = "";

  private constructor(
    readonly box: Box,
    readonly send: (to: string, message: AnyMessage) => void,
  ) {}

  static async open(
    sandbox: SandboxOptions = options(),
    { store = new MemoryStore(), folder, clock = systemClock }: {
      store?: MemoryStore;
      folder?: string;
      clock?: Clock;
    } = {},
  ): Promise<Grounds> {
    const type = await describeConfined(await bundleProbe(), [{}], sandbox);
    const definitions = new Map([["probe", type.definition], ["puppet", puppet()]]);
    const grid = makeGrid({
      probe: { type: "probe", routes: { friend: { other: 0 } } },
      puppet: { type: "puppet" },
      other: { type: "probe" },
    });
    let grounds: Grounds | undefined;
    const log = (text: string) => void grounds?.logged.push(text);
    const box = await Box.start({
      ...{ box: boxA, grid, definitions, journal: memoryJournal(store), debug: true, clock },
      transport: new MemoryNetwork(),
      sandboxes: { types: new Map([["probe", type]]), ...sandbox },
      sources: new Map([["probe", type.source]]),
      out: new TextWriter((bytes) => {
        if (grounds !== undefined) grounds.printed += new TextDecoder().decode(bytes);
        return Promise.resolve(bytes.length);
      }),
      log: { debug: log, info: log, warn: log, error: log },
      ...folder === undefined ? {} : { filesFolder: folder },
    });
    const client = box.addGuest(me, (_from, message) => void grounds?.replies.push(message));
    return grounds = new Grounds(box, (to, message) => client.send(agentId(to), message));
  }

  /** Sends to the probe, and waits for its next reply. */
  async ask(message: AnyMessage): Promise<AnyMessage> {
    const before = this.replies.length;
    this.send("probe", message);
    await eventually(
      `a reply to ${JSON.stringify(message)}`,
      () => this.replies.length > before,
      120_000,
    );
    return this.replies[before] ?? { type: "none" };
  }

  async until(words: string): Promise<void> {
    const found = () => this.logged.some((line) => line.includes(words));
    await eventually(words, found, 120_000).catch((error) => {
      throw new Error(`${error.message}; logged were ${this.logged.join("\n")}`);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.box.close();
  }
}

/** A folder, a listener and a child process for the probe to aim at. */
class Bait implements AsyncDisposable {
  readonly #folder = Deno.makeTempDirSync();
  readonly #listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  readonly #child = new Deno.Command("cat", { stdin: "piped", stdout: "null" }).spawn();
  readonly targets = { folder: this.#folder, port: this.#listener.addr.port, pid: this.#child.pid };

  constructor() {
    Deno.writeTextFileSync(join(this.#folder, "secret.js"), "export default 1;");
  }

  async requireUntouched(): Promise<void> {
    // Connections are accepted in order, so this one comes first only if there was no other.
    using own = await Deno.connect({ hostname: "127.0.0.1", port: this.targets.port });
    using first = await this.#listener.accept();
    assertEquals(first.remoteAddr.port, own.localAddr.port, "the listener was reached");
    await this.#child.stdin.close();
    assertEquals((await this.#child.status).signal, null, "the child got a signal");
    assertEquals(Array.from(Deno.readDirSync(this.#folder), ({ name }) => name), ["secret.js"]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    await this.#child[Symbol.asyncDispose]();
    await Deno.remove(this.#folder, { recursive: true });
  }
}

test("a sandboxed agent cannot read files, use the network, or run programs", async (t) => {
  await using bait = new Bait();
  const { targets } = bait;
  await using grounds = await Grounds.open({ ...options(), start: startSandbox });
  assertEquals(Reflect.get(globalThis, "ovidProbeRan"), undefined, "the box ran the code itself");
  const attempts = [
    ...["read", "write", "list", "listen", "run", "environment", "library", "signal", "system"],
    ...["ask", "cache", "nodeRead", "nodeRun", "nodeDatabase"],
  ];
  for (const what of attempts) {
    await t.step(what, async () => {
      const { text } = await grounds.ask({ type: "attempt", what, targets });
      assertStringIncludes(String(text), "refused: ");
    });
  }
  for (const what of ["connect", "fetch", "importFile", "importRemote"]) {
    await t.step(what, async () => {
      assertEquals((await grounds.ask({ type: "attempt", what, targets })).text, "begun");
      const text = await eventually(what, async () => {
        const { text } = await grounds.ask({ type: "attempt", what: "later", targets });
        return text !== "not yet" && String(text);
      }, 120_000);
      assertStringIncludes(text, "refused: ");
    });
  }
  await bait.requireUntouched();
});

// An attempt to import a package would reach a real registry if this broke.
test("a sandbox runs with the flag that forbids downloads of packages", async () => {
  await using child = startSandbox(sandboxLimits);
  const args = ["-ww", "-o", "args=", "-p", String(child.pid)];
  const { stdout } = await new Deno.Command("ps", { args }).output();
  assertStringIncludes(new TextDecoder().decode(stdout), " --cached-only ");
});

test("a sandboxed agent counts, in order, sends along its routes, sets timers, notes and prints", async () => {
  await using grounds = await Grounds.open();
  for (let step = 0; step < 500; step++) grounds.send("probe", { type: "count", step });
  await eventually("500 replies", () => grounds.replies.length === 500, 120_000);
  assertEquals(
    grounds.replies,
    Array.from(
      { length: 500 },
      (_, step) => ({ type: "counted", step, count: step + 1, since: step + 1 }),
    ),
  );
  for (const what of ["wait", "say", "friend"]) grounds.send("probe", { type: "do", what });
  await eventually("a timer", () => grounds.printed.includes("later\n"), 120_000);
  await eventually("the other's reply", () => grounds.printed.includes("friend 1\n"), 120_000);
  await grounds.until("agent probe says: hello 1");
  // Validated inside the sandbox, by the plugin's own schema.
  grounds.send("probe", { type: "count", step: 1.5 });
  await grounds.until("probe mail.invalid");
  grounds.send("probe", { type: "do", what: "leave" });
  await grounds.box.agentEnd(probe);
});

test("what a sandboxed agent had on disk it has again, in the next box, or after its code threw", async () => {
  const store = new MemoryStore();
  {
    await using grounds = await Grounds.open(options(), { store });
    assertEquals((await grounds.ask({ type: "count", step: 1 })).count, 1);
    grounds.send("probe", { type: "do", what: "throw" });
    await grounds.until(`agent probe starts again from its durable state: ${file}:`);
    await grounds.until("Error: asked to");
    const reply = await grounds.ask({ type: "count", step: 2 });
    assertEquals([reply.count, reply.since], [2, 1]);
  }
  await using grounds = await Grounds.open(options(), { store });
  assertEquals((await grounds.ask({ type: "count", step: 3 })).count, 3);
});

for (
  const [what, words, stepMs] of [
    ["fill heap", /memory is full|took more than/, 60_000],
    ["fill buffers", /took more than/, 60_000],
    ["flood", /in one step|memory is full|took more than/, 60_000],
    ["forge", /gave no batch/, 60_000],
    ["babble", /sent an unexpected message/, 60_000],
    ["exit", /did not return/, 3000],
    ["go on by itself", /did not return/, 3000],
    ["stop itself", /gave no answer/, 3000],
  ] as const
) {
  const name = `a sandboxed agent that would ${what} is ended, and starts again`;
  Deno.test({ ...bundling, name }, async () => {
    await using grounds = await Grounds.open(options({ stepMs }));
    assertEquals((await grounds.ask({ type: "count", step: 1 })).count, 1);
    grounds.send("probe", { type: "do", what });
    await grounds.until("agent probe starts again");
    assertMatch(grounds.logged.find((each) => each.includes("starts again")) ?? "", words);
    if (/took more than/.test(words.source)) {
      await eventually("the failure", () => grounds.replies.length === 2);
      assertMatch(String(grounds.replies[1]?.why), words);
    }
    const reply = await grounds.ask({ type: "count", step: 2 });
    assertEquals([reply.count, reply.since], [2, 1]);
  });
}

test("only the message that fills a sandbox's memory fails, and it cannot stop the agent", async () => {
  await using grounds = await Grounds.open(options({ heapMegabytes: 64 }));
  const answered = (count: number) =>
    eventually(`${count} answers`, () => grounds.replies.length >= count, 120_000);
  // After a few short steps, the box puts several messages into one.
  for (let step = 1; step <= 8; step++) grounds.send("probe", { type: "count", step });
  await answered(8);
  grounds.send("probe", { type: "count", step: 9 });
  grounds.send("probe", { type: "do", what: "fill buffers", id: 0 });
  grounds.send("probe", { type: "count", step: 10 });
  await answered(11);
  assertEquals(
    grounds.replies.slice(8).map(({ type, count, asked }) => [type, count ?? asked]),
    [["counted", 9], ["ovid.failed", 0], ["counted", 10]],
  );
  for (let id = 1; id <= faultsMax; id++) {
    const { asked, why } = await grounds.ask({ type: "do", what: "fill buffers", id });
    assertEquals(asked, id);
    assertMatch(String(why), /took more than \d+ MB/);
  }
  assertEquals((await grounds.ask({ type: "count", step: 11 })).count, 11);
});

test("a sandboxed agent stops if each start brings about a message that it throws for", async () => {
  // The box's clock stands still, so that all lives fall within the window of faults.
  const clock = { ...systemClock, now: () => 0 };
  await using grounds = await Grounds.open(options(), { clock });
  grounds.send("probe", { type: "do", what: "greet at each start" });
  grounds.send("probe", { type: "do", what: "throw" });
  await grounds.until("agent probe was stopped");
});

test("a sandboxed agent's alarm fires after the machine was suspended", async () => {
  // Only the wall clock runs, and no long timer fires, as if the machine slept all the time.
  const startTimer = (ms: number, act: () => void) =>
    systemClock.startTimer(ms > 1000 ? 3_600_000 : ms, act);
  const clock = { ...systemClock, now: () => 0, startTimer };
  await using grounds = await Grounds.open(options(), { clock });
  grounds.send("probe", { type: "do", what: "set an alarm" });
  await eventually("the alarm", () => grounds.printed.includes("later"), 30_000);
});

test("a sandboxed agent that never returns is ended, and does not block other agents meanwhile", async () => {
  await using grounds = await Grounds.open(options({ stepMs: 4000 }));
  assertEquals((await grounds.ask({ type: "count", step: 1 })).count, 1);
  grounds.send("probe", { type: "do", what: "spin" });
  // The puppet reports that it got its mail; the probe's other mail waits.
  grounds.send("probe", { type: "count", step: 2 });
  grounds.send("puppet", { type: "nonsense" });
  await grounds.until("puppet mail.refused");
  assert(!grounds.logged.some((line) => line.includes("starts again")), "the box waited for it");
  await grounds.until("starts again from its durable state: It did not return within 4000 ms");
  const reply = await grounds.ask({ type: "count", step: 3 });
  assert(reply.since === 1 || reply.since === 2);
});

test("a client is told that a sandboxed handler threw, and cannot stop the agent", async () => {
  await using grounds = await Grounds.open();
  for (let id = 1; id <= faultsMax; id++) {
    const told = await grounds.ask({ type: "do", what: "throw", id });
    assertEquals(told, { type: "ovid.failed", asked: id, why: "asked to" });
  }
  assertEquals((await grounds.ask({ type: "count", step: 1 })).count, 1);
});

test("a sandboxed agent that goes on faulting is stopped", async () => {
  await using grounds = await Grounds.open();
  grounds.send("probe", { type: "count", step: 1 });
  const lives = () => grounds.printed.split("start ").length - 1;
  const stopped = () => grounds.logged.some((line) => line.includes("agent probe was stopped"));
  // On a machine on which five lives take longer than ten seconds the agent is never stopped.
  await eventually("its last life", () => {
    if (!stopped()) grounds.send("probe", { type: "do", what: "throw by itself" });
    return stopped() || lives() > 6;
  }, 120_000);
  assert(lives() >= 5, grounds.printed);
});

test("a sandboxed agent writes files in a folder of its own, and to no device it did not declare", async () => {
  const folder = await Deno.makeTempDir();
  try {
    {
      await using grounds = await Grounds.open(options(), { folder: join(folder, "files") });
      for (const what of ["file", "escape"]) grounds.send("probe", { type: "do", what });
      await grounds.until('probe output.refused "file"');
      grounds.send("probe", { type: "do", what: "terminal" });
      await grounds.until("agent probe starts again");
      assert(!grounds.printed.includes("forged"));
    }
    const own = join(folder, "files/sandbox/agent_probe/notes.txt");
    assertEquals(await Deno.readTextFile(own), "noted\n");
    const found = Array.from(Deno.readDirSync(folder), ({ name }) => name);
    assertEquals(found, ["files"]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

test("more mail than a sandbox has room for is dropped and noted", async () => {
  await using grounds = await Grounds.open(options({ stepMs: 3000 }));
  await grounds.ask({ type: "count", step: 1 });
  grounds.send("probe", { type: "do", what: "spin" });
  for (let step = 0; step < callerLimits.count + 500; step++) {
    grounds.send("probe", { type: "count", step });
  }
  await grounds.until("probe mail.overflow");
});

test("a plugin that cannot be sandboxed says why, with its place", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const judged = async (text: string, limits = {}) => {
      const path = join(folder, "own.ts");
      await Deno.writeTextFile(path, text);
      const load = async () =>
        await describeConfined(await bundleConfined(path), [{}], options(limits));
      return (await assertRejects(load, Error)).message;
    };
    const own = (more: string) =>
      `import { defineAgent } from "ovid"; import { z } from "zod";
      export default defineAgent({ type: "own", version: 1, doc: "Own.", attrs: z.object({}), protocol: {},
        init: () => ({}), on: {}, ${more} });`;
    assertStringIncludes(
      await judged("\nthrow new Error('oops');"),
      `oops at ${folder}/own.ts:2:7`,
    );
    assertStringIncludes(await judged("\n\nlet x = {{;"), `${folder}/own.ts:3:10`);
    assertStringIncludes(await judged("export default 5;"), "is no definition");
    assertStringIncludes(await judged("export const x = 5;"), "no default export");
    assertStringIncludes(
      await judged("for (;;);", { loadMs: 3000 }),
      "It did not return within 3000 ms",
    );
    assertStringIncludes(await judged(own("devices: ['http']")), `it has the device "http"`);
    assertStringIncludes(await judged(own("devices: ['process']")), `it has the device "process"`);
    assertStringIncludes(await judged(own("timers: ['t']")), "timer t has no handler");
    assertStringIncludes(await judged(`import { rig } from "ovid"; rig;`), `own.ts:1:10`);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

test("the attrs of a sandboxed agent are judged by its own schema, in its sandbox", async () => {
  const attrs = [{}, { limit: 3 }, { limit: 11 }, { lmit: 3 }];
  const { definition } = await describeConfined(await bundleProbe(), attrs, options());
  const verdicts = [...attrs, { limit: 4 }].map((each) => {
    const result = definition.attrs["~standard"].validate(each);
    return "issues" in result && result.issues !== undefined
      ? result.issues.map(({ path, message }) => `${path?.join(".")} ${message}`).join()
      : "fine";
  });
  assertEquals(verdicts.slice(0, 2), ["fine", "fine"]);
  assertStringIncludes(verdicts[2] ?? "", "limit Too big");
  assertStringIncludes(verdicts[3] ?? "", `Unrecognized key: "lmit"`);
  assertStringIncludes(verdicts[4] ?? "", "has not been judged");
  assertEquals(Object.keys(definition.on), ["attempt", "count", "counted", "do"]);
  const json = definition.attrs["~standard"].jsonSchema?.input({ target: "draft-2020-12" });
  assertEquals(Object.keys(Object(json?.properties)), ["limit"]);
});

// Last, since it runs the code in this process.
test("canary: what is refused in a sandbox is done outside of it", async () => {
  const { default: definition } = await import("./sandbox_probe.ts");
  // A host of its own: a rig refuses most of these too.
  const host = makeHost({ probe: { type: "probe" }, me: { type: "probe", box: boxB } }, [
    definition,
  ]);
  host.boot(0);
  await using bait = new Bait();
  const { targets } = bait;
  for (
    const what of ["signal", "read", "list", "run", "environment", "system", "nodeRead", "nodeRun"]
  ) {
    const { sends } = host.step(0, [mail("me", "probe", { type: "attempt", what, targets })]);
    assertEquals(sends.map(({ message }) => message.text), ["done"], what);
  }
  assertEquals(Reflect.get(globalThis, "ovidProbeRan"), true);
  await assertRejects(() => bait.requireUntouched(), Error, "the child got a signal");
});
