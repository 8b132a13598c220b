import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { seededRandom } from "../../core/random.ts";
import { rowsIn } from "../../core/store.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { viewStore } from "../../box/store/folder.ts";
import { lineOf } from "../../box/store/row_lines.ts";
import { claimFolder, recoverChains, requireClaimed } from "./chain_folder.ts";
import { ChainTarget } from "./chain_target.ts";
import { listPoints } from "./list.ts";
import { openBackup } from "./open.ts";
import { chainsIn, newChain, pathOf, readPiece } from "./pieces.ts";
import { findPoint, readLastPoint } from "./points.ts";
import { Retention } from "./retention.ts";
import { tmpdir } from "node:os";

const store = {
  id: 1,
  box: "a:1",
  name: "store-a.sqlite",
  owner: "a",
  position: { log: "", at: 0 },
};
const pointAt = (time: number) => ({ time, files: [], stores: [store], nextId: 2 });

function write(target: ChainTarget, rows: Iterable<readonly [string, string | null]>) {
  const lines = Array.from(rows, ([key, value]) => lineOf(["entity", key, value]));
  return target.writeRows(store, new TextEncoder().encode(lines.join("")));
}

function rowsAt(folder: string, time: number) {
  return openBackup(folder, { until: new Date(time), dir: tmpdir() }, (opened) => {
    using open = new DisposableStack();
    const view = open.adopt(
      viewStore(join(opened, "a_1", "journal"), store.name),
      (view) => view.close(),
    );
    return new Map(rowsIn(view).map(([, key, value]) => [key, value]));
  });
}

/** A chain in which the row `k` has the time of each point. */
async function chainOf(folder: string, times: number[], start = times[0]) {
  using target = new ChainTarget(newChain(folder, start), () => {});
  for (const time of times) {
    await write(target, [["k", `${time}`]]);
    await target.commit(pointAt(time));
  }
  return target.chain;
}

Deno.test("each point of a chain has its rows, among scans, missed changes and interruptions", async () => {
  using workspace = new Workspace();
  const random = seededRandom(1n);
  const below = (count: number) => Math.floor(random() * count);
  const rows = new Map<string, string>();
  const change = () => {
    const [key, value] = [`k${below(12)}`, [null, "", "ä", "x".repeat(99) + below(2)][below(4)]];
    if (value === null) rows.delete(key);
    else rows.set(key, value);
    return [key, value] as const;
  };
  let target = new ChainTarget(newChain(workspace.path, 0), () => {});
  const expected = [];
  for (let time = 0; time < 8; time++) {
    if (time === 3) {
      // So long that it reaches the disk, though no point follows.
      await write(target, [["orphan", "x".repeat(5 << 20)]]);
      target = await ChainTarget.resume((await recoverChains(workspace.path))[0], () => {});
    }
    // The first scan is given up.
    for (const count of time % 2 === 0 ? [below(12), 12] : []) {
      Array.from({ length: 6 }, change);
      await target.beginScan(store);
      for (let index = 0; index < count; index++) {
        await write(target, [...rows].filter(([key]) => key === `k${index}`));
        if (below(3) === 0) await write(target, [change()]);
      }
      if (count === 12) await target.endScan(store);
    }
    await write(target, [change(), change()]);
    await target.commit(pointAt(time));
    expected.push(new Map(rows));
  }
  for (const [time, then] of expected.entries()) {
    assertEquals(await rowsAt(workspace.path, time), then);
  }

  await target.beginScan(store);
  await write(target, rows);
  await target.endScan(store);
  await target.commit(pointAt(8));
  assert(rows.size > 0);
  assertEquals((await readPiece(target.chain, target.chain.pieces.size)).parts, []);
});

const harms = {
  missing: (path: string) => Deno.removeSync(path),
  empty: (path: string) => Deno.truncateSync(path),
  "without its last byte": (path: string) => Deno.truncateSync(path, Deno.statSync(path).size - 1),
  "wrong in a bit": (path: string) =>
    Deno.writeFileSync(
      path,
      Deno.readFileSync(path).map((byte, at, all) => at === all.length - 12 ? byte ^ 1 : byte),
    ),
  "a copy of another": (path: string, other: string) => Deno.copyFileSync(other, path),
};

