// Lets a release write the archives data/VERSION_catalog_*, with sorted indexes, unique values, queues, the ledger of an
// agent without `keyedBy`, `copies`, and a chain of backups:
//
//   deno run -A tests/releases/catalog/write.ts VERSION SOURCE [one|four|grown ...]
//
// An archive is kept only if the release itself passes the checks on it. Run this only to add data: what is there stands
// for what users have.

import { assert } from "@std/assert";
import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { freePorts } from "../../ports.ts";
import { readFiles, writeArchive, writeFiles } from "../data_archive.ts";
import { ReleasedBoxes } from "../service/released_boxes.ts";
import { hourMs, writtenAt } from "../workflows/project/deploy.ts";
import {
  addPoint,
  type Catalog,
  type CatalogArchive,
  checkQueues,
  checkRound,
  writeRound,
} from "./catalog.ts";

const [release = "", given = "", ...wanted] = Deno.args;
const source = resolve(given);
const library = await import(toFileUrl(join(source, "client/mod.ts")).href);
const { backupGrid } = await import(toFileUrl(join(source, "box/mod.ts")).href);

/** The number of boxes at first, and in the end. Only a grid that has grown stores the placement of its shards. */
const sizes: Record<string, readonly [number, number]> = {
  one: [1, 1],
  four: [4, 4],
  grown: [3, 4],
};

function agentsOn(boxes: readonly string[]): Record<string, object> {
  const isSingle = boxes.length === 1;
  const place = isSingle ? { box: boxes[0] } : { boxes: boxes.slice(0, 3) };
  const shards = isSingle ? place : { boxes, shard: { by: "key", into: 4, copies: 3 } };
  return {
    products: { type: "./products.ts", activities: "./activities.ts", ...place },
    offers: { type: "./offers.ts", ...shards },
    tickets: { type: "./tickets.ts", ...place },
    ...Object.fromEntries(boxes.map((box, i) => [`filler${i}`, { type: "./filler.ts", box }])),
  };
}

function writeProject(folder: string, grids: CatalogArchive["grids"]): void {
  writeFiles(folder, readFiles(fromFileUrl(new URL("project", import.meta.url))));
  Deno.copyFileSync(
    new URL("../workflows/project/filler.ts", import.meta.url),
    join(folder, "filler.ts"),
  );
  Deno.writeTextFileSync(join(folder, "published"), "");
  for (const { file, boxes } of grids) {
    Deno.writeTextFileSync(
      join(folder, file),
      JSON.stringify({ agents: agentsOn(boxes) }, null, 2),
    );
  }
}

async function write(firstSize: number, lastSize: number): Promise<CatalogArchive> {
  const boxes = freePorts(lastSize).map((port) => `127.0.0.1:${port}`);
  const first = { file: "grid.json", boxes: boxes.slice(0, firstSize) };
  const last = firstSize === lastSize ? first : { file: "grown.json", boxes };
  const grids = [...new Set([first, last])];
  await using released = new ReleasedBoxes(source, writtenAt);
  await using stack = new AsyncDisposableStack();
  const { folder } = released;
  const clients = new Map<string, AgentClient>();
  const connect = (agent: string, at = boxes.slice(0, 3)): AgentClient =>
    stack.use(new library.AgentClient({ agent, boxes: at, deadlineMs: 120_000 }));
  const catalog: Catalog = { clientOf: (agent) => clients.getOrInsertComputed(agent, connect) };
  const backUp = (options: object): Promise<void> =>
    backupGrid(join(folder, last.file), join(folder, "points"), options);
  writeProject(folder, grids);

  released.start(first.file, first.boxes, "--new");
  await writeRound(catalog, 1);
  await checkRound(catalog, 1);
  if (last !== first) {
    released.start(last.file, boxes, "--join");
    await released.ovid("apply", first.file, last.file, "--yes", "--rehearse", "0");
  }
  // A store counts only once a snapshot names it.
  for (const [i, box] of boxes.entries()) {
    const filler = connect(`filler${i}`, [box]);
    await released.snapshot(box, (request) => filler.ask(request));
  }
  const firstPoint = await addPoint(backUp);
  await writeRound(catalog, 2);
  const points = [firstPoint, await addPoint(backUp)] as const;
  await released.kill();
  const files = readFiles(folder);

  released.start(last.file, boxes);
  await checkRound(catalog, 2);
  await checkQueues(folder, 2);
  const agents = Object.fromEntries(
    clients.keys().map((agent) => [agent, { boxes: boxes.slice(0, 3) }]),
  );
  return { grids, files, agents, points, starts: [writtenAt + hourMs, writtenAt + 2 * hourMs] };
}

for (const name of wanted.length > 0 ? wanted : Object.keys(sizes)) {
  const size = sizes[name];
  assert(
    size !== undefined,
    `There is no size "${name}", expected one of ${Object.keys(sizes).join(", ")}`,
  );
  writeArchive(`${release}_catalog_${name}`, await write(...size));
  console.log(`wrote ${name}`);
}
Deno.exit(0);
