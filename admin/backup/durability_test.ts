// A backup that has reported a point can be restored after a power cut.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { namesIn, textIfThere } from "../../box/if_there.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { freePorts } from "../../tests/ports.ts";
import { linuxTest } from "../../tests/rigs/linux.ts";
import { WatchedDisk } from "../../tests/rigs/watched_disk.ts";
import { tcp } from "../../transport/tcp.ts";
import { compactBoxes } from "../compact.ts";
import { dataFolder, fileNameOf } from "../folders.ts";
import { withGridSecret } from "../keys/secret.ts";
import { type LoadedGrid, loadGrid } from "../load.ts";
import { restoreGrid } from "../restore/restore.ts";
import { startBox } from "../start/start.ts";
import { backupGrid } from "./backup.ts";
import { removeChain } from "./chain_folder.ts";
import { requireWhole } from "./checksums.ts";
import { chainsIn, newChain } from "./pieces.ts";
import { readLastPoint } from "./points.ts";

/** Real time after which a wait counts as hung. */
const hungMs = 60_000;

const counter = defineAgent({
  type: "counter",
  keyedBy: "key",
  protocol: { add: z.object({ key: z.string() }), added: z.object({ count: z.int() }) },
  requests: { add: "added" },
  record: z.int(),
  durable: () => ({ count: 0 }),
  apply: (durable, amount) => void (durable.count += amount),
  on: {
    add({ durable }, _, ctx) {
      ctx.append(1);
      ctx.answer({ type: "added", count: durable.count });
    },
  },
});

function load(path: string, box = `127.0.0.1:${freePorts(1)[0]}`): Promise<LoadedGrid> {
  const content = { agents: { counters: { type: "counter", box } } };
  return loadGrid(path, { definitions: [counter], content });
}

const start = (loaded: LoadedGrid, isNew = false) =>
  startBox(loaded, loaded.grid.boxes[0], { isNew, useSecret: true });

const compact = ({ grid }: LoadedGrid) =>
  compactBoxes(grid.boxes, { transport: withGridSecret(tcp, grid), addressOf: (box) => box });

const journalOf = ({ path, grid }: LoadedGrid) => join(dataFolder(path, grid.boxes[0]), "journal");

const gridIdOf = (loaded: LoadedGrid) => readGridRecord(journalOf(loaded)).id;

async function add({ grid: { boxes } }: LoadedGrid, idempotencyKey: string): Promise<number> {
  await using client = new AgentClient({ agent: "counters", boxes, deadlineMs: hungMs });
  return (await client.ask({ type: "add", key: "a" }, { idempotencyKey })).count;
}

/** Restores a backup, cuts the power, and requires the effects and answers of two requests. */
async function assertRestores(disk: WatchedDisk, backup: string, gridId: string): Promise<void> {
  const restored = await load(disk.file("restored.json"));
  assertEquals((await restoreGrid(restored, backup)).warnings, []);
  const left = await load(disk.afterPowerCut(restored.path), restored.grid.boxes[0]);
  assertEquals(gridIdOf(left), gridId);
  await using _box = await start(left);
  const counts = [await add(left, "third"), await add(left, "second"), await add(left, "first")];
  assertEquals(counts, [3, 2, 1]);
}

linuxTest("a backup is marked as unfinished until all of it survives a power cut", async () => {
  using disk = new WatchedDisk();
  const loaded = await load(disk.file("grid.json"));
  await using box = await start(loaded, true);
  await add(loaded, "first");
  await compact(loaded);
  await add(loaded, "second");
  const marks = new Set();
  disk.onStep = (step) => {
    const [, draft] = /^sync (backup-[^/]+\/draft)\/.*journal/.exec(step) ?? [];
    if (draft !== undefined) marks.add(textIfThere(disk.file(draft, "SHA256SUMS")));
  };
  let left;
  const onPoint = () => left = disk.afterPowerCut(disk.file("backup"));
  await backupGrid(loaded, disk.file("backup"), { waitMs: hungMs, onPoint });
  await box.stop();
  assertEquals(marks, new Set(["unfinished\n"]));
  assertEquals(textIfThere(join(left, "FORMAT")), "ovid backup 2\n");
  await assertRestores(disk, left, gridIdOf(loaded));

  const journal = join(left, fileNameOf(loaded.grid.boxes[0]), "journal");
  Deno.truncateSync(join(journal, namesIn(journal).find((name) => name.endsWith(".sqlite"))));
  const other = await load(disk.file("other.json"));
  await assertRejects(() => restoreGrid(other, left), Error, "not as ovid backup wrote it");
  Deno.writeTextFileSync(join(left, "SHA256SUMS"), "unfinished\n");
  await assertRejects(() => requireWhole(left), Error, "was interrupted");
});

linuxTest("a backup of a box whose journal file has vanished has all its writes", async () => {
  using disk = new WatchedDisk();
  const loaded = await load(disk.file("grid.json"));
  await using box = await start(loaded, true);
  await add(loaded, "first");
  await add(loaded, "second");
  Deno.removeSync(join(journalOf(loaded), "journal-1"));
  await backupGrid(loaded, disk.file("backup"), { waitMs: hungMs });
  await box.stop();
  await assertRestores(disk, disk.file("backup"), gridIdOf(loaded));
});

linuxTest("a point of a continuous backup survives a power cut once it is reported", async () => {
  using disk = new WatchedDisk();
  const loaded = await load(disk.file("grid.json"));
  const folder = disk.file("backups", "daily");
  let left;
  async function addPoint(): Promise<void> {
    await compact(loaded);
    const stop = new AbortController();
    const onPoint = () => {
      left = disk.afterPowerCut(folder);
      stop.abort();
    };
    const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(hungMs)]);
    await backupGrid(loaded, folder, { everyMs: 100, signal, onPoint });
    assert(stop.signal.aborted, "the backup has reported a point");
  }
  {
    await using _box = await start(loaded, true);
    await add(loaded, "first");
    await addPoint();
  }
  // After a restart the backup scans the store again. The last point has only its changes.
  await using box = await start(loaded);
  await addPoint();
  await add(loaded, "second");
  await addPoint();
  await box.stop();
  assertEquals((await readLastPoint(chainsIn(left))).stores.length, 1);
  await assertRestores(disk, left, gridIdOf(loaded));
});

linuxTest("a chain loses its name before its pieces are deleted", async () => {
  using disk = new WatchedDisk();
  const chain = newChain(disk.file(), 0);
  Deno.mkdirSync(chain.path);
  await removeChain(chain, undefined);
  assertEquals([disk.steps, namesIn(disk.file())], [[`rename to ${chain.name}.tmp`, "sync ."], []]);
});
