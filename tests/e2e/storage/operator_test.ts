// An operator's mistakes and misfortunes with a counter on several boxes. The boxes run in this process, with real folders.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { Box } from "../../../box/box.ts";
import { openJournal } from "../../../box/journal/journal.ts";
import { beginReplicas, requireBegun } from "../../../admin/start/first_start.ts";
import { command as boxCommand } from "../../../cli/box/box.ts";
import { dataFolder } from "../../../admin/folders.ts";
import { requireGrid } from "../../../cli/grid/file.ts";
import { command as restoreCommand } from "../../../cli/operate/restore.ts";
import { asText } from "../../../cli/operate/status.ts";
import { parseCall, type ParsedArguments } from "../../../cli/shell/command.ts";
import { OvidError } from "../../../core/error.ts";
import { byPresentNames } from "../../../core/grid/grid.ts";
import { agentId, type BoxId } from "../../../core/id.ts";
import { MemoryNetwork } from "../../../transport/memory.ts";
import { eventually } from "../../eventually.ts";
import { ovid, Workspace } from "../shared/support.ts";

const at = (number: number) => `127.0.0.1:${5000 + number}` as BoxId;
const three = [1, 2, 3];
const five = [1, 2, 3, 4, 5];
const noFlags = parseCall(boxCommand, []) as ParsedArguments;

/** Machines that know nothing of each other's folders. */
class Site implements AsyncDisposable {
  readonly #workspace = new Workspace().copy("examples", "survivor");
  readonly #network = new MemoryNetwork();
  readonly #boxes = new Map<number, Box>();
  readonly #consensus: string;
  readonly path = this.#workspace.file("site.json");
  readonly saved = this.#workspace.file("saved");
  #calls = 0;

  constructor(consensus: string) {
    this.#consensus = consensus;
    this.write({ counter: this.on(three) });
  }