for (const [what, harm] of Object.entries(harms)) {
  Deno.test(`a piece that is ${what} is named, and the points without it restore`, async () => {
    using workspace = new Workspace();
    const { path } = workspace;
    const chain = await chainOf(path, [10, 20, 30]);
    await chainOf(path, [40]);
    harm(pathOf(chain, chain.pieces.get(2)), pathOf(chain, chain.pieces.get(1)));
    for (const time of [25, 30]) {
      await assertRejects(() => rowsAt(path, time), OvidError, "00000002");
    }
    for (const time of [10, 40]) assertEquals((await rowsAt(path, time)).get("k"), `${time}`);
    await assertRejects(
      () => ChainTarget.resume(chainsIn(path)[0], () => {}),
      OvidError,
      "00000002",
    );
    const { points, faults } = await listPoints(path, { verifies: true });
    const restorable = points.filter((each) => each.isRestorable).map(({ time }) => time.getTime());
    assertEquals([restorable, faults.length], [[10, 40], 1]);
  });
}

const dropChains = (chains, oldest: number) =>
  new Retention({ keepMs: 0 }, { now: () => 0, wallNow: () => oldest }).drop(chains);

Deno.test("retention.drop() keeps the point that a restore to the oldest time needs, and the last chain", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const chains = [await chainOf(path, [10, 20]), await chainOf(path, [30])];
  await dropChains(chains, 29);
  assertEquals((await rowsAt(path, 29)).get("k"), "20");
  await dropChains(chains, 1000);
  await assertRejects(() => rowsAt(path, 29), OvidError, "is before its first point");
  assertEquals((await rowsAt(path, 1000)).get("k"), "30");
});

Deno.test("retention.drop() keeps an expired chain until a sound one replaces it", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const chains = [await chainOf(path, [10]), await chainOf(path, [20, 30])];
  harms["wrong in a bit"](pathOf(chains[1], chains[1].pieces.get(1)));
  await dropChains(chains, 1000);
  assertEquals((await rowsAt(path, 10)).get("k"), "10");
  const sound = await chainOf(path, [40]);
  await dropChains([...chains, sound], 1000);
  assertEquals(chainsIn(path), [sound]);
});

Deno.test("retention.drop() names each chain that it deletes", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const said = [];
  const retention = new Retention({
    keepMs: 0,
    onProgress: (text) => said.push(text),
  });
  for (const time of [20, 30]) await chainOf(path, [time]);
  const [expired, last] = chainsIn(path);
  await retention.drop(chainsIn(path));
  assertEquals(chainsIn(path), [last]);
  assertEquals(said, [
    `deleted ${expired.name}, which had the points up to 1970-01-01T00:00:00.020Z`,
  ]);
});

Deno.test("retention.drop() keeps the last chain that has a complete point", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const complete = await chainOf(path, [10]);
  using target = new ChainTarget(newChain(path, 20), () => {});
  await target.commit({ ...pointAt(20), stores: [{ ...store, lost: [["entity", "k"]] }] });
  await dropChains(chainsIn(path), 1000);
  assertEquals(chainsIn(path), [complete, target.chain]);
  const mended = await chainOf(path, [30]);
  await dropChains(chainsIn(path), 1000);
  assertEquals(chainsIn(path), [mended]);
});

Deno.test("retention.drop() keeps recent points, though a later chain began while the clock was behind", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const chains = [await chainOf(path, [900]), await chainOf(path, [5, 950], 901)];
  for (const [now, count] of [[999, 2], [1000, 1]]) {
    await new Retention({ keepMs: 100 }, { now: () => 0, wallNow: () => now }).drop(chains);
    assertEquals(chainsIn(path).length, count);
  }
});

Deno.test("readLastPoint() goes back past a damaged piece", async () => {
  using workspace = new Workspace();
  const chains = [await chainOf(workspace.path, [10, 20]), await chainOf(workspace.path, [30])];
  harms.empty(pathOf(chains[1], chains[1].pieces.get(1)));
  assertEquals((await readLastPoint(chains)).time, 20);
});

