// Money moves under `ovid backup --every`, while boxes and the backup are killed, a disk is lost, the shards change and
// the agent is upgraded. Then points from all over the run are restored and audited. For another seed, or more points:
//
//   deno test -A --no-check tests/nightly/backup_soak_test.ts -- SEED POINTS

import { assert, assertEquals } from "@std/assert";
import { loadGrid, restoreGrid, startBox } from "ovid/grid";
import { chainsIn, readPiece } from "../../box/admin/backup/pieces.ts";
import { isContinuous, pointsOf } from "../../box/admin/backup/points.ts";
import type { Point } from "../../box/admin/backup/target.ts";
import { dataFolder } from "../../box/admin/folders.ts";
import { exists } from "../../box/if_there.ts";
import { seededRandom } from "../../core/random.ts";
import { pause } from "../../transport/pause.ts";
import { eventually } from "../eventually.ts";
import { auditBooks, type Books, readBooks } from "../soak/backup/books.ts";
import { Customers } from "../soak/backup/customers.ts";
import { assertOutcome, Site } from "../e2e/apply_support.ts";
import { onFreePorts, ovid, projectPath, Running, Workspace } from "../e2e/support.ts";

const [seed = 1, pointCount = 20] = Deno.args.map(Number);
const everyMs = 300;
const rclone = "/usr/bin/rclone";

function installCode(workspace: Workspace, version: number): void {
  Deno.copyFileSync(projectPath("tests/soak/backup/agents.ts"), workspace.file("agents.ts"));
  Deno.writeTextFileSync(
    workspace.file("account.ts"),
    `import { accountAgent } from "./agents.ts";\nexport default accountAgent(${version});\n`,
  );
}

function writeGrid(site: Site, name: string, shards: number): string {
  const { boxes } = site;
  const [first, second] = seed % 2 === 1 ? ["vr", "paxos"] : ["paxos", "vr"];
  return site.write(name, {
    accounts: {
      type: "./account.ts",
      boxes,
      consensus: first,
      shard: { by: "account", into: shards },
      routes: { clearing: ["clearing"] },
    },
    clearing: { type: "./agents.ts", boxes, consensus: second, routes: { accounts: ["accounts"] } },
  });
}

const pointsIn = (folder: string) => isContinuous(folder) ? pointsOf(chainsIn(folder)) : [];

async function ship(folder: string, copy: string): Promise<void> {
  const line = ["copy", "--config", "", "--exclude", "*.tmp", folder, copy];
  await using running = new Running([], { command: rclone, line });
  assertEquals((await running.end()).code, 0, running.stderr);
}

/** Runs the bank through its troubles. `landmarks` has the first point after each of them, by its time. */
async function runBank(site: Site, folder: string, copy: string) {
  const random = seededRandom(BigInt(seed));
  const turn = Math.floor(3 * random());
  const boxes = [...site.boxes.slice(turn), ...site.boxes.slice(0, turn)];
  const grid = writeGrid(site, "grid", 2);
  installCode(site.workspace, 1);
  await site.start(grid, boxes, "--new");
  await using customers = new Customers(boxes, seededRandom(BigInt(seed + 1)));
  const run = async (...args: string[]) => assertOutcome(await site.ovid(...args), 0);
  const whole = () => run("status", grid, "--wait", "120000");
  async function takeSnapshots() {
    await whole();
    await run("compact", grid);
  }
  const startBackup = () => site.run("backup", grid, folder, "--every", `${everyMs}`);
  const landmarks = new Map<number, string>();
  async function mark(when: string) {
    const now = Date.now();
    const find = () => pointsIn(folder).find(({ time }) => time > now);
    landmarks.set((await eventually(`a point ${when}`, find, 120_000)).time, when);
    await customers.goOn();
    // The next trouble may meet any step of a point.
    await pause(everyMs * random());
  }

  await customers.goOn();
  await takeSnapshots();
  let backup = startBackup();
  await mark("after the first scan");
  await takeSnapshots();
  await mark("after new snapshots");
  await site.kill(boxes[0]);
  await mark("with a box down");
  await site.start(grid, [boxes[0]]);
  await mark("while that box catches up");

  await backup[Symbol.asyncDispose]();
  await takeSnapshots();
  backup = startBackup();
  await mark("after a kill of the backup");
  await site.kill(boxes[1]);
  Deno.removeSync(dataFolder(grid, boxes[1]), { recursive: true });
  await mark("with a lost disk");
  await site.start(grid, [boxes[1]]);
  await mark("while that disk is refilled");

  await whole();
  await run("apply", grid, writeGrid(site, "next", 3), "--yes");
  writeGrid(site, "grid", 3);
  await mark("after a change of shards");
  await Promise.all([takeSnapshots(), exists(rclone) && ship(folder, copy)]);

  const upgradeAt = Date.now();
  installCode(site.workspace, 2);
  for (const [index, box] of boxes.entries()) {
    await site.kill(box);
    if (index === 2) await mark("with the last old box down");
    await site.start(grid, [box]);
    await mark(`with ${index + 1} of 3 boxes upgraded`);
    await whole();
  }
  await eventually(
    "the upgrade ends",
    () => site.logs.includes("has upgraded all of its entities"),
  );

  await Promise.all([backup[Symbol.asyncDispose](), ...boxes.map((box) => site.kill(box))]);
  backup = startBackup();
  await site.start(grid, boxes);
  await mark("after a kill of all processes");
  backup.kill("SIGTERM");
  assertEquals((await backup.end()).code, 0);
  await Promise.all(boxes.map((box) => site.kill(box)));
  return { history: customers.history, landmarks, upgradeAt };
}

