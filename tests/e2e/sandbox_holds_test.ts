// `"sandbox": true` holds wherever a grid is loaded: the plugin stays confined, or the grid is refused.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { loadGrid, loadGridWith } from "../../admin/load.ts";
import { sandboxLimits } from "../../box/isolation/sandbox/limits.ts";
import { exists } from "../../box/if_there.ts";
import { commands } from "../../cli/commands.ts";
import { startSandbox } from "../../cli/grid/sandbox.ts";
import { simulate } from "../../sim/simulate/simulate.ts";
import { eventually } from "../eventually.ts";
import { RealBoxes } from "./real_boxes.ts";
import { ovid, Running } from "./support.ts";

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
