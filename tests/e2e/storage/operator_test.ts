// An operator's mistakes and misfortunes with a counter on several boxes. The boxes run in this process, with real folders.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { Box } from "../../../box/box.ts";
import { openJournal } from "../../../box/journal/journal.ts";
import { allowToBegin, beginReplicas } from "../../../admin/start/new_groups.ts";
import { replicasIn } from "../../../agents/new_group.ts";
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
    for (const number of numbers) {
      const folder = join(this.folder(number), "journal");
      const journal = await openJournal(folder);
      const images = byPresentNames(journal.images, runnable.grid);
      const box = at(number);
      if (isNew) allowToBegin(folder, replicasIn(runnable.grid, runnable.definitions));
      const start = { box, folder, images, number: 0, isReplacement: false, remembered: [] };
      const grid = await beginReplicas(runnable, start);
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
  Deno.test(`two lost disks of three wait, and the grid goes on from the survivor: ${consensus}`, async () => {
    await using site = await withFive(consensus);
    site.lose([1, 3]);
    await site.start(three);
    await site.says("not member");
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

Deno.test("a founder that is killed before its first record joins", async () => {
  await using site = new Site("vr");
  await site.start([3], { isNew: true });
  await site.stop();
  Deno.removeSync(join(site.folder(3), "journal", "journal-1"));
  await site.start([1, 2], { isNew: true });
  assertEquals(await site.add(5), 5);
  await site.start([3]);
  await site.whole();
  await site.stop([1]);
  assertEquals(await site.add(1), 6);
});

Deno.test("a restore lets the group begin that an agent is to move to", async () => {
  await using site = new Site("vr");
  site.write({ counter: { type: "./counter.ts", box: at(1) } });
  await site.start([1]);
  assertEquals(await site.add(5), 5);
  await site.stop();
  site.save([1]);
  site.write({ counter: site.on(three, { box: at(1) }) });
  const { stdout } = await ovid(["restore", site.path, site.saved]);
  assertStringIncludes(stdout, 'start all boxes; the replicas of "counter"');
  await site.start([2, 3]);
  await site.stop();
  await site.start(three);
  assertEquals(await site.add(1), 6);
});
