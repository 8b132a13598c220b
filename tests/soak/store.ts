// Kills a box with a store again and again: while the data of 8cd9f530 move into it, and then under a load that keeps it
// flushing. Each entity must count every acknowledged request, once.
//
//   deno run -A tests/soak/store.ts [--kills 200] [--seed 1]
//
// Exit codes: 0 all was well, 1 something was not.

import { assert } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { join } from "@std/path";
import { gridFolder } from "../../admin/folders.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { clientClassOf, hasCommit, sourcesOf } from "../e2e/shared/older.ts";
import { Running } from "../e2e/shared/support.ts";
import { Tabs } from "../e2e/storage/tabs.ts";
import { eventually } from "../eventually.ts";
import { pause } from "../../transport/pause.ts";

const flags = parseArgs(Deno.args, { default: { kills: 200, seed: 1 } });
const [kills, random] = [Number(flags.kills), seededRandom(BigInt(flags.seed))];
const entities = 5500;

await using tabs = new Tabs(20_000);
const [data, old] = [gridFolder(tabs.grid), tabs.workspace.file("old data")];
const copy = (from: string, to: string) =>
  assert(new Deno.Command("cp", { args: ["-a", from, to] }).outputSync().success);
const files = () => Array.from(Deno.readDirSync(tabs.journal()), ({ name }) => name);
const snapshot = () => files().find((name) => /^snapshot-\d+$/.test(name));

async function kill(box: Running): Promise<void> {
  box.kill("SIGKILL");
  assert((await box.end()).signal === "SIGKILL", `the box has ended by itself:\n${box.stderr}`);
}

/** Returns whether the release is in this clone. */
async function fillWithRelease(): Promise<boolean> {
  const release = "8cd9f530";
  if (!hasCommit(release)) return false;
  const sources = await sourcesOf(release);
  tabs.writeGrid({});
  const program = [
    "run",
    "-A",
    "--no-check",
    "--config",
    join(sources, "deno.json"),
    join(sources, "cli/main.ts"),
  ];
  const box = tabs.adopt(new Running([], { line: [...program, "box", tabs.grid, tabs.boxes[0]] }));
  const { Client } = tabs;
  tabs.Client = await clientClassOf(release);
  await tabs.fill(entities);
  await tabs.disconnect();
  tabs.Client = Client;
  await eventually("the release has written a snapshot", snapshot, 60_000);
  await kill(box);
  copy(data, old);
  return true;
}

let done = 0;
if (await fillWithRelease()) {
  const whole = snapshot();
  /** Starts the box, and resolves when it has begun to write its store. */
  const migrating = async () => {
    const before = tabs.stores();
    const box = tabs.run("box", tabs.grid, tabs.boxes[0]);
    await eventually(
      "a new store",
      () => snapshot() !== whole || tabs.stores().some((path) => !before.includes(path)),
      60_000,
    );
    return box;
  };
  const timed = await migrating();
  const begunAt = performance.now();
  await eventually("a snapshot names the store", () => snapshot() !== whole, 60_000);
  const tookMs = performance.now() - begunAt;
  await kill(timed);
  while (done < kills / 4) {
    Deno.removeSync(data, { recursive: true });
    copy(old, data);
    for (let count = 0; count < 5 && done < kills / 4 && snapshot() === whole; count++, done++) {
      const box = await migrating();
      await pause(random() * 1.1 * tookMs);
      await kill(box);
    }
    const box = await tabs.start();
    await tabs.verify();
    await kill(box);
    console.error(`${done} kills during the migration, which takes ${Math.round(tookMs)} ms`);
  }
} else console.error("no migration, since this clone lacks 8cd9f530");

const during = done;
tabs.writeGrid({ cacheMb: 1 });
let [isOver, acknowledged] = [false, 0];
const load = Promise.all(Array.from({ length: 32 }, async (_, caller) => {
  while (!isOver) {
    const key = `k${randomInteger(random, 0, caller % 2 === 0 ? 20 : entities)}`;
    await tabs.add(key, caller % 4 < 2 ? {} : { idempotencyKey: crypto.randomUUID() });
    acknowledged++;
  }
}));
for (; done < kills; done++) {
  const [box, before] = [tabs.run("box", tabs.grid, tabs.boxes[0]), acknowledged];
  await eventually("the box serves", () => acknowledged > before + 300, 120_000);
  await pause(random() * 700);
  await kill(box);
  if (done % 10 === 9) console.error(`${done + 1} kills, ${acknowledged} requests`);
}
await tabs.start();
isOver = true;
await load;
await tabs.verify();
await tabs.ovid(0, "check", tabs.grid, "--data", data, "--run-plugins");
console.log(
  `${done} kills, ${during} of them during the migration; ${acknowledged} requests, none lost or doubled. All was well.`,
);
