// Changes of code that the stored data fit, and that may still be wrong, are refused or give a warning.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { gridFolder } from "../../../admin/folders.ts";
import { ifThere } from "../../../box/if_there.ts";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const walletOf = (options: string, rich = 100): string => `
  import { defineAgent } from "ovid";
  import { z } from "zod";
  const isRich = (sum) => sum >= ${rich};
  export default defineAgent({
    type: "wallet", ${options}
    protocol: { add: z.object({ id: z.string(), owner: z.string() }), ok: z.object({}) },
    requests: { add: "ok" },
    durable: z.object({ sum: z.int().default(0) }),
    on: {
      add({ durable }, _, ctx) {
        ctx.update({ sum: durable.sum + 5 });
        ctx.answer({ type: "ok" });
      },
    },
  });`;

type Place = (box: string) => object;

const places: Record<string, Place> = {
  "one box": (box) => ({ box }),
  "a group": (box) => ({ boxes: [box] }),
  "shards": (box) => ({ boxes: [box], shard: { by: "id", into: 2 } }),
};

class Wallets extends RealBoxes {
  constructor(place: Place) {
    super({ boxes: 1 });
    this.writeFile("grid.json", { wallets: { type: "./wallet.ts", ...place(this.addresses[0]) } });
  }

  get log(): string {
    return this.logOf(this.addresses[0]);
  }

  /** Starts the box with this code, and adds to a wallet. */
  async deploy(code: string, ...flags: string[]): Promise<void> {
    this.writeFile("wallet.ts", code);
    this.startBoxes(...flags);
    await this.whole();
    await this.add("a");
  }

  async add(id: string): Promise<void> {
    await this.fine(
      "send",
      this.grid,
      "wallets",
      JSON.stringify({ type: "add", id, owner: "ann" }),
    );
  }

  /** The output and the warnings of a command that succeeds with this code. */
  async saidWith(code: string, ...args: string[]): Promise<string> {
    this.writeFile("wallet.ts", code);
    const running = this.run(...args);
    assertEquals((await running.end()).code, 0, running.stdout + running.stderr);
    return running.stdout + running.stderr;
  }

  check(code: string, folder = gridFolder(this.grid)): Promise<string> {
    return this.saidWith(code, "check", this.grid, "--data", folder, "--run-plugins");
  }

  restore(code: string, backup: string, ...flags: string[]): Promise<string> {
    ifThere(() => Deno.removeSync(gridFolder(this.grid), { recursive: true }));
    return this.saidWith(code, "restore", this.grid, backup, ...flags);
  }

  /** The output of a command that fails with this code. */
  async refusalOf(code: string, ...args: string[]): Promise<string> {
    this.writeFile("wallet.ts", code);
    const running = this.run(...args);
    assert((await running.end()).code !== 0, running.stdout + running.stderr);
    return running.stdout + running.stderr;
  }

  refusedRestore(code: string, backup: string): Promise<string> {
    Deno.removeSync(gridFolder(this.grid), { recursive: true });
    return this.refusalOf(code, "restore", this.grid, backup);
  }

  /** Makes a backup, and kills the box. */
  async backUp(name: string): Promise<string> {
    const backup = this.workspace.file(name);
    await this.fine("backup", this.grid, backup);
    await this.stopAll("SIGKILL");
    return backup;
  }
}

const times = (text: string, part: string): number => text.split(part).length - 1;

const [byId, byOwner] = [walletOf('keyedBy: "id",'), walletOf('keyedBy: "owner",')];
const rekeyed = 'its keyedBy has changed from "id" to "owner"';

