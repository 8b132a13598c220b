// What `ovid compact` costs a service: the longest wait of a request beside it, and the memory of each box. Linux only.
// A tenth of the entities are deleted first, and their text must be gone afterwards.
//
// `deno run -A tests/bench/compact.ts [--entities 1000000] [--boxes 1] [--writes 200]`

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { seededRandom } from "../../core/random.ts";
import { ovidCommand } from "../e2e/shared/support.ts";
import { megabytesOf, repeat, startPeople } from "./people.ts";
import { round } from "./support.ts";

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    entities: { type: "string", default: "1000000" },
    boxes: { type: "string", default: "1" },
    writes: { type: "string", default: "200" },
  },
});
const numbers = [flags.entities, flags.boxes, flags.writes].map(Number);
const [size, boxCount, writesPerSecond] = numbers;
if (!numbers.every((each) => Number.isInteger(each) && each > 0)) {
  console.error("Expected whole numbers from 1 in --entities, --boxes and --writes");
  Deno.exit(2);
}

const wanted = { waitMs: 2000, megabytes: 700 };
const secret = "TEXT-TO-ERASE";

await using stack = new AsyncDisposableStack();
const { workspace, grid, running, client } = startPeople(stack, boxCount);
const set = (at: number, note: string) =>
  client.ask({ type: "set", person: `p${at}`, note: note.padEnd(200, "x") });
await repeat("filling", size, (at) => set(at, at % 10 === 0 ? secret : "kept"));
await repeat(
  "deleting",
  Math.ceil(size / 10),
  (at) => client.ask({ type: "erase", person: `p${10 * at}` }),
);

const random = seededRandom(1n);

/** Writes begin at a fixed rate while `work` runs, however long each of them waits. */
async function besideWrites<T>(what: string, work: Promise<T>) {
  const startedAt = performance.now();
  const waits: Promise<number>[] = [];
  let megabytes = 0;
  const timer = setInterval(() => {
    const sentAt = performance.now();
    while (waits.length < (sentAt - startedAt) * writesPerSecond / 1000) {
      waits.push(
        set(Math.floor(random() * size), "changed").then(() => performance.now() - sentAt),
      );
    }
    megabytes = Math.max(megabytes, ...running.map(({ process }) => megabytesOf(process.pid)));
  }, 10);
  const result = await work.finally(() => clearInterval(timer));
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  const waitMs = (await Promise.all(waits)).reduce((a, b) => Math.max(a, b), 0);
  console.log(
    `${what}, ${seconds} s: a write waited at most ${round(waitMs)} ms, and a box took ${
      round(megabytes)
    } MB`,
  );
  return { result, waitMs, megabytes };
}

await besideWrites("without a compaction", delay(10_000));
const { command, args } = ovidCommand(["compact", grid]);
const { result: { success }, waitMs, megabytes } = await besideWrites(
  `compacting ${size} entities`,
  new Deno.Command(command, { args: [...args] }).spawn().status,
);
const search = await new Deno.Command("grep", { args: ["-rla", secret, workspace.path] }).spawn()
  .status;
const isGone = search.code === 1;
console.log(`the deleted text is ${isGone ? "gone" : "not gone"}`);
if (!success || !isGone || waitMs > wanted.waitMs || megabytes > wanted.megabytes) {
  Deno.exitCode = 1;
}