Deno.test("openBackup() refuses a time in the future, or long after the point before it", async () => {
  using workspace = new Workspace();
  const hour = 3_600_000;
  await chainOf(workspace.path, [1, 2, 3, 20].map((hours) => hours * hour));
  const open = (time: number) =>
    openBackup(workspace.path, { until: new Date(time), dir: tmpdir() }, (_, at) => at.getTime());
  for (const [wanted, found] of [[1.9, 1], [3, 3], [5, 3], [22, 20]]) {
    assertEquals(await open(wanted * hour), found * hour);
  }
  await assertRejects(() => open(19 * hour), Error, "name 1970-01-01T03:00:00.000Z");
  await assertRejects(() => open(30 * hour), Error, "name 1970-01-01T20:00:00.000Z");
  await assertRejects(() => open(Date.now() + hour), Error, "is in the future");
});

Deno.test("retention.oldest() follows a clock that jumps ahead only after the time to keep", () => {
  let [now, offset] = [0, 1000];
  const retention = new Retention({ keepMs: 100 }, { now: () => now, wallNow: () => now + offset });
  offset = 9000;
  assertEquals(retention.oldest(), 900);
  now = 99;
  assertEquals(retention.oldest(), 999);
  now = 100;
  assertEquals(retention.oldest(), 9000);
});

Deno.test("findPoint() takes the point that was made last, also if the clock was set back", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const found = (until?: number) => findPoint(path, chainsIn(path), until).time;
  await chainOf(path, [10, 30]);
  await chainOf(path, [20]);
  assertEquals(found(), 30);
  await chainOf(path, [40, 900, 50, 60]);
  assertEquals([found(), found(900)], [60, 900]);
  await chainOf(path, [55], 901);
  assertEquals(found(), 55);
});

Deno.test("target.requirePieces() notices any piece that was removed", async () => {
  using workspace = new Workspace();
  const chain = await chainOf(workspace.path, [1, 2, 3, 4]);
  using target = await ChainTarget.resume(chain, () => {});
  for (const piece of chain.pieces.values()) {
    target.requirePieces();
    Deno.renameSync(pathOf(chain, piece), workspace.file("moved"));
    assertThrows(() => target.requirePieces(), OvidError, `${piece.number} is missing`);
    Deno.renameSync(workspace.file("moved"), pathOf(chain, piece));
  }
});

Deno.test("a point is refused if its pieces are from two copies of a folder", async () => {
  using workspace = new Workspace();
  const { path } = workspace;
  const chain = await chainOf(path, [10, 20, 30]);
  const olderCopy = { ...chain, pieces: new Map(chain.pieces.entries().take(1)) };
  using target = await ChainTarget.resume(olderCopy, () => {});
  await target.commit(pointAt(40));
  await assertRejects(() => rowsAt(path, 30), OvidError, "continues another copy");
  assertEquals((await rowsAt(path, 40)).get("k"), "10");
  assertEquals((await listPoints(path, { verifies: true })).faults.length, 1);
});

Deno.test("claimFolder() refuses a folder with other files, and one that is in use", async () => {
  using workspace = new Workspace();
  const folder = workspace.file("backup");
  {
    using _lock = await claimFolder(folder);
    await assertRejects(() => claimFolder(folder), OvidError, "another backup is writing");
  }
  using _again = await claimFolder(folder);
  requireClaimed(folder);
  Deno.removeSync(join(folder, "lock"));
  assertThrows(() => requireClaimed(folder), OvidError, "lock is gone");
  await assertRejects(() => claimFolder(workspace.path), OvidError, "is no continuous backup");
});

Deno.test("a chain that is given in place of its backup gets a clear error", async () => {
  using workspace = new Workspace();
  const { path } = await chainOf(workspace.path, [10]);
  for (const use of [openBackup, listPoints]) {
    await assertRejects(() => use(path, {}), OvidError, "Name the folder that contains it");
  }
});