for (const where of ["one box", "a group"]) {
  Deno.test(`a check, a start and a restore refuse another keyedBy: ${where}`, async () => {
    await using boxes = new Wallets(places[where]);
    await boxes.deploy(byId, "--new");
    const backup = await boxes.backUp("backup");
    const check = ["check", boxes.grid, "--data", backup];
    assertEquals(times(await boxes.refusalOf(byOwner, ...check), rekeyed), 1);
    const start = ["box", boxes.grid, boxes.addresses[0]];
    assertStringIncludes(await boxes.refusalOf(byOwner, ...start), rekeyed);
    assertEquals(times(await boxes.refusedRestore(byOwner, backup), rekeyed), 1);
    await boxes.restore(byId, backup);
    assertStringIncludes(await boxes.refusalOf(byOwner, ...start), rekeyed);
    await boxes.deploy(walletOf('keyedBy: "owner", version: 2, upgrade: (old) => old,'));
  });
}

Deno.test("ovid box --watch refuses another keyedBy", async () => {
  await using boxes = new Wallets(places["one box"]);
  await boxes.deploy(byId, "--watch");
  boxes.writeFile("wallet.ts", byOwner);
  await eventually("the box refuses", () => boxes.log.includes(rekeyed));
  await boxes.add("a");
});

for (const [where, place] of Object.entries(places)) {
  for (const kind of where === "shards" ? ['keyedBy: "id",'] : ['keyedBy: "id",', ""]) {
    const name = `${where}, ${kind === "" ? "without" : "with"} keyedBy`;

    Deno.test(`a restore refuses a backup from before a removed upgrade(): ${name}`, async () => {
      await using boxes = new Wallets(place);
      const upgrading = walletOf(
        `${kind} version: 3, upgrade: { 3: ({ sum }) => ({ sum: 100 * sum }) },`,
      );
      const upgraded = walletOf(`${kind} version: 3,`);
      await boxes.deploy(walletOf(`${kind} version: 2,`), "--new");
      const before = await boxes.backUp("before");
      const refusal =
        'data of "wallets" have version 2, and its code has version 3 and no step to version 3';
      assertEquals(times(await boxes.refusedRestore(upgraded, before), refusal), 1);
      await boxes.restore(upgraded, before, "--accept-version", "wallets:2");
      assert(!(await boxes.restore(upgrading, before)).includes("no step"));
      await boxes.deploy(upgrading);
      const ends = () => times(boxes.log, "has upgraded all");
      await eventually("the upgrade ends", () => ends() >= (where === "shards" ? 2 : 1));
      const after = await boxes.backUp("after");
      assert(!(await boxes.restore(upgraded, after)).includes("no step"));
    });
  }
}

Deno.test("a restore takes a backup from before a version that has a step only for rows", async () => {
  await using boxes = new Wallets(places["one box"]);
  const withRows = (version, upgrade) =>
    walletOf(
      `keyedBy: "id", version: ${version}, rows: { notes: { schema: z.object({}), upgrade: ${upgrade} } },`,
    );
  await boxes.deploy(withRows(1, "{}"), "--new");
  const before = await boxes.backUp("before");
  assert(!(await boxes.restore(withRows(2, "{ 2: (old) => old }"), before)).includes("no step"));
  assertEquals(
    times(await boxes.refusedRestore(withRows(2, "{}"), before), "no step to version 2"),
    1,
  );
});

for (const where of ["one box", "a group"]) {
  Deno.test(`a start expects the change of a function that index calls: ${where}`, async () => {
    await using boxes = new Wallets(places[where]);
    const indexed = 'keyedBy: "id", index: ({ sum }) => ({ sum, rich: isRich(sum) }),';
    await boxes.deploy(walletOf(indexed), "--new");
    await boxes.add("b");
    await boxes.stopAll("SIGTERM");
    assert(!(await boxes.check(walletOf(indexed))).includes("warning"));
    assert(!(await boxes.check(walletOf(`${indexed} version: 2,`, 5))).includes("warning"));
    assert(!(await boxes.check(walletOf(indexed, 5))).includes("warning"));
    await boxes.deploy(walletOf(indexed, 5));
    await boxes.add("c");
    assert(!boxes.log.includes("index.stale"), boxes.log);
  });
}
