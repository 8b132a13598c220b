// `"sandbox": true` holds wherever a grid is loaded: the plugin stays confined, or the grid is refused.

import { assertEquals, assertExists, assertRejects, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { applyGrid, startBox } from "ovid/grid";
import { loadGrid, loadGridWith } from "../../../admin/load.ts";
import { sandboxLimits } from "../../../box/isolation/sandbox/limits.ts";
import { exists } from "../../../box/if_there.ts";
import { silent } from "../../../box/telemetry/logger.ts";
import { commands } from "../../../cli/commands.ts";
import { startSandbox } from "../../../cli/grid/sandbox.ts";
import { simulate } from "../../../sim/simulate/simulate.ts";
import { eventually } from "../../eventually.ts";
import { freeBoxes, RealBoxes } from "../shared/real_boxes.ts";
import { ovid, Running } from "../shared/support.ts";

const sandbox = { all: false, start: startSandbox, limits: sandboxLimits };

/** A grid whose plugin leaves a file if it ever runs outside a sandbox. */
class Site extends RealBoxes {
  readonly cwd = this.workspace.path;
  readonly box = this.addresses[0] ?? "";
  readonly own = { type: "./plugins/own.ts", box: this.box };

  constructor() {
    super({ boxes: 1 });
    Deno.mkdirSync(this.workspace.file("plugins"));
    this.writeFile(
      "plugins/own.ts",
      `import { defineAgent } from "ovid";
import { z } from "zod";
try { Deno.writeTextFileSync(${JSON.stringify(this.workspace.file("reached"))}, ""); } catch {}
export default defineAgent({
  type: "own",
  protocol: { add: z.object({}), sum: z.object({ n: z.int() }) },
  requests: { add: "sum" },
  durable: z.object({ n: z.int().default(0) }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ n: durable.n + 1 });
      ctx.answer({ type: "sum", n: durable.n });
    },
  },
});`,
    );
    this.writeFile(
      "sound.ts",
      `import { defineInvariant } from "ovid/sim";
import "./plugins/own.ts";
export default defineInvariant({ doc: "None.", check() {} });`,
    );
    const simulation = { invariants: ["./sound.ts"] };
    this.writeAgents("grid.json", { own: { ...this.own, sandbox: true } }, { simulation });
    this.writeAgents("plain.json", { own: this.own });
  }

  writeAgents(name: string, agents: object, more: object = {}): string {
    this.writeFile(name, JSON.stringify({ agents, ...more }));
    return this.workspace.file(name);
  }

  get isReached(): boolean {
    return exists(this.workspace.file("reached"));
  }
}

/** The arguments of the commands that need more than the grid. Any other gets only the grid. */
const calls: Readonly<Record<string, readonly string[]>> = {
  agents: ["", "--grid grid.json"],
  apply: ["grid.json --plan", "plain.json grid.json --plan"],
  backup: ["grid.json backup"],
  box: ["grid.json --new"],
  check: ["grid.json", "--schema grid.json", "grid.json --data plugins"],
  dump: ["grid.json own"],
  entities: ["grid.json own"],
  entity: ["grid.json own key"],
  export: ["systemd grid.json --insecure"],
  play: ["grid.json --file page.html"],
  restore: ["grid.json backup"],
  send: ['grid.json own {"type":"add"} --timeout 1'],
  sim: ["grid.json 1", "plain.json 1 --from grid.json", "plain.json 1 --apply-to grid.json"],
  work: ["grid.json own"],
};

Deno.test("no command runs a plugin outside the sandbox that its grid asks for", async () => {
  await using site = new Site();
  for (const { name, load } of commands) {
    const takesGrid = /GRID/.test((await load()).synopsis);
    for (const call of calls[name] ?? (takesGrid ? ["grid.json"] : [])) {
      await using running = new Running([name, ...call.split(" ").filter(Boolean)], site);
      await running.endInput();
      let hasEnded = false;
      running.process.status.then(() => hasEnded = true);
      // A command that serves or waits has loaded its grid when it names an address.
      const isServing = () => /127\.0\.0\.1|localhost/.test(running.stdout + running.stderr);
      await eventually(`ovid ${name} has loaded`, () => hasEnded || isServing(), 120_000);
      running.kill("SIGTERM");
      await running.end();
      assertEquals(site.isReached, false, `ovid ${name} ${call}`);
    }
  }
});

Deno.test("the simulator refuses a sandboxed plugin, unless it is told to run it", async () => {
  await using site = new Site();
  const path = site.writeAgents("one.json", { own: { ...site.own, sandbox: true } });
  await assertRejects(() => simulate(path), Error, "`runPlugins` runs it");
  const args = ["sim", "one.json", "1", "--runs", "2", "--jobs", "2"];
  const refused = await ovid(args, site);
  assertStringIncludes(refused.stderr, "agent own asks for a sandbox");
  assertEquals([refused.code, site.isReached], [3, false]);
  const trusted = await ovid([...args, "--run-plugins"], site);
  assertEquals([trusted.code, site.isReached], [0, true], trusted.stderr);
  assertEquals((await simulate(path, { runs: 1, runPlugins: true })).runs, 1);
});

Deno.test("a sandbox holds for every name of the plugin's file, and in other versions of the grid", async () => {
  await using site = new Site();
  const { own, box } = site;
  const agents = { plain: { type: "own", box }, own: { ...own, sandbox: true } };
  const path = site.writeAgents("two.json", agents);
  await assertRejects(() => loadGrid(path), Error, "sandboxes are not available here");
  const { types } = await loadGrid(path, { sandbox });
  const text = JSON.stringify({ agents: { own } });
  const older = await loadGridWith(path, { sandbox, text, running: types });
  assertEquals([older.types.get(own.type)?.staysSandboxed, site.isReached], [true, false]);
});

Deno.test("a plugin outside a sandbox may import only the types of a sandboxed one", async () => {
  await using site = new Site();
  const load = (name: string, line: string) => {
    const definition = 'export default defineAgent({ type: "other", protocol: {}, on: {} });';
    site.writeFile(name, `import { defineAgent } from "ovid";\n${line}\n${definition}`);
    const other = { type: `./${name}`, box: site.box };
    const agents = { other, own: { ...site.own, sandbox: true } };
    return loadGrid(site.writeAgents("two.json", agents), { sandbox });
  };
  await assertRejects(
    () => load("a.ts", 'import "./plugins/own.ts";'),
    Error,
    "outside its sandbox",
  );
  await load("b.ts", 'import type own from "./plugins/own.ts";');
  assertEquals(site.isReached, false);
});

Deno.test("the sandbox of a composite's agent holds for a plain entry with the same file", async () => {
  await using site = new Site();
  const write = (name: string, ofAgent: boolean, ofEntry: boolean) => {
    site.writeFile(
      `${name}.ts`,
      `import { defineService } from "ovid/grid";
export default defineService({
  type: "pool",
  doc: "One worker.",
  expand: ({ boxes }) => ({ worker: { type: "${site.own.type}", box: boxes[0], sandbox: ${ofAgent} } }),
});`,
    );
    const pool = { type: `./${name}.ts`, box: site.box, sandbox: ofEntry };
    return site.writeAgents(`${name}.json`, { own: site.own, pool });
  };
  for (const path of [write("agent", true, false), write("entry", false, true)]) {
    const { types } = await loadGrid(path, { sandbox });
    assertExists(types.get(site.own.type)?.sandboxed, path);
    await assertRejects(() => simulate(path), Error, "asks for a sandbox");
    assertEquals(site.isReached, false, path);
  }
});

Deno.test("a box does not start with a kept version that lacks the sandbox of its file", async () => {
  await using site = new Site();
  const [box, other] = [site.box, ...freeBoxes(1)];
  const start = async (agents: object) =>
    startBox(await loadGrid(site.writeAgents("grid.json", agents), { sandbox }), box, {
      log: silent,
    });
  const idle = { type: "dummy", box };
  {
    await using _first = await start({ own: site.own, idle });
    await using client = new AgentClient({ agent: "own", boxes: [box] });
    await client.ask({ type: "add" });
  }
  const moved = { ...site.own, box: other, sandbox: true };
  await assertRejects(() => start({ own: moved, idle }), Error, "gives own a sandbox");
});

Deno.test("a change of a grid with a sandbox is not rehearsed", async () => {
  await using site = new Site();
  const own = { ...site.own, sandbox: true };
  const load = (name: string, agents: object) =>
    loadGrid(site.writeAgents(name, agents, { simulation: {} }), { sandbox });
  const from = await load("old.json", { own });
  await using _box = await startBox(from, site.box, { log: silent });
  const to = await load("next.json", { own, idle: { type: "dummy", box: site.box } });
  const texts: string[] = [];
  const { outcome } = await applyGrid(from, to, {
    onProgress: ({ type, text }) => void (type.startsWith("rehears") && texts.push(text)),
  });
  assertEquals(texts, [
    "Nothing was rehearsed: a plugin needs a sandbox, and the simulator has none.",
  ]);
  assertEquals([outcome, site.isReached], ["applied", false]);
});
