// What the row `return` of peers.ts sums up, second by second: the puts of a large store, and the processor time that
// each put costs, before, while and after a box is paused.
//
//   deno task compile && deno run -A tests/bench/return_profile.ts [RUNS]

import { fromFileUrl } from "@std/path";
import { pause } from "../../transport/pause.ts";
import { Load } from "./peers/load.ts";
import { ReplicatedStore } from "./peers/ovid.ts";
import { awayMs, comparedMs, fill, largeWork, many, recoveryMs } from "./peers/works.ts";
import { cpuMicros, round } from "./support.ts";

const command = fromFileUrl(new URL("../../dist/ovid", import.meta.url));
const [runs = "1"] = Deno.args;
if (!/^[1-9]\d{0,2}$/.test(runs)) {
  console.error(`RUNS is ${runs}, expected 1 to 999`);
  Deno.exit(2);
}

const print = (cells: readonly string[]) =>
  console.log(cells.map((cell) => cell.padStart(11)).join(""));
const phases = { before: comparedMs, away: awayMs, back: recoveryMs, after: comparedMs };

for (let run = 0; run < Number(runs); run++) {
  await using store = new ReplicatedStore((args) => ({ command, args }));
  await fill(store);
  await using load = new Load(store, largeWork(), many);
  const boxes = store.boxes.processes.map(({ pid }) => pid);
  const spent = () => ["self" as const, ...boxes].map(cpuMicros);
  print(["", "puts", ...["clients", "box 1", "box 2", "box 3"].map((name) => `${name} µs`)]);
  for (const [phase, ms] of Object.entries(phases)) {
    for (const pid of boxes.slice(-1)) Deno.kill(pid, phase === "away" ? "SIGSTOP" : "SIGCONT");
    for (let second = 0; second < ms / 1000; second++) {
      const [answered, before] = [load.answered, spent()];
      await pause(1000);
      const puts = load.answered - answered;
      const costs = spent().map((micros, at) => (micros - (before[at] ?? 0)) / puts);
      print([phase, ...[puts, ...costs].map(round)]);
    }
  }
}