/** Restores a point to other addresses, and runs its boxes in this process. */
async function booksAt(folder: string, time: number, version: number): Promise<Books> {
  using workspace = new Workspace();
  const until = new Date(time);
  const printed = await ovid(["grid", folder, "--until", until.toISOString()]);
  assertOutcome(printed, 0);
  Deno.writeTextFileSync(workspace.file("grid.json"), onFreePorts(printed.stdout));
  installCode(workspace, version);
  const loaded = await loadGrid(workspace.file("grid.json"));
  const restored = await restoreGrid(loaded, folder, { until });
  assertEquals([restored.time, restored.warnings, restored.newGroups], [until, [], []]);
  const lines: string[] = [];
  const say = (text: string) => void lines.push(text);
  const log = { debug() {}, info: say, warn: say, error: say };
  const running = await Promise.all(loaded.grid.boxes.map((box) => startBox(loaded, box, { log })));
  try {
    return await readBooks(loaded.grid.boxes);
  } catch (cause) {
    throw new Error(lines.join("\n"), { cause });
  } finally {
    await Promise.all(running.map((box) => box.stop()));
  }
}

/** Points that had all data in their journals would test neither the scan nor the change log. */
function assertCoverage(points: readonly Point[]): void {
  const stores = points.flatMap(({ stores }) => stores);
  const files = points.flatMap(({ files }) => files);
  const varies = <T>(all: T[], group: (each: T) => unknown, value: (each: T) => unknown) =>
    Map.groupBy(all, group).values().some((same) => new Set(same.map(value)).size > 1);
  assertEquals(points[0].stores.length, 3, "the first point has one store of each group");
  const lastOwners = new Set(points.at(-1).stores.map(({ owner }) => owner));
  assertEquals(lastOwners.size, 4, "the last point has stores of all groups");
  const snapshots = files.filter(({ name }) => name.startsWith("snapshot-"));
  assert(varies(snapshots, ({ box }) => box, ({ name }) => name), "a snapshot is replaced");
  const positions = stores.map(({ position }) => position);
  assert(varies(positions, ({ log }) => log, ({ at }) => at), "a store follows its change log");
  assert(varies(stores, ({ id }) => id, ({ box }) => box), "a store comes from another donor");
  const lacksBox = ({ files }: Point) => new Set(files.map(({ box }) => box)).size < 3;
  assert(points.some(lacksBox), "a point lacks a box");
}

Deno.test(`each point of a continuous backup has the books of its time (seed ${seed})`, async (t) => {
  await using site = new Site(3);
  const [folder, copy] = ["backup", "copy"].map((name) => site.workspace.file(name));
  const { history, landmarks, upgradeAt } = await runBank(site, folder, copy).catch((cause) => {
    throw new Error(site.logs, { cause });
  });
  const all = pointsIn(folder);
  const others = all.filter(({ time }) => !landmarks.has(time));
  const count = pointCount - landmarks.size;
  const spread = Array.from(
    { length: count },
    (_, index) => others[Math.floor((index + 0.5) * others.length / count)],
  );
  const chosen = all.filter((point) => landmarks.has(point.time) || spread.includes(point));
  assertEquals(chosen.length, pointCount);
  const restore = (from: string, time: number) => booksAt(from, time, time < upgradeAt ? 1 : 2);

  await t.step("the points depend on scans and on change logs", async () => {
    const pieces = await Promise.all(chosen.map(({ chain, number }) => readPiece(chain, number)));
    assertCoverage(pieces.map(({ point }) => point));
  });
  for (const point of chosen) {
    const { time } = point;
    const name = `point ${all.indexOf(point) + 1} of ${all.length} ${landmarks.get(time) ?? ""}`;
    await t.step(name.trim(), async () => {
      assertEquals(auditBooks(await restore(folder, time), history, time), []);
    });
  }
  await t.step({
    name: `the last point of a copy that ${rclone} made while the backup ran`,
    ignore: !exists(rclone),
    async fn() {
      const { time } = pointsIn(copy).at(-1);
      assertEquals(auditBooks(await restore(copy, time), history, time), []);
    },
  });
});

Deno.test("auditBooks() catches lost, premature, repeated and half transfers", () => {
  const history = [{ account: "ann", to: "bob", euros: 5, beganAt: 10, acknowledgedAt: 20 }];
  const audit = (time: number, sent: number[], [ann, bob, fees]: number[]) =>
    auditBooks({ balances: new Map([["ann", ann], ["bob", bob]]), sent, fees }, history, time);
  assertEquals(audit(20, [], [0, 0, 0]), []);
  assertEquals(audit(10, [0], [-5, 4, 1]), []);
  assertEquals(audit(21, [], [0, 0, 0]), ["acknowledged transfer 0 is missing"]);
  assertEquals(audit(9, [0], [-5, 4, 1]), ["transfer 0 began after the point"]);
  assertEquals(audit(15, [0, 0], [-5, 4, 1]), ["a transfer was sent twice"]);
  assertEquals(audit(15, [0], [-5, 0, 1]), ["bob has 0, expected 4"]);
  assertEquals(audit(15, [], [0, 0, 1]), ["the fees are 1, expected 0"]);
});
