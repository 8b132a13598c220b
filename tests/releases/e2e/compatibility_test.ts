// A service of release 0.1.0 keeps its rules with no edit, wherever its data go.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "../../e2e/support.ts";

const probe = Deno.readTextFileSync(new URL("../compatibility/probe.ts", import.meta.url));

const release = "0.1.0";

Deno.test("the agents of 0.1.0 keep its rules", { ignore: !hasCommit(release) }, async (t) => {
  const sources = await sourcesOf(release);
  using project = new Workspace();
  await using stack = new AsyncDisposableStack();
  const cwd = project.path;
  const [a, b, c, d] = freePorts(4).map((port) => `127.0.0.1:${port}`);
  const grid = {
    single: { type: "./probe.ts", box: a },
    confined: { type: "./confined.ts", box: a, sandbox: true },
    sharded: { type: "./probe.ts", boxes: [a, b, c], shard: { by: "key", into: 2 } },
  };
  const running = new Map<string, Running>();
  const save = () => Deno.writeTextFileSync(project.file("grid.json"), JSON.stringify(grid));
  const stop = (...boxes) =>
    Promise.all(boxes.map((box) => running.get(box)?.[Symbol.asyncDispose]()));
  const remove = (path) =>
    Deno.removeSync(project.file(`.ovid/grid/${path.replace(":", "_")}`), { recursive: true });

  async function start(boxes, flags = [], release?: string) {
    await stop(...boxes);
    for (const box of boxes) {
      const { command, args: line } = ovidCommand(["box", "grid.json", box, ...flags], release);
      running.set(box, stack.use(new Running([], { cwd, command, line })));
    }
    for (const box of boxes) await running.get(box).up();
  }
  async function run(command, ...args) {
    const { code, stdout, stderr } = await ovid([command, "grid.json", ...args], { cwd });
    assertEquals(code, 0, stdout + stderr);
    return stdout + stderr;
  }
  async function expectRules(expected, agents = ["single", "confined", "sharded"]) {
    for (const agent of agents) {
      const { box, boxes = [box] } = grid[agent];
      await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
      for (const key of "abcd") {
        assertEquals((await client.ask({ type: "ask", key })).rules, expected, agent);
      }
    }
  }
  async function step(name, body) {
    const hasPassed = await t.step(name, body);
    assert(hasPassed, Array.from(running, ([box, { stderr }]) => `${box}:\n${stderr}`).join(""));
  }
  const status = () => run("status", "--wait", "60000");

  for (const name of ["probe.ts", "confined.ts"]) Deno.writeTextFileSync(project.file(name), probe);
  save();
  await start([a, b, c], ["--new"], sources);
  await expectRules("0.1");

  await step("through a rolling upgrade, and the status says so", async () => {
    for (const box of [a, b, c]) {
      await start([box]);
      await expectRules("0.1");
    }
    assertStringIncludes(
      await status(),
      `${c} keeps the rules of Ovid 0.1 for single, confined, sharded`,
    );
  });

  await step("on a box that starts with an empty disk while the others are down", async () => {
    await stop(a, b, c);
    remove(b);
    await start([b]);
    await start([a, c]);
    assertStringIncludes(await status(), `${b} keeps the rules`);
    await expectRules("0.1");
  });

  await step("after a move to a new box, unlike an added agent", async () => {
    grid.single.box = d;
    grid.added = { type: "./probe.ts", box: d };
    save();
    await start([d], ["--join"]);
    await run("apply", "--yes");
    await expectRules("0.1");
    await expectRules("0.2", ["added"]);
  });

  await step("after a backup and a restore, and ovid check says so", async () => {
    await run("backup", "copy");
    await stop(a, b, c, d);
    assertStringIncludes(await run("check", "--data", "copy"), 'write "compatibility": "0.1"');
    remove("");
    await run("restore", "copy");
    await start([a, b, c, d]);
    await expectRules("0.1");
    await expectRules("0.2", ["added"]);
  });

  await step("until their entries choose", async () => {
    for (const agent of ["single", "confined", "sharded"]) grid[agent].compatibility = "0.2";
    grid.added.compatibility = "0.1";
    save();
    await start([a, b, c, d]);
    await expectRules("0.2");
    await expectRules("0.1", ["added"]);
    assert(!(await status()).includes("keeps the rules"));
  });

  await step("by which a handler that keeps throwing is only a warning", async () => {
    for (const agent of ["single", "added"]) {
      await using client = new AgentClient({ agent, boxes: [d], deadlineMs: 60_000 });
      await Promise.allSettled(
        Array.from({ length: 20 }, () => client.ask({ type: "ask", key: "bug" })),
      );
    }
    const text = await status();
    assertStringIncludes(text, "! single keeps throwing");
    assertStringIncludes(text, "warning: added had");
  });
});
