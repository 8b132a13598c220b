// Many runs of a workflow on three real boxes wake at the same moment, while callers ask in a loop. All runs must end,
// all calls be answered, and no leader may change.
//
//   deno run -A tests/soak/mass_wake.ts [--runs 50000] [--callers 400] [--seconds 60]
//
// The runs wake after `--seconds`, which must be enough to start them all.

import { assert, assertEquals } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { AgentClient } from "../../client/agent_client.ts";
import { pause } from "../../transport/pause.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const { runs = 50_000, callers = 400, seconds = 60 } = parseArgs(Deno.args);

const source = `import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "sleeper",
  unknownFields: "drop",
  input: z.number(),
  output: z.null(),
  *run(flow, wakeAt) {
    yield* flow.sleep(Math.max(0, wakeAt - flow.wallNow));
    return null;
  },
});
`;

await using grid = new RealBoxes();
const boxes = grid.addresses;
grid.writeFile("sleeper.ts", source);
grid.writeFile(grid.grid, { runs: { type: "./sleeper.ts", boxes } });
grid.startBoxes("--new");
await grid.whole();
await using client = new AgentClient({ agent: "runs", boxes, deadlineMs: 120_000 });

const keys = Array.from({ length: Number(runs) }, (_, index) => `run ${index}`);
const wakeAt = Date.now() + 1000 * Number(seconds);
await Promise.all(keys.map((key) => client.ask({ type: "start", key, input: wakeAt })));
// Runs wake in the order of their times.
await client.ask({ type: "start", key: "last", input: wakeAt + 10 });
const views = await grid.views();
assert(Date.now() < wakeAt, "the runs have not all started in time: raise --seconds");
console.log(`${runs} runs have started, and wake in ${wakeAt - Date.now()} ms`);
await pause(wakeAt - 500 - Date.now());

let [answers, slowestMs] = [0, 0];
await Promise.all(Array.from({ length: Number(callers) }, async () => {
  for (let isDone = false; !isDone; answers++) {
    const askedAt = Date.now();
    assert(askedAt < wakeAt + 600_000, "the runs have not ended within ten minutes");
    const { status } = await client.ask({ type: "status", key: "last" }, { deadlineMs: 10_000 });
    isDone = status === "done";
    slowestMs = Math.max(slowestMs, Date.now() - askedAt);
  }
}));
console.log(
  `The last run ended after ${
    Date.now() - wakeAt
  } ms, beside ${answers} answers; the slowest took ${slowestMs} ms`,
);
assertEquals(await grid.views(), views, `the waking has changed a leader\n${grid.lastLines()}`);
const ends = await Promise.all(keys.map((key) => client.ask({ type: "status", key })));
assertEquals(ends.filter(({ status }) => status !== "done").length, 0, "runs have not ended");
assertEquals(
  await grid.views(),
  views,
  `the burst of queries has changed a leader\n${grid.lastLines()}`,
);
console.log("All runs have ended, with no election");
