// Boxes in this process that go through changes. tests/e2e/change_test.ts has those that are killed.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "ovid/client";
import { loadGrid, type RunningBox, startBox } from "ovid/grid";
import members from "../../examples/embedded/members.ts";
import { freePorts } from "../../tests/ports.ts";
import { Proposer } from "../../tests/rigs/proposer.ts";
import { realFiles } from "../journal/files.ts";
import { readData } from "../journal/recovery.ts";
import { dataFolder } from "./folders.ts";

class Site {
  readonly folder = Deno.makeTempDirSync({ prefix: "ovid-change-" });
  readonly boxes = freePorts(4).map((port) => `127.0.0.1:${port}`);
  readonly running = new Map<string, RunningBox>();
  readonly lines: string[] = [];

  /** Writes a grid file whose agents are all of one type, each on one box or on several. */
  grid(name: string, places: Record<string, string | string[]>, more = {}) {
    const entries = Object.entries(places).map(([id, place]) => [
      id,
      { type: "members", ...typeof place === "string" ? { box: place } : { boxes: place } },
    ]);
    const path = join(this.folder, name);
    Deno.writeTextFileSync(path, JSON.stringify({ agents: Object.fromEntries(entries), ...more }));
    return loadGrid(path, { definitions: [members] });
  }

  async start(grid, boxes: string[], options = {}) {
    for (const box of boxes) {
      const say = (text: string) => void this.lines.push(`${box} ${text}`);
      const log = { debug() {}, info: say, warn: say, error: say };
      this.running.set(box, await startBox(grid, box, { log, ...options }));
    }
  }

  async stop(boxes = [...this.running.keys()]) {
    await Promise.all(boxes.map((box) => this.running.get(box)?.stop()));
    for (const box of boxes) this.running.delete(box);
  }

  status = (box: string) => this.running.get(box).box.status();
  log = (box = "") => this.lines.filter((line) => line.startsWith(box)).join("\n");
  journal = (grid, box) => join(dataFolder(grid.path, box), "journal");
  stored = async (grid, box) =>
    [...(await readData(realFiles, this.journal(grid, box))).keys()].sort();

  async [Symbol.asyncDispose]() {
    await this.stop();
    Deno.removeSync(this.folder, { recursive: true });
  }
}

async function add(agent: string, boxes: string[], name: string) {
  await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
  return (await client.ask({ type: "join", name })).names;
}

Deno.test("a change adds a group and a box, removes an agent, and outlives a start from either file", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const old = await site.grid("old.json", { stays: a, goes: b });
  const next = await site.grid("next.json", { stays: a, group: [a, b, c] });
  await site.start(old, [a, b]);
  await add("stays", [a], "red");
  await add("goes", [b], "blue");
  await site.start(next, [c], { isNew: true });
  assertStringIncludes(site.log(c), "stands by, since the grid that");
  assertEquals(site.status(c).agents, 0);

  await new Proposer(old, next).apply();
  assertEquals(await add("group", [c], "one"), ["one"]);
  assertEquals(await add("stays", [a], "green"), ["red", "green"]);
  assert(!(await site.stored(old, b)).includes("goes"));
  assertEquals(site.status(b).links.length, 2);

  await site.stop();
  await site.start(old, [a, b, c]);
  assertStringIncludes(
    site.log(c),
    "old.json is older than the running grid: this box runs version 1",
  );
  assertEquals(await add("group", [b], "two"), ["one", "two"]);
  await site.stop();
  await site.start(next, [a, b, c]);
  assertEquals(await add("group", [a], "three"), ["one", "two", "three"]);
  assertEquals(await add("stays", [a], "white"), ["red", "green", "white"]);
  assert(!/keeps the data|dropped|cannot/.test(site.log()), site.log());
});
