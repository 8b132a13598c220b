// Lets a release write the archives data/VERSION_undeclared_*:
//
//   deno run -A tests/releases/undeclared/write.ts VERSION SOURCE
//
// Their agents have neither `strict` nor `recover`, and their pending work has fields that no schema
// declares. Only a release that keeps such fields by default can write them, and 0.6.0 is the last.
// An archive is kept only if the release itself passes check.ts on it.

import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { freePorts } from "../../ports.ts";
import { readFiles, writeArchive, writeFiles } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { ReleasedBoxes, sleep } from "../service/released_boxes.ts";
import { beginWork, checkStoredValues, checkWorkEnds, type Service } from "./check.ts";
import { hourMs, unblockedAt, writtenAt } from "./project/times.ts";

const [release = "", given = ""] = Deno.args;
const source = resolve(given);
const library = await import(toFileUrl(join(source, "client/mod.ts")).href);
const file = "grid.json";
const starts = [writtenAt + hourMs, unblockedAt + hourMs] as const;

function gridOf(boxes: readonly string[]): Record<string, object> {
  const place = boxes.length === 1 ? { box: boxes[0] } : { boxes };
  const caller = { activities: "./activities.ts", routes: { desk: ["desk"] }, ...place };
  return {
    orders: { type: "./order.ts", ...caller },
    trips: { type: "./trip.ts", ...caller },
    desk: { type: "./desk.ts", ...place },
  };
}

async function write(name: string, size: number): Promise<void> {
  const boxes = freePorts(size).map((port) => `127.0.0.1:${port}`);
  await using released = new ReleasedBoxes(source, writtenAt);
  await using stack = new AsyncDisposableStack();
  const [{ folder }, grid, clients] = [released, gridOf(boxes), new Map<string, AgentClient>()];
  const connect = (agent: string): AgentClient =>
    stack.use(new library.AgentClient({ agent, boxes, deadlineMs: 60_000 }));
  const service: Service = {
    folder,
    clientOf: (agent) => clients.getOrInsertComputed(agent, connect),
  };
  writeFiles(folder, readFiles(fromFileUrl(new URL("project", import.meta.url))));
  Deno.writeTextFileSync(join(folder, file), JSON.stringify({ agents: grid }, null, 2));

  released.start(file, boxes, "--new");
  await beginWork(service);
  // Nothing tells a client that the questions have arrived.
  await sleep(3000);
  await checkStoredValues(service);
  await released.ovid("backup", file, "backup");
  await released.kill();
  const all = Object.entries(readFiles(folder));

  released.setDate(starts[1]);
  released.start(file, boxes);
  await checkWorkEnds(service);

  for (const [kind, without] of [["journal", "backup/"], ["backup", ".ovid/"]] as const) {
    const files = Object.fromEntries(all.filter(([path]) => !path.startsWith(without)));
    const agents = Object.fromEntries(Object.keys(grid).map((agent) => [agent, { boxes }]));
    const archive: SiteArchive = { grids: [{ file, boxes }], files, agents, starts };
    writeArchive(`${release}_undeclared_${name}_${kind}`, archive);
    console.log(`wrote ${name}_${kind}`);
  }
}

await write("one", 1);
await write("three", 3);
Deno.exit(0);
