// Boxes in this process that go through changes. tests/e2e/changes/changing_box_test.ts has those that are killed.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { join } from "@std/path";
import { cpSync } from "node:fs";
import { AgentClient } from "ovid/client";
import {
  applyGrid,
  backupGrid,
  loadGrid,
  restoreGrid,
  type RunningBox,
  startBox,
  writeKeys,
} from "ovid/grid";
import members from "../../../examples/embedded/members.ts";
import { freePorts } from "../../../tests/ports.ts";
import { Proposer } from "../../../tests/rigs/proposer.ts";
import { realFiles } from "../../../box/journal/files.ts";
import { readGridRecord } from "../../../box/journal/grid_record.ts";
import { readProgress } from "../../../box/journal/progress.ts";
import { readData } from "../../../box/journal/recovery.ts";
import { checkData } from "../../../cli/project/check_data.ts";
import { eventually } from "../../../tests/eventually.ts";
import { dataFolder, gridFolder } from "../../folders.ts";
import { makeSecret } from "../../keys/secret.ts";
import { throwIfFailed } from "../../../tests/rigs/box_failure.ts";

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
    await Promise.all(boxes.map(async (box) => {
      const say = (text: string) => void this.lines.push(`${box} ${text}`);
      const log = { debug() {}, info: say, warn: say, error: say };
      // As on several machines: a `Proposer` does not join the folders of two files, as `applyGrid` does.
      const started = await startBox(grid, box, { log, useSecret: false, ...options });
      this.running.set(box, started);
      await throwIfFailed(started.box);
    }));
  }

  async stop(boxes = [...this.running.keys()]) {
    await Promise.all(boxes.map((box) => this.running.get(box)?.box.close()));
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

Deno.test("a grid that is never changed stores and shows nothing of config agents", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  const grid = await site.grid("grid.json", { one: a, two: b });
  await site.start(grid, [a, b]);
  await add("one", [a], "red");
  const { box } = site.running.get(a);
  await box.replace("members", { definition: { ...members, version: 2, upgrade: (old) => old } });
  await box.settle();
  assertEquals(box.status().agents, 1);
  await site.stop();
  const journal = site.journal(grid, a);
  const names = [...Deno.readDirSync(journal)].map(({ name }) => name).sort();
  assertEquals(names.map((name) => name.replace(/-\w+\.sqlite$|-\d+$/, "")), [
    "agents.json",
    "birth",
    "grid",
    "journal",
    "lock",
    "snapshot",
    "store-one",
  ]);
  const texts = names.map((name) => Deno.readTextFileSync(join(journal, name)));
  assert(!/config_agent|version \d|stands by/.test(texts.join() + site.log()), site.log());
});

Deno.test("a box that has missed changes learns the last one, and deletes what they have removed", async () => {
  await using site = new Site();
  const [a, b, c, d] = site.boxes;
  const rest = { one: a, two: b };
  const grids = [
    await site.grid("0.json", { ...rest, stays: c, goes: c, last: d }),
    await site.grid("1.json", { ...rest, stays: c }),
    await site.grid("2.json", { ...rest, stays: c, more: a }),
  ];
  // As on several machines, no box sees the folder of another.
  const apart = (box) => ({ dataFolder: join(site.folder, box.replace(":", "_")) });
  const stored = async (box) =>
    [...(await readData(realFiles, join(apart(box).dataFolder, "journal"))).keys()]
      .filter((id) => !id.startsWith("ovid."));
  await Promise.all(
    [a, b, c, d].map((box) => site.start(grids[0], [box], { ...apart(box), isNew: true })),
  );
  for (const [agent, box] of [["stays", c], ["goes", c], ["last", d]]) {
    await add(agent, [box], "red");
  }
  await site.stop([d]);
  const first = new Proposer(grids[0], grids[1]);
  await first.apply([d]);
  await site.stop([c]);
  await new Proposer(grids[1], grids[2]).apply([c]);

  await site.start(grids[0], [c], apart(c));
  assertStringIncludes(
    site.log(c),
    "0.json is older than the running grid: this box runs version 2",
  );
  assertStringIncludes(site.log(c), "it has learned that from the other boxes");
  assertEquals(await add("stays", [c], "blue"), ["red", "blue"]);
  assertEquals(await stored(c), ["stays"]);

  // No box links to this one any more.
  await site.start(grids[0], [d], apart(d));
  await eventually("it knows", () => site.log(d).includes("this box is no part of version 2"));
  assertEquals([site.status(d).agents, await stored(d)], [0, []]);

  await site.stop([b]);
  Deno.removeSync(apart(b).dataFolder, { recursive: true });
  await site.start(grids[0], [b], apart(b));
  assertMatch(site.log(b), /runs version 2 \(\w{8}\) of the grid, from 2.json; it has learned/);
});

