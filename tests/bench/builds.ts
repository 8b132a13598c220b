// Compares this checkout with another one, such as yesterday's, in one run: both are put under load in turn.
// `deno run -A tests/bench/builds.ts FOLDER [ROUNDS]`
//
//   git worktree add /tmp/before HEAD~100
//   deno run -A tests/bench/builds.ts /tmp/before

import { join } from "@std/path";
import { type Contest, runContest } from "../../master/bench/contest.ts";
import type { Self } from "../../master/bench/process.ts";
import { putsContest } from "../../master/bench/puts.ts";
import { roundTripContest } from "../../master/bench/round_trip.ts";
import { startContest } from "../../master/bench/start.ts";
import { textContest, typedContest } from "../../master/bench/streams.ts";
import { selfCommand } from "../../cli/shell/self.ts";

const [folder, rounds = "9"] = Deno.args;
if (folder === undefined) {
  console.error("Expected the folder of another checkout");
  Deno.exit(2);
}

const other: Self = (args) => ({
  command: Deno.execPath(),
  args: [
    ...["run", "--allow-all", "--quiet", "--no-prompt", "--config", join(folder, "deno.json")],
    ...[join(folder, "cli", "main.ts"), ...args],
  ],
});

const contests: readonly Contest[] = [
  textContest,
  typedContest,
  roundTripContest,
  putsContest,
  startContest,
];
for (const here of contests) {
  const contest = { ...here, ceiling: () => here.ovid(other), reference: 0 };
  const outcome = await runContest(contest, selfCommand, Number(rounds));
  const { name, unit, more, ovid, ceiling, ratio } = outcome;
  const speed = (value: number) => (more ? value : 1 / value).toFixed(2);
  const spread = [ratio.lowerQuartile, ratio.upperQuartile].map(speed).sort().join(" to ");
  const figures = `${Math.round(ovid.median)} and ${Math.round(ceiling.median)} ${unit}`;
  console.log(`${name}: ${figures}; speed ${speed(ratio.median)} (${spread})`);
}
