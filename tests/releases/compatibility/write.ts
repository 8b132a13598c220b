// Lets a release take over a grid of 0.1.0, and write the archives data/VERSION_compatibility_*.
// Its grid file and its stored grids have the key `compatibility`, which 0.6.0 was the last to take.
//
//   deno run -A tests/releases/compatibility/write.ts VERSION SOURCE
//
// Run this only to add data: the existing archives stand for what users have.

import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { sourcesOf } from "../../e2e/shared/older.ts";
import { freePorts } from "../../ports.ts";
import { readFiles, writeArchive, writeFiles } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { ReleasedBoxes } from "../service/released_boxes.ts";
import { hourMs, writtenAt } from "../workflows/project/deploy.ts";
import { checkPlansEnd, checkProbes, keys, sendPlan, storedPlans } from "./check.ts";

const [release = "", given = ""] = Deno.args;
const source = resolve(given);
const library = await import(toFileUrl(join(source, "client/mod.ts")).href);
const file = "grid.json";

async function write(name: string, boxCount: number): Promise<void> {
  const boxes = freePorts(boxCount).map((port) => `127.0.0.1:${port}`);
  await using released = new ReleasedBoxes(await sourcesOf("0.1.0"), writtenAt);
  await using stack = new AsyncDisposableStack();
  const clientOf = (agent: string): AgentClient =>
    stack.use(new library.AgentClient({ agent, boxes, deadlineMs: 300_000 }));
  const writeGrid = (agents: object): void =>
    Deno.writeTextFileSync(join(released.folder, file), JSON.stringify({ agents }, null, 2));
  writeFiles(released.folder, readFiles(fromFileUrl(new URL("project", import.meta.url))));

  const single = { type: "./probe.ts", box: boxes[0] };
  const sharded = { type: "./probe.ts", boxes, shard: { by: "key", into: 2 } };
  const founded = { single, sharded, switched: single };
  writeGrid(founded);
  released.start(file, boxes, "--new");
  for (const client of Object.keys(founded).map(clientOf)) {
    for (const key of keys) await client.ask({ type: "ask", key });
  }
  await released.kill();

  released.source = source;
  const upgraded = { ...founded, switched: { ...single, compatibility: "0.2" } };
  writeGrid(upgraded);
  released.start(file, boxes);
  await released.ovid("status", file, "--wait", "120000");
  const old = { compatibility: "0.1", ...boxCount === 1 ? { box: boxes[0] } : { boxes } };
  const extended = {
    ...upgraded,
    added: single,
    pinned: { ...single, compatibility: "0.1" },
    tickets: { type: "./tickets.ts", ...old },
    settings: { type: "./settings.ts", ...old },
    plans: { type: "./plans.ts", ...old },
  };
  writeGrid(extended);
  await released.ovid("apply", file, "--yes", "--rehearse", "0");
  await checkProbes(clientOf, 1);
  await clientOf("tickets").ask({ type: "set", key: "fits", to: "open" });
  for (const agent of ["tickets", "settings"]) {
    await clientOf(agent).ask({ type: "set", key: "misfit", to: "draft" });
  }
  for (const [key, types] of Object.entries(storedPlans)) await sendPlan(clientOf, key, ...types);
  await released.ovid("backup", file, "backup");
  await released.kill();

  const all = Object.entries(readFiles(released.folder));
  released.start(file, boxes);
  await checkPlansEnd(clientOf);
  for (const [kind, without] of [["journal", "backup/"], ["backup", ".ovid/"]] as const) {
    const archive: SiteArchive = {
      grids: [{ file, boxes }],
      files: Object.fromEntries(all.filter(([path]) => !path.startsWith(without))),
      agents: Object.fromEntries(Object.keys(extended).map((agent) => [agent, { boxes }])),
      starts: [writtenAt + hourMs, writtenAt + 2 * hourMs],
    };
    writeArchive(`${release}_compatibility_${name}_${kind}`, archive);
    console.log(`wrote ${name}_${kind}`);
  }
}

await write("one", 1);
await write("three", 3);
Deno.exit(0);