Deno.test("a file that is edited after a change runs as it is, and the next change begins there", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  const old = await site.grid("old.json", { one: a });
  const next = await site.grid("next.json", { one: a, two: a });
  await site.start(old, [a]);
  await new Proposer(old, next).apply();
  for (const agent of ["one", "two"]) await add(agent, [a], "red");
  await site.stop();
  const moved = await site.grid("next.json", { one: a, two: b });
  await site.start(moved, [a, b]);
  assertStringIncludes(site.log(a), "would leave the data of two");
  assertStringIncludes(site.log(b), "stands by");
  assertEquals([site.status(b).agents, await add("two", [a], "blue")], [0, ["red", "blue"]]);
  await site.stop();

  // In one edit, "three" would look like "two" under a new name.
  await site.start(await site.grid("next.json", { one: a, two: a, three: b }), [a, b]);
  await site.stop();
  const edited = await site.grid("next.json", { one: a, three: b });
  await site.start(edited, [a, b]);
  await site.stop();
  await site.start(edited, [a, b]);
  assertNotMatch(site.log(a), /call three two again/);
  assertStringIncludes(site.log(a), "runs next.json, which was edited after version 1");
  assertStringIncludes(site.log(a), "keeps the data of two");
  assertEquals(await add("three", [b], "blue"), ["blue"]);
  const again = new Proposer(edited, await site.grid("again.json", { two: a, three: b }));
  assertStringIncludes((await again.prepare(a)).problem, "has data of an earlier two");

  const last = await site.grid("last.json", { four: a, three: b });
  await new Proposer(edited, last).apply();
  await site.stop();
  await site.start(old, [a, b]);
  assertEquals(await add("three", [b], "white"), ["blue", "white"]);
  // No change has removed "two", so its data stay.
  assertEquals((await site.stored(old, a)).filter((id) => !id.startsWith("ovid.")), ["two"]);
});

Deno.test("a box that stands by runs its file once the others have got it by hand", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  await site.start(await site.grid("grid.json", { one: a }), [a]);
  const edited = await site.grid("grid.json", { one: a, group: [b] });
  await site.start(edited, [b], { isNew: true });
  assertEquals(site.status(b).agents, 0);
  await site.stop([a]);
  await site.start(edited, [a]);
  assertEquals(await add("group", [a], "red"), ["red"]);
});

Deno.test("a group that was removed may be founded again, on a box that comes back", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const whole = await site.grid("whole.json", { one: a, group: [a, b, c] });
  const small = await site.grid("small.json", { one: a });
  await site.start(whole, [a, b, c], { isNew: true });
  await add("group", [a], "red");
  await new Proposer(whole, small).apply();
  assertEquals(site.status(a).links, []);
  assertStringIncludes(site.log(c), "was removed in version 1");
  await site.stop([c]);
  await site.start(whole, [c]);
  await new Proposer(small, whole).apply();
  await site.stop([b]);
  await site.start(whole, [b]);
  assertEquals(await add("group", [b], "blue"), ["blue"]);
  assert(!/ignores|cannot/.test(site.log()), site.log());
});

Deno.test("a backup waits for the end of a change, follows it, and is restored as version 0", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const old = await site.grid("old.json", { one: a, two: b });
  const next = await site.grid("next.json", { one: a, two: c });
  const backup = join(site.folder, "backup");
  await site.start(old, [a, b]);
  await add("two", [b], "red");
  await site.start(next, [c]);
  const proposer = new Proposer(old, next);
  const change = await proposer.draft();
  await site.stop([c]);
  await proposer.propose(change);
  await eventually("it has begun", () => site.log(b).includes("changes to version 1"));
  await assertRejects(() => backupGrid(old, backup), Error, "a change of the grid is under way");
  await site.stop();
  const copy = await site.grid("copy.json", { one: a, two: c });
  await assertRejects(
    () => restoreGrid(copy, gridFolder(old.path)),
    Error,
    "in the middle of the change",
  );

  await site.start(old, [a, b, c]);
  await proposer.finished(change, [a, b, c]);
  await site.stop([b]);
  await backupGrid(old, backup);
  assertEquals((await checkData(backup, next)).map(({ agent, fault }) => fault ?? agent), ["two"]);
  assertMatch(
    (await checkData(backup, old))[0].fault,
    /those of version 1 \(\w{8}\) of the grid, from next.json/,
  );

  await site.stop();
  await restoreGrid(copy, backup);
  site.lines.length = 0;
  await site.start(copy, [c], { join: true });
  // This one has its data from before the restore.
  await site.start(next, [a]);
  await eventually("they meet", () => site.log(c).includes("older than the last ovid restore"));
  assertEquals(await add("two", [c], "blue"), ["red", "blue"]);
  assertEquals((await proposer.report(c)).progress, undefined);
});

