// The time from `kill -9` to the first answer, for a large store on the disk that cloud_disk.c
// models. Linux only, and it needs a C compiler.
//
//   deno run -A tests/bench/cloud_start/main.ts [--entities N] [--rounds N] PROGRAM ...
//
// The first executable fills one box on the real disk, changes random entities, and is killed just
// after a flush. Each executable then starts from a copy of those data, and gets one update.

import { assert } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { fromFileUrl, resolve } from "@std/path";
import { execFileSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { AgentClient } from "../../../client/agent_client.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { RealBoxes } from "../../e2e/shared/real_boxes.ts";
import { eventually } from "../../eventually.ts";

const source = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "account",
  keyedBy: "account",
  protocol: { add: z.object({ account: z.int() }), total: z.object({ total: z.int() }) },
  requests: { add: "total" },
  durable: z.object({ total: z.int().default(0), address: z.string().default("") }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ total: durable.total + 1, ...durable.total === 0 && { address: "x".repeat(400) } });
      ctx.answer({ type: "total", total: durable.total });
    },
  },
});`;

const flags = parseArgs(Deno.args, { default: { entities: 1_000_000, rounds: 3 } });
const entities = Number(flags.entities);
const programs = flags._.map((path) => resolve(String(path)));
assert(programs.length > 0, "Name at least one executable, such as dist/ovid");

await using site = new RealBoxes({ boxes: 1, supervised: true });
const [box] = site.addresses;
const patienceMs = 300_000;
const connect = () => new AgentClient({ agent: "accounts", boxes: [box], deadlineMs: patienceMs });
const use = (command: string) => site.build = (args) => ({ command, args });

/** The size of the store's log, and how many of its pages the main file lacks, by SQLite's index. */
function logOf(store: string): { pages: number; uncopied: number } {
  const words = new Uint32Array(Deno.readFileSync(`${store}-shm`).buffer);
  return { pages: words[4], uncopied: words[4] - words[24] };
}

async function fillAndKill(): Promise<void> {
  await site.startBox(box).up();
  await using client = connect();
  const addWhile = (next: () => number | undefined) =>
    Promise.all(Array.from({ length: 256 }, async () => {
      for (let account; (account = next()) !== undefined;) {
        await client.ask({ type: "add", account });
      }
    }));
  let filled = 0;
  await addWhile(() => {
    if (filled % 100_000 === 0 && filled < entities) {
      console.error(`filled ${filled} of ${entities}`);
    }
    return filled < entities ? filled++ : undefined;
  });
  const [store] = site.storesOf(box);
  const random = seededRandom(1n);
  let changed = 0;
  let isOver = false;
  const changing = addWhile(() =>
    isOver ? undefined : (changed++, randomInteger(random, 0, entities - 1))
  );
  // Until then, a flush may have only rows of the filling, which are adjacent.
  await eventually("random rows are being flushed", () => changed > entities / 5, patienceMs);
  await eventually("a flush has been copied", () => {
    const { pages, uncopied } = logOf(store);
    return pages > entities / 100 && uncopied === 0;
  }, patienceMs);
  isOver = true;
  await changing;
  await site.kill(box);
  const megabytes = Math.round(Deno.statSync(store).size / 1e6);
  console.log(`${entities} entities in ${megabytes} MB, and a log of ${logOf(store).pages} pages`);
}

async function firstAnswerMs(program: string): Promise<number> {
  rmSync(site.folderOf(box), { recursive: true });
  cpSync(site.workspace.file("killed"), site.folderOf(box), { recursive: true });
  execFileSync("sync");
  use(program);
  const startedAt = performance.now();
  await site.startBox(box).up();
  await using client = connect();
  await client.ask({ type: "add", account: 1 });
  const ms = performance.now() - startedAt;
  await site.kill(box);
  return ms;
}

site.writeFile("account.ts", source);
site.writeFile("grid.json", { accounts: { type: "./account.ts", box } });
// An executable unpacks itself at its first run.
for (const program of programs) execFileSync(program, ["--version"]);
use(programs[0]);
await fillAndKill();
cpSync(site.folderOf(box), site.workspace.file("killed"), { recursive: true });
const library = site.workspace.file("cloud_disk.so");
const model = fromFileUrl(new URL("./cloud_disk.c", import.meta.url));
execFileSync("cc", ["-O2", "-shared", "-fPIC", "-o", library, model]);
site.env = { LD_PRELOAD: library };
for (let round = 0; round < Number(flags.rounds); round++) {
  for (const program of programs) {
    console.log(
      `${program}: an answer after ${(await firstAnswerMs(program) / 1000).toFixed(1)} s`,
    );
  }
}
