// What backups cost with many entities: the size of a point, the writes that a point each second takes from the service,
// and the time and peak memory of each command. Linux only.
//
// 64 callers write to random keys of two equal services in turns, of which only one has the backup.
//
// `OVID_PROGRAM=$PWD/dist/ovid deno run -A tests/bench/backup.ts [--entities 1000000] [--boxes 1] [--rounds 9] [--ms 6000] [--only-points]`

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { listPoints } from "../../admin/backup/list.ts";
import { isContinuous } from "../../admin/backup/points.ts";
import { gridFolder } from "../../admin/folders.ts";
import { unlessThrown } from "../../core/error.ts";
import { seededRandom } from "../../core/random.ts";
import { ovidCommand } from "../e2e/shared/support.ts";
import { megabytesOf, repeat, startPeople } from "./people.ts";
import { round } from "./support.ts";

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    entities: { type: "string", default: "1000000" },
    boxes: { type: "string", default: "1" },
    "only-points": { type: "boolean" },
    rounds: { type: "string", default: "9" },
    ms: { type: "string", default: "6000" },
  },
});
const numbers = [flags.entities, flags.boxes, flags.rounds, flags.ms].map(Number);
const [size, boxCount, rounds, turnMs] = numbers;
if (!numbers.every((each) => Number.isInteger(each) && each > 0)) {
  console.error("Expected whole numbers from 1 in --entities, --boxes, --rounds and --ms");
  Deno.exit(2);
}

const wanted = { pointBytes: 5e6, ratio: 0.9, megabytes: 500 };

await using stack = new AsyncDisposableStack();
const { site, workspace, grid, running, client } = startPeople(stack, boxCount);
const control = startPeople(stack, boxCount);
const folder = workspace.file("points");
const random = seededRandom(1n);
const below = (count: number) => Math.floor(random() * count);
const words = Array.from({ length: 5000 }, () => below(36 ** 7).toString(36));
const set = (at = below(size), to = client) => {
  const note = Array.from({ length: 25 }, () => words[below(words.length)]).join(" ");
  return to.ask({ type: "set", person: `p${at}`, note });
};

function report(text: string, isMet: boolean) {
  console.log(`${text}${isMet ? "" : ": MISSED"}`);
  if (!isMet) Deno.exitCode = 1;
}

/** Starts a command, whose progress shows. `ended` resolves to the number of lines that it has printed. */
function start(...words: string[]) {
  const { command, args } = ovidCommand(words);
  const child = new Deno.Command(command, { args: [...args], stdout: "piped" }).spawn();
  stack.defer(() => void unlessThrown(() => child.kill("SIGKILL")));
  const startedAt = performance.now();
  let [megabytes, lines] = [0, 0];
  const timer = setInterval(() => {
    megabytes = Math.max(megabytes, unlessThrown(() => megabytesOf(child.pid, "VmHWM")) ?? 0);
  }, 50);
  const ended = (async () => {
    for await (const bytes of child.stdout) {
      for (let at = 0; (at = bytes.indexOf(10, at) + 1);) lines++;
    }
    const { code } = await child.status.finally(() => clearInterval(timer));
    const name = [words[0], ...words.filter((word) => word.startsWith("--"))].join(" ");
    const seconds = round((performance.now() - startedAt) / 1000);
    report(
      `${name}: ${seconds} s, ${round(megabytes)} MB, exit code ${code}`,
      code === 0 && megabytes < wanted.megabytes,
    );
    return lines;
  })();
  return { child, ended };
}

/** Waits for a point that has all writes so far. Returns the size of all points. */
async function nextPoint() {
  for (const now = new Date();; await delay(500)) {
    const { points } = isContinuous(folder) ? await listPoints(folder) : { points: [] };
    if (points.at(-1)?.time > now) return points.reduce((sum, { bytes }) => sum + bytes, 0);
  }
}

async function writesPerSecond(to) {
  const startedAt = performance.now();
  let count = 0;
  await Promise.all(Array.from({ length: 64 }, async () => {
    for (; performance.now() < startedAt + turnMs; count++) await set(below(size), to);
  }));
  return 1000 * count / (performance.now() - startedAt);
}

await repeat("filling", size, (at) => Promise.all([set(at), set(at, control.client)]));
if (!flags["only-points"]) await start("backup", grid, workspace.file("single")).ended;
const backup = start("backup", grid, folder, "--every", "1000");
const full = await nextPoint();
console.log(`the full copy has ${round(full / 1e6)} MB`);
await repeat("updating", 1000, () => set());
// The store gets its rows some time after the journal.
await delay(5000);
const added = await nextPoint() - full;
report(`1,000 updates add ${round(added / 1000)} kB`, added < wanted.pointBytes);

// The backups have just read one store, and the other may have left the system's cache.
for (const each of [grid, control.grid]) {
  await new Deno.Command("grep", { args: ["-rc", "", gridFolder(each)] }).output();
}
for (const to of [control.client, client]) await writesPerSecond(to);
const ratios = [];
for (let turn = 0; turn < 2 * rounds; turn += 2) {
  const rates = new Map();
  for (const isOn of turn % 4 === 0 ? [true, false] : [false, true]) {
    // Each turn begins with stores that have caught up.
    await delay(2000);
    await nextPoint();
    // Even an idle backup would take some time from the other service.
    if (!isOn) backup.child.kill("SIGSTOP");
    rates.set(isOn, await writesPerSecond(isOn ? client : control.client));
    backup.child.kill("SIGCONT");
  }
  ratios.push(rates.get(true) / rates.get(false));
  console.log(
    `  writes a second: ${round(rates.get(true))} with points, ${round(rates.get(false))} without`,
  );
}
const ratio = ratios.sort((a, b) => a - b)[rounds >> 1];
const range = `${ratios[0].toFixed(2)} to ${ratios.at(-1).toFixed(2)}`;
report(
  `with a point each second, writes have ${ratio.toFixed(2)} of their rate (${range})`,
  ratio >= wanted.ratio,
);
await delay(5000);
const before = await nextPoint();
await site.stopAll("SIGKILL");
const killedAt = performance.now();
running.splice(0, Infinity, ...site.startBoxes());
const rescanned = await nextPoint() - before;
const gap = round((performance.now() - killedAt) / 1000);
console.log(
  `after kill -9 of all boxes, the next point takes ${gap} s, and adds ${
    round(rescanned / 1000)
  } kB`,
);
backup.child.kill("SIGTERM");
await backup.ended;

if (!flags["only-points"]) {
  const lines = await start("dump", grid, "people").ended;
  report(`the dump has ${lines} lines`, lines === size);
  await site.stopAll("SIGKILL");
  Deno.removeSync(gridFolder(grid), { recursive: true });
  await start("restore", grid, folder).ended;
}