Deno.test("with certificates, only a client with the right to control reaches a config agent", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  const security = { ca: "keys/ca.pem", cert: "keys/{name}.pem", key: "keys/{name}.key" };
  const old = await site.grid("old.json", { one: a }, { security });
  const next = await site.grid("next.json", { one: a, two: b }, { security });
  await writeKeys(next);
  await writeKeys(next, { client: "writer", may: "write" });
  await site.start(old, [a]);
  await site.start(next, [b]);
  assertStringIncludes(site.log(b), "stands by");
  for (const identity of ["writer", b]) {
    const refusal = await new Proposer(old, next, identity).ask(a, { type: "ovid.inquire" });
    assertStringIncludes(refusal, "allows it to write, not to control");
  }
  const plain = new Proposer(old, next, "writer").ask(a, { type: "ovid.inquire" }, {});
  await eventually(
    "it is dropped",
    () => /dropped mail of client .* for ovid.steward/.test(site.log(a)),
  );
  await new Proposer(old, next).apply();
  assertEquals([site.status(b).agents, site.status(b).links[0].up], [1, true]);
  await site.stop();
  assertEquals(typeof await plain, "string");
});

Deno.test("a change that can never be finished is given up by a restore from survivors", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const old = await site.grid("old.json", { one: a, two: b });
  const next = await site.grid("next.json", { one: [a, c], two: c });
  await site.start(old, [a, b]);
  await add("one", [a], "red");
  await add("two", [b], "blue");
  await site.start(next, [c]);
  const proposer = new Proposer(old, next);
  const change = await proposer.draft();
  await site.stop([c]);
  await proposer.propose(change);
  await eventually("the copy has begun", () => site.log(a).includes("copy the data"));
  await site.stop();
  const before = join(site.folder, "before");
  Deno.renameSync(gridFolder(old.path), before);
  const { agents, warnings } = await restoreGrid(old, before, { fromSurvivor: true });
  assertEquals([agents.toSorted(), warnings.length], [["one", "two"], 1]);
  await site.start(old, [a, b]);
  assertEquals([await add("one", [a], "red"), await add("two", [b], "blue")], [["red"], ["blue"]]);
  assertEquals((await proposer.report(a)).progress, undefined);
});

Deno.test("a box comes back from a new file, though its old folder is there and that file has failed to start", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  const grids = [];
  for (const [index, box] of [a, b, a].entries()) {
    grids.push(await site.grid(`${index}.json`, { list: box }));
  }
  await site.start(grids[0], [a], { useSecret: true });
  await add("list", [a], "red");
  // This one finds no box to ask, and runs its file until it is told of the change.
  await site.start(grids[1], [b], { useSecret: true });
  await applyGrid(grids[0], grids[1]);
  await site.stop([a]);
  makeSecret(grids[2].grid);
  await assertRejects(() => startBox(grids[2], b, { join: true }), Error, "in use");
  await site.start(grids[2], [a], { join: true, useSecret: true });
  await applyGrid(grids[1], grids[2]);
  await site.stop();
  await site.start(grids[2], [a]);
  assertEquals(await add("list", [a], "blue"), ["red", "blue"]);
  assertEquals([...Deno.readDirSync(join(site.folder, ".ovid", ".unused"))].length, 2);
});

