import { assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { OfflineGroup } from "../../agents/group/offline.ts";
import { exists, namesIn } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readBirthRecord } from "../../box/journal/birth_record.ts";
import { enrol, readManifest } from "../../box/journal/manifest.ts";
import { readRestored } from "../../box/journal/origin.ts";
import { readData } from "../../box/journal/recovery.ts";
import { readEntered, writeEntered } from "../../box/journal/version.ts";
import { linuxTest } from "../../tests/rigs/linux.ts";
import { WatchedDisk } from "../../tests/rigs/watched_disk.ts";
import { dataFolder, fileNameOf, gridFolder } from "../folders.ts";
import { type LoadedGrid, loadGrid } from "../load.ts";
import { writeImages } from "../offline/write_images.ts";
import { restoreGrid } from "./restore.ts";

const ids = ["a", "b", "c"];
const boxes = ids.map((_, index) => `127.0.0.1:${5001 + index}`);

/** A grid of three replicas that never runs. The folder `backup` gets their data. */
async function backedUp(disk: WatchedDisk, machine = "kv"): Promise<LoadedGrid> {
  const attrs = { replicas: ids, machine };
  const agents = Object.fromEntries(
    ids.map((id, index) => [id, { type: "vr_replica", box: boxes[index], attrs }]),
  );
  const loaded = await loadGrid(disk.file("grid.json"), { content: { agents } });
  const { grid, definitions } = loaded;
  const replicas = ids.map((id) => ({
    ...grid.agents.get(id),
    attrs: { ...attrs, bootstrap: true },
  }));
  const group = new OfflineGroup({
    replicas,
    definitions,
    images: new Map(),
    wallNow: 0,
    seed: 1n,
  });
  group.settle();
  for (const { id, box } of replicas) {
    const journal = disk.file("backup", fileNameOf(box), "journal");
    const images = new Map([[id, group.images().get(id)]]);
    await writeImages(journal, images);
    await enrol(journal, { grid, box, definitions, images });
  }
  return loaded;
}

linuxTest("after a restore and a power cut, each box knows that its group has begun", async () => {
  using disk = new WatchedDisk();
  const loaded = await backedUp(disk);
  assertEquals((await restoreGrid(loaded, disk.file("backup"))).newGroups, []);
  const left = disk.afterPowerCut(loaded.path);
  const origins = new Set();
  for (const id of ids) {
    const journal = join(dataFolder(left, loaded.grid.agents.get(id).box), "journal");
    assertEquals([...(await readData(realFiles, journal)).keys()], [id]);
    assertEquals((await readManifest(journal, loaded.grid))[id].type, "vr_replica");
    assertEquals(readBirthRecord(journal)?.begins, undefined);
    origins.add(readRestored(journal));
  }
  assertEquals([origins.size, origins.has(undefined)], [1, false]);
});

linuxTest("a restore that fails at its last box gives no box any data", async () => {
  using disk = new WatchedDisk();
  const loaded = await backedUp(disk);
  disk.onStep = (step) => {
    if (step.endsWith(`${fileNameOf(boxes[2])}/journal/restored`)) throw new Error("disk failure");
  };
  await assertRejects(() => restoreGrid(loaded, disk.file("backup")), Error, "disk failure");
  assertEquals(namesIn(gridFolder(loaded.path)), []);
});

linuxTest("a restore gives way to a box that starts meanwhile", async () => {
  using disk = new WatchedDisk();
  const loaded = await backedUp(disk);
  const begun = join(dataFolder(loaded.path, boxes[2]), "journal", "journal-1");
  disk.onStep = () => Deno.mkdirSync(begun, { recursive: true });
  const restore = () => restoreGrid(loaded, disk.file("backup"));
  const { message } = await assertRejects(restore, Error, "it has data in");
  assertMatch(message, /: mv .+\.ovid\/\w+'? "\$\(mktemp -d .+\.ovid\/before\.XXXX'?\)"$/);
  assertEquals(exists(dataFolder(loaded.path, boxes[0])), false);
});

linuxTest("no power cut brings back the version of a box that a restore has left out", async () => {
  using disk = new WatchedDisk();
  const loaded = await backedUp(disk);
  const box = "127.0.0.1:5009";
  const journal = join(dataFolder(loaded.path, box), "journal");
  await writeImages(journal, new Map());
  writeEntered(journal, { box, founded: [] });
  await restoreGrid(loaded, disk.file("backup"));
  assertEquals(readEntered(disk.afterPowerCut(journal)), undefined);
});

linuxTest("a restored Gobby begins a new store, so that it gives no token twice", async () => {
  using disk = new WatchedDisk();
  const loaded = await backedUp(disk, "gobby_service");
  await restoreGrid(loaded, disk.file("backup"));
  const images = await readData(realFiles, join(dataFolder(loaded.path, boxes[0]), "journal"));
  assertStringIncludes(images.get("a").snapshot.durable.join(""), "restored/");
});