  on(numbers: number[], more = {}) {
    return { type: "./counter.ts", boxes: numbers.map(at), consensus: this.#consensus, ...more };
  }

  write(agents: object) {
    Deno.writeTextFileSync(this.path, JSON.stringify(agents));
  }

  folder = (number: number) => dataFolder(this.path, at(number));

  async start(numbers: number[], { isNew = false } = {}) {
    const runnable = await requireGrid(this.path, noFlags);
    const transport = this.#network;
    const witnesses = { transport, addressOf: String, journalOf: () => join(this.saved, "none") };
    for (const number of numbers) {
      const folder = join(this.folder(number), "journal");
      const journal = await openJournal(folder);
      const images = byPresentNames(journal.images, runnable.grid);
      const box = at(number);
      const start = { box, folder, images, isNew, warn() {} };
      const grid = await beginReplicas(runnable, start, witnesses);
      const { definitions, nameOption } = runnable;
      const options = { box, grid, definitions, transport, journal, nameOption };
      this.#boxes.set(number, await Box.start(options));
    }
  }

  async stop(numbers = [...this.#boxes.keys()]) {
    for (const number of numbers) {
      await this.#boxes.get(number)?.settle();
      await this.#boxes.get(number)?.close();
      this.#boxes.delete(number);
    }
  }

  lose(numbers: number[]) {
    for (const number of numbers) Deno.removeSync(this.folder(number), { recursive: true });
  }

  /** Keeps the folders of some boxes for a restore, and loses the others. */
  save(numbers: number[]) {
    Deno.mkdirSync(this.saved);
    for (const number of numbers) {
      Deno.renameSync(this.folder(number), join(this.saved, `${number}`));
    }
    Deno.removeSync(join(this.folder(1), ".."), { recursive: true });
  }

  async restore(...flags: string[]) {
    await restoreCommand.run(
      parseCall(restoreCommand, [this.path, this.saved, ...flags]) as ParsedArguments,
    );
  }

  /** Returns the sum. Only reads are repeated. */
  async add(amount: number, name = "counter"): Promise<unknown> {
    if (amount !== 0) await this.add(0, name);
    const [box] = this.#boxes.values();
    assert(box !== undefined);
    let value: unknown;
    const client = box.addGuest(agentId(`guest${++this.#calls}`), (_, message) => {
      value = Object(message).value;
    });
    let askAt = 0;
    await eventually(`an answer of ${name}`, () => {
      if (performance.now() >= askAt) client.send(agentId(name), { type: "add", amount } as never);
      if (performance.now() >= askAt) askAt = amount === 0 ? performance.now() + 100 : Infinity;
      return value !== undefined;
    });
    client.leave();
    return value;
  }

  status = () =>
    asText({
      answers: Array.from(this.#boxes, ([n, box]) => ({ box: at(n), status: box.status() })),
      grid: { agents: new Map() },
      remarks: [],
    }, (name, ...operands) => `ovid ${name} GRID ${operands.join(" ")}`);

  says = (words: string) => eventually(words, () => this.status().includes(words));

  /** Waits until nothing is wrong, and no replica is behind or waits to be taken in. */
  whole = () => eventually("a whole grid", () => !/!|behind|not member/.test(this.status()));

  async [Symbol.asyncDispose]() {
    await this.stop();
    this.#workspace[Symbol.dispose]();
  }
}

async function withFive(consensus: string): Promise<Site> {
  const site = new Site(consensus);
  await site.start(three, { isNew: true });
  assertEquals(await site.add(5), 5);
  await site.whole();
  await site.stop();
  return site;
}

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`a survivor keeps its data from a group that is founded again, and the grid goes on from it: ${consensus}`, async () => {
    await using site = await withFive(consensus);
    site.lose([1, 3]);
    await site.start([1, 3], { isNew: true });
    for (const sum of [1, 2, 3]) assertEquals(await site.add(1), sum);
    await site.start([2], { isNew: true });
    for (const [box, peer] of [[1, 2], [2, 1], [2, 3], [3, 2]] as const) {
      await site.says(`! ${at(box)} ignores all mail from ${at(peer)}`);
    }
    assertStringIncludes(site.status(), `${at(2)} has the data from before that, and ${at(3)}`);
    assertEquals(await site.add(1), 4);
    await site.stop();
    site.save([2]);
    await assertRejects(() => site.restore(), OvidError, "--from-survivor goes on without them");
    await site.restore("--from-survivor");
    await site.start(three);
    assertEquals(await site.add(1), 6);
    await site.whole();
    await site.stop([2]);
    assertEquals(await site.add(1), 7);
  });

  Deno.test(`a majority goes on beside a replica that is founded again, and takes it in later: ${consensus}`, async () => {
    await using site = await withFive(consensus);
    site.lose([1]);
    await site.start([1], { isNew: true });
    await site.start([2, 3]);
    await site.says("was started with --new a second time");
    await site.stop([1]);
    assertEquals(await site.add(1), 6);
    site.lose([1]);
    await site.start([1]);
    await site.whole();
  });

  Deno.test(`--new founds an agent that was started without it, and leaves the others: ${consensus}`, async () => {
    await using site = await withFive(consensus);
    site.write({ counter: site.on(three), young: site.on(three) });
    await site.start(three);
    await site.says("! no replica of young belongs to its group");
    await site.stop();
    await site.start(three, { isNew: true });
    assertEquals([await site.add(1), await site.add(1, "young")], [6, 1]);
    await site.whole();
  });

  Deno.test(`status fails for a group with more members than the grid has, until a restore: ${consensus}`, async () => {
    await using site = await withFive(consensus);
    site.write({ counter: site.on(five, { founders: 3 }) });
    await site.start(five);
    await site.whole();
    assertEquals(await site.add(1), 6);
    await site.whole();
    await site.stop();
    site.write({ counter: site.on(three) });
    await site.start(three);
    await site.says("still counts as members");
    await site.stop();
    site.save(three);
    await site.restore();
    await site.start(three);
    await site.whole();
    await site.stop([1]);
    assertEquals(await site.add(1), 7);
  });
}

Deno.test("data without marks of founders are kept from a group that is founded later", async () => {
  await using site = await withFive("vr");
  for (const number of three) Deno.removeSync(join(site.folder(number), "journal", "founders"));
  await site.start(three);
  await site.whole();
  await site.stop();
  site.lose([2, 3]);
  await site.start([2, 3], { isNew: true });
  await site.start([1]);
  await site.says(`${at(1)} has the data from before that`);
});

for (const isNew of [false, true]) {
  Deno.test(`a founder that is killed before its first record joins, ${isNew ? "with" : "without"} --new`, async () => {
    await using site = new Site("vr");
    await site.start([3], { isNew: true });
    await site.stop();
    Deno.removeSync(join(site.folder(3), "journal", "journal-1"));
    await site.start([1, 2], { isNew: true });
    assertEquals(await site.add(5), 5);
    await site.start([3], { isNew });
    await site.whole();
    await site.stop([1]);
    assertEquals(await site.add(1), 6);
  });
}

Deno.test("an agent that moves to three boxes needs --new, also after a start without it or a restore", async () => {
  await using site = new Site("vr");
  site.write({ counter: { type: "./counter.ts", box: at(1) } });
  await site.start([1]);
  assertEquals(await site.add(5), 5);
  await site.stop();
  site.save([1]);
  site.write({ counter: site.on(three, { box: at(1) }) });
  const { stdout } = await ovid(["restore", site.path, site.saved]);
  assertStringIncludes(stdout, 'start all boxes with --new, this once: the replicas of "counter"');
  const check = async () => requireBegun(await requireGrid(site.path, noFlags));
  await assertRejects(check, OvidError, '"counter" has not moved to its "boxes" yet');
  await site.start([2, 3]);
  await site.stop();
  await assertRejects(check, OvidError, '"counter" has not moved to its "boxes" yet');
  await site.start(three, { isNew: true });
  assertEquals(await site.add(1), 6);
  await site.stop();
  await check();
});

Deno.test("status fails for a Gobby that was founded on five boxes, and now has three", async () => {
  await using site = new Site("paxos");
  site.write({ locks: { type: "gobby", boxes: five.map(at) } });
  await site.start(five, { isNew: true });
  await site.whole();
  await site.stop();
  site.write({ locks: { type: "gobby", boxes: three.map(at) } });
  await site.start(three);
  await site.says("has a grid file without locks/r");
});
