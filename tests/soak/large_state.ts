// A box with a large durable state, written to by 60 clients. Meanwhile an agent of another box plays ball with a
// neighbour of the stores. The neighbour must answer quickly, the link must last, and memory must stay in proportion.
//
//   deno task compile
//   deno run -A tests/soak/large_state.ts                                 500 MB, ten minutes
//   deno run -A tests/soak/large_state.ts --megabytes 50 --seconds 30
//
// Exit codes: 0 all was well, 1 something was not, 2 wrong usage.

import { parseArgs } from "@std/cli/parse-args";
import { fromFileUrl } from "@std/path";
import { Boxes } from "../../master/bench/boxes.ts";
import type { Self } from "../../master/bench/process.ts";
import { storeClient } from "./guest.ts";
import { Load, rateOf, type Store, workOn } from "./puts.ts";

const waitMsMax = 100;
const memoryMax = 2.5;

const valueLength = 1000;
/** A store holds at most 64 Mi characters, so a larger state needs several. */
const storeMegabytes = 50;
/** The clients of each store. */
const clients = 6;
/** The player remembers 100,000 round trips. */
const stretchMs = 4000;
/** A ball that is lost leaves at least this much of a stretch without a round trip. */
const lostMs = 1000;

const executable = fromFileUrl(new URL("../../dist/ovid", import.meta.url));
const self: Self = (args) => ({ command: executable, args });

async function residentMegabytes(pid: number): Promise<number> {
  const status = await Deno.readTextFile(`/proc/${pid}/status`);
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) / 1000;
}

async function run(megabytes: number, seconds: number): Promise<boolean> {
  const count = Math.ceil(megabytes / storeMegabytes);
  const stores = Array.from({ length: count }, (_, index) => `store${index}`);
  const keys = Math.ceil(megabytes / count) * 1000;
  await using boxes = new Boxes(self, [
    [
      { id: "neighbour", type: "load_player", routes: { partner: ["player"] } },
      ...stores.map((id) => ({ id, type: "kvs_replica" })),
    ],
    [{ id: "player", type: "load_player", routes: { partner: ["neighbour"] } }],
  ]);
  const [address = ""] = boxes.addresses;
  const [server, player] = boxes.processes;
  if (server === undefined || player === undefined) throw new Error("There are no boxes");
  await using stack = new AsyncDisposableStack();
  const loads = stores.map((name) => {
    const store: Store = {
      connect: (work) => storeClient(address, work, name),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
    return stack.use(new Load(store, workOn(keys, valueLength), clients));
  });
  console.log(`Filling ${stores.length} stores with ${megabytes} MB`);
  await Promise.all(loads.map((load) => load.reach(keys)));

  let [longestMs, mostMegabytes, lostBalls] = [0, 0, 0];
  const endAt = performance.now() + 1000 * seconds;
  while (performance.now() < endAt) {
    await player.say("go");
    const rates = await Promise.all(loads.map((load) => rateOf(load, stretchMs)));
    const rate = rates.reduce((sum, each) => sum + each, 0);
    const times: number[] = JSON.parse(await player.ask("stop"));
    const waitMs = times.reduce((most, ms) => Math.max(most, ms), 0);
    const played = times.reduce((sum, ms) => sum + ms, 0);
    const memory = await residentMegabytes(server.pid);
    if (played < stretchMs - lostMs) lostBalls++;
    longestMs = Math.max(longestMs, waitMs);
    mostMegabytes = Math.max(mostMegabytes, memory);
    const left = Math.max(0, Math.round((endAt - performance.now()) / 1000));
    console.log(
      `${Math.round(rate)} puts a second, neighbour's longest answer ${waitMs.toFixed(0)} ms, ` +
        `${memory.toFixed(0)} MB, ${left} s left`,
    );
  }
  const isWell = (good: boolean) => good ? "met" : "missed";
  const memoryRatio = mostMegabytes / megabytes;
  const checks = [
    [`longest answer ${longestMs.toFixed(0)} ms, wanted ${waitMsMax}`, longestMs <= waitMsMax],
    [
      `memory ${memoryRatio.toFixed(2)} times the state, wanted ${memoryMax}`,
      memoryRatio <= memoryMax,
    ],
    [`balls lost with a link: ${lostBalls}`, lostBalls === 0],
  ] as const;
  for (const [text, good] of checks) console.log(`${text}: ${isWell(good)}`);
  return checks.every(([, good]) => good);
}

const { megabytes = "500", seconds = "600", _: others, ...unknown } = parseArgs(Deno.args, {
  string: ["megabytes", "seconds"],
});
const isKnown = others.length === 0 && Object.keys(unknown).length === 0;
if (!isKnown || !/^[1-9]\d{0,3}$/.test(megabytes) || !/^[1-9]\d{0,4}$/.test(seconds)) {
  console.error("Expected --megabytes 1 to 9999 and --seconds 1 to 99999");
  Deno.exit(2);
}
Deno.exitCode = await run(Number(megabytes), Number(seconds)) ? 0 : 1;
