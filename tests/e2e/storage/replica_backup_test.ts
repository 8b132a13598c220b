// Backup, check and restore of replicas that have more entities than fit in memory.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { gridFolder } from "../../../admin/folders.ts";
import { eventually } from "../../eventually.ts";
import { Tabs } from "./tabs.ts";
import { freeBoxes } from "../shared/real_boxes.ts";

class ReplicatedTabs {
  #copies = 0;

  constructor(readonly tabs: Tabs) {
    this.place(3);
  }

  /** Gives the agent so many boxes, with new addresses. */
  place(count: number, consensus = "vr"): void {
    const { tabs, tabs: { boxes } } = this;
    boxes.splice(0, Infinity, ...freeBoxes(count));
    tabs.writeGrid({ box: undefined, boxes, consensus, cacheMb: 4 });
  }

  async start(...flags: string[]): Promise<void> {
    const { tabs } = this;
    // Only the commands have a small heap.
    const { env } = tabs;
    tabs.env = {};
    tabs.startBoxes(...flags);
    tabs.env = env;
    await tabs.up();
  }

  async kill(): Promise<void> {
    await this.tabs.disconnect();
    await this.tabs.stopAll("SIGKILL");
  }

  moveDataAway(): string {
    const folder = this.tabs.workspace.file(`before${++this.#copies}`);
    Deno.renameSync(gridFolder(this.tabs.grid), folder);
    return folder;
  }

  check(code: number, folder = gridFolder(this.tabs.grid)): Promise<string> {
    return this.tabs.ovid(code, "check", this.tabs.grid, "--data", folder, "--run-plugins");
  }

  /** The restored grid must have all entities and idempotency keys, and take changes. Returns what the command said. */
  async restore(...args: string[]): Promise<string> {
    const { tabs } = this;
    const said = await tabs.ovid(0, "restore", tabs.grid, ...args);
    await this.start();
    await tabs.add("k7");
    const first = { type: "add", key: "k7", text: "k7".padEnd(tabs.textLength, "x") };
    assertEquals((await tabs.client.ask(first, { idempotencyKey: "first" })).count, 1);
    await tabs.verify();
    await this.kill();
    return said;
  }
}

Deno.test("the entities of replicas are backed up, checked, and restored to other boxes and from one survivor", async () => {
  await using tabs = new Tabs(20_000, 100);
  const grid = new ReplicatedTabs(tabs);
  await grid.start("--new");
  await tabs.fill(6000);
  const backup = tabs.workspace.file("backup");
  await tabs.ovid(0, "backup", tabs.grid, backup);
  let isBusy = true;
  const adding = async () => {
    while (isBusy) await tabs.client.ask({ type: "add", key: "other" });
  };
  await Promise.all([adding(), grid.check(0).finally(() => isBusy = false)]);
  await grid.kill();

  tabs.writeAgent(
    `version: 2, upgrade(old) { if (old.text.startsWith("k777x")) throw new Error("a bug"); return old; },`,
  );
  assertStringIncludes(
    await grid.check(3, backup),
    "Cannot read 1 of 6000 entities of agent tabs. The first: ",
  );
  tabs.writeAgent("version: 2, upgrade: (old) => ({ ...old, id: Math.random() }),");
  assertStringIncludes(await grid.check(3, backup), "upgrade() must not call Math.random()");
  tabs.writeAgent();
  grid.moveDataAway();
  grid.place(3);
  await grid.restore(backup);

  tabs.writeAgent("version: 2, upgrade: (old) => old,");
  grid.place(3, "paxos");
  await grid.restore(grid.moveDataAway());

  for (const box of tabs.boxes.slice(1)) await tabs.loseDisk(box);
  assertStringIncludes(await grid.restore(grid.moveDataAway(), "--from-survivor"), "goes on from");
  await grid.check(0);
});

Deno.test("the damaged store of a replica is named, and replaced by a restore or by the other replicas", async () => {
  await using tabs = new Tabs(20_000);
  const grid = new ReplicatedTabs(tabs);
  await grid.start("--new");
  await tabs.fill(2000);
  await eventually(
    "a snapshot names the store",
    () => Deno.readDirSync(tabs.journal()).some(({ name }) => /^snapshot-\d+$/.test(name)),
  );
  await grid.kill();
  function damage(): void {
    const [path] = tabs.stores();
    const bytes = Deno.readFileSync(path);
    const places = [...new TextDecoder("latin1").decode(bytes).matchAll(/"text":"k77x/g)];
    assert(places.length > 0);
    for (const { index } of places) bytes[index + 11] ^= 1;
    Deno.writeFileSync(path, bytes);
  }
  const named = "the store of replica tabs/r1of3 is damaged";
  damage();
  assertStringIncludes(await grid.check(3), 'the row "k77" of table entity has a wrong checksum');
  assertStringIncludes(await grid.restore(grid.moveDataAway()), named);
  await grid.check(0);

  damage();
  await grid.start();
  async function backUp(name: string): Promise<void> {
    await tabs.ovid(0, "backup", tabs.grid, tabs.workspace.file(name));
    await grid.check(0, tabs.workspace.file(name));
  }
  await backUp("damaged");
  await grid.kill();
  for (const path of tabs.stores()) Deno.removeSync(path);
  assertStringIncludes(await grid.check(3), "it is missing");
  await grid.start();
  await backUp("missing");
  await eventually(
    "the store is repaired",
    async () => (await tabs.run("status", tabs.grid).end()).code === 0,
    60_000,
  );
});

Deno.test("the entities of one box are restored to three boxes, and then to five", async () => {
  await using tabs = new Tabs(20_000);
  const grid = new ReplicatedTabs(tabs);
  tabs.writeGrid();
  const single = await tabs.start();
  await tabs.fill(2000);
  single.kill("SIGKILL");
  await single.end();
  tabs.writeGrid({ boxes: tabs.boxes });
  await tabs.ovid(0, "restore", tabs.grid, grid.moveDataAway());
  await grid.start();
  await tabs.verify();
  await grid.kill();
  grid.place(5);
  tabs.writeGrid({ boxes: tabs.boxes });
  await grid.restore(grid.moveDataAway());
});