Deno.test("an agent that has moved starts, is restored and moves again by its new file alone", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  let grid = await site.grid("0.json", { list: a });
  await site.start(grid, [a]);
  const names = await add("list", [a], "first");
  for (const [index, place] of [b, [a, b, c], b, a].entries()) {
    const next = await site.grid(`${index + 1}.json`, { list: place });
    const boxes = [place].flat();
    await site.start(next, boxes.filter((box) => !site.running.has(box)), { join: true });
    await new Proposer(grid, next).apply();
    const backup = join(site.folder, `backup${index}`);
    await backupGrid(next, backup);
    for (const box of site.running.keys()) {
      const own = (await site.stored(grid, box)).filter((id) => /^list($|\/(old|new|r))/.test(id));
      const wanted = box === place ? "list" : `list/r${boxes.indexOf(box) + 1}of3`;
      assertEquals(own, boxes.includes(box) ? [wanted] : []);
    }
    await site.stop();
    await site.start(grid = next, boxes);
    names.push(`after ${index}`);
    assertEquals(await add("list", boxes, `after ${index}`), names);

    await using elsewhere = new Site();
    const places = elsewhere.boxes.slice(0, boxes.length);
    const copy = await elsewhere.grid("copy.json", { list: boxes.length > 1 ? places : places[0] });
    await restoreGrid(copy, backup);
    await elsewhere.start(copy, places);
    assertEquals(await add("list", places, `after ${index}`), names);
  }
  assert(!/keeps the data|dropped|cannot/.test(site.log()), site.log());
});

Deno.test("a box runs the code that it has reported, also if that was mended after a refusal", async () => {
  await using site = new Site();
  await using other = new Site();
  const [a, b] = site.boxes;
  const code = Deno.readTextFileSync(
    new URL("../../../examples/embedded/members.ts", import.meta.url),
  );
  const write = (where: Site, word: string) =>
    Deno.writeTextFileSync(
      join(where.folder, "own.ts"),
      code.replace('type: "members"', 'type: "own"').replace("([])", `(["${word}"])`),
    );
  const one = { type: "members", box: a };
  const agents = { one, here: { type: "./own.ts", box: a }, there: { type: "./own.ts", box: b } };
  const load = (where: Site, name: string, agents: object) =>
    loadGrid(join(where.folder, name), { definitions: [members], content: { agents } });
  await site.start(await load(site, "old.json", { one }), [a]);
  write(site, "stale");
  await site.start(await load(site, "next.json", agents), [b], { join: true });
  write(other, "mended");
  const grids = [await load(other, "old.json", { one }), await load(other, "next.json", agents)];
  await assertRejects(() => applyGrid(...grids), Error, "./own.ts");
  write(site, "mended");
  await applyGrid(...grids);
  assertEquals(await add("here", [a], "x"), ["mended", "x"]);
  assertEquals(await add("there", [b], "x"), ["mended", "x"]);
});

Deno.test("with join: false a box asks no other, and runs its file", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  await site.start(await site.grid("old.json", { one: a }), [a]);
  await site.start(await site.grid("next.json", { one: a, two: b }), [b], { join: false });
  assertEquals(await add("two", [b], "red"), ["red"]);
  assert(!site.log(b).includes("stands by"), site.log(b));
});

Deno.test("of two copies with data from a release, neither gives way", async () => {
  await using site = new Site();
  const [a, b] = site.boxes;
  const start = async (box, isNew = false) => {
    const dataFolder = join(site.folder, box.replace(":", "_"));
    const grid = await site.grid(`${site.boxes.indexOf(box)}.json`, {
      till: box,
      left: a,
      right: b,
    });
    await site.start(grid, [box], { dataFolder, join: false, isNew });
    return dataFolder;
  };
  for (const box of [a, b]) {
    const folder = await start(box, true);
    await add("till", [box], box);
    await site.stop();
    Deno.removeSync(join(folder, "journal", "grid"));
  }
  for (const box of [a, b]) await start(box);
  for (const box of [a, b]) {
    await eventually(`${box} to object`, () => site.status(box).objections?.length === 1);
    assertStringIncludes(site.log(box), "both copies may acknowledge writes");
  }
});

Deno.test("a box that has lost its disk votes on a change only after it has heard from all others", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const old = await site.grid("old.json", { group: [a, b, c], first: c });
  const next = await site.grid("next.json", { group: [a, b, c], first: c, second: c });
  await site.start(old, [a, b, c], { isNew: true, useSecret: true });
  const linked = () => [b, c].every((box) => site.status(box).links.every(({ up }) => up));
  const remembers = () => readGridRecord(site.journal(old, c))?.disks?.[b] !== undefined;
  await eventually("c knows the disk of b", () => linked() && remembers());
  await site.stop([a, b]);
  Deno.removeSync(dataFolder(old.path, b), { recursive: true });
  await site.start(old, [b], { useSecret: true });
  const { message } = await assertRejects(
    () => applyGrid(old, next),
    Error,
    `it needs ${a}, which may know of a vote that ${b} lost with a disk`,
  );
  assertStringIncludes(message, `gone for good, remove ${a} from ${next.path}, and add`);
  await site.start(old, [a], { useSecret: true });
  await eventually(
    "b may vote",
    async () => (await new Proposer(old, next).report(b)).awaited === undefined,
  );
  await site.stop([a]);
  assertEquals((await applyGrid(old, next)).outcome, "applied");
});

Deno.test("a box that is gone for good is replaced, though another has lost its disk, only with `lost`", async () => {
  await using site = new Site();
  const [a, b, c, d] = site.boxes;
  const old = await site.grid("old.json", { first: c, second: b, idle: a });
  const next = await site.grid("next.json", { first: c, second: b, fresh: d });
  const apply = (options) =>
    applyGrid(old, next, { deleteData: true, timeoutMs: 60_000, ...options });
  const refuses = (options, text) => assertRejects(() => apply(options), Error, text);
  await site.start(old, [a, b, c], { isNew: true, useSecret: true });
  await add("first", [c], "red");
  const remembers = () => readGridRecord(site.journal(old, c))?.disks?.[b] !== undefined;
  await eventually("c knows the disk of b", remembers);
  await refuses({ lost: [a] }, `box ${a} is up, but \`lost\` says that it is gone for good`);

  await site.stop([a, b]);
  Deno.removeSync(dataFolder(old.path, b), { recursive: true });
  await site.start(old, [b], { useSecret: true });
  await site.start(next, [d], { join: true, useSecret: true });
  await refuses(
    { lost: [a, c] },
    `Cannot use "${c}" for \`lost\`: the new grid still has that box`,
  );
  await refuses({ lost: ["127.0.0.1:1"] }, `for \`lost\`, expected ${a}`);
  await refuses({ lost: a }, "expected an array of boxes");
  await refuses({ lost: [a], confirm: () => false }, "not confirmed");
  await refuses({}, `If it is gone for good, add \`lost: ${a}\`. Nothing was changed`);

  assertEquals((await apply({ lost: [a] })).outcome, "applied");
  assertEquals(await add("first", [c], "blue"), ["red", "blue"]);
  assertEquals((await applyGrid(next, { lost: [a] })).outcome, "unchanged");
});

Deno.test("a change that needs the data of a group without a majority does not begin", async () => {
  await using site = new Site();
  const [a, b, c, d] = site.boxes;
  const old = await site.grid("old.json", { club: [a, b, c] });
  const next = await site.grid("next.json", { club: [d, b, c] });
  await site.start(old, [a, b, c], { isNew: true, useSecret: true });
  await add("club", [a, b, c], "red");
  await site.stop([a, b]);
  Deno.removeSync(dataFolder(old.path, b), { recursive: true });
  await site.start(old, [b], { useSecret: true });
  await site.start(next, [d], { join: true, useSecret: true });
  await assertRejects(
    () => applyGrid(old, next, { lost: [a], timeoutMs: 60_000 }),
    Error,
    `it needs a majority of club, whose replicas stand by on ${b}. Start ${a}, or see "A lost majority"`,
  );
  await site.start(old, [a], { useSecret: true });
  assertEquals((await applyGrid(old, next)).outcome, "applied");
  assertEquals(await add("club", [b, c, d], "blue"), ["red", "blue"]);
});

Deno.test("a box whose folder was set back abstains too", async () => {
  await using site = new Site();
  const [a, b, c] = site.boxes;
  const grid = await site.grid("grid.json", { group: [a, b, c] });
  const [folder, copy] = [dataFolder(grid.path, b), join(site.folder, "copy")];
  await site.start(grid, [a, b, c], { isNew: true });
  await add("group", [b], "one");
  await site.stop([b]);
  cpSync(folder, copy, { recursive: true });
  const startOf = () => readProgress(site.journal(grid, c))?.peers[b]?.name;
  const first = await eventually("c knows the first start of b", startOf);
  await site.start(grid, [b]);
  await eventually("c knows the second start of b", () => startOf() !== first);
  await add("group", [b], "two");
  await site.stop([a, b]);
  Deno.removeSync(folder, { recursive: true });
  Deno.renameSync(copy, folder);
  await site.start(grid, [b]);
  const awaited = async () => (await new Proposer(grid, grid).report(b))?.awaited?.join();
  await eventually("b waits for a", async () => await awaited() === a);
  await site.start(grid, [a]);
  await eventually("b may vote", async () => await awaited() === undefined);
  assertStringIncludes(site.log(b), "its data folder was set back");
});
