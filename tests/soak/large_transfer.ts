// A replica that was away fetches a large state. Meanwhile an agent of another box plays ball with its neighbour, which
// must answer quickly, and the link must last.
//
//   deno task compile
//   deno run -A tests/soak/large_transfer.ts                  500 MB in entries of 1,000 characters, by VR
//   deno run -A tests/soak/large_transfer.ts paxos 30 20      30 MB in entries of 20, by Multi-Paxos
//
// OVID=PATH tries another build. Exit codes: 0 all was well, 1 something was not, 2 wrong usage.

import { fromFileUrl } from "@std/path";
import { Boxes } from "../../master/bench/boxes.ts";
import type { Self } from "../../master/bench/process.ts";
import { GroupClient } from "../../client/group_client.ts";
import { pause } from "../../transport/pause.ts";
import { Guest } from "./guest.ts";

/** Boxes give up on a peer that is silent for twice as long. */
const waitMsMax = 500;
const stretchMs = 2000;
const stretchesMax = 150;
/** How many characters one operation adds. */
const operationLength = 100_000;

const [protocol = "vr", megabytes = "500", length = "1000", ...others] = Deno.args;
const isNumber = (text: string) => /^[1-9]\d{0,3}$/.test(text);
if (!/^(vr|paxos)$/.test(protocol) || !isNumber(megabytes) || !isNumber(length) || others[0]) {
  console.error("Expected vr or paxos, then megabytes and the length of an entry, 1 to 9999 each");
  Deno.exit(2);
}

const type = fromFileUrl(import.meta.resolve(`./filler_${protocol}.ts`));
const executable = fromFileUrl(import.meta.resolve("../../dist/ovid"));
const self: Self = (args) => (
  {
    command: Deno.env.get("OVID") ?? executable,
    args: [...args, `--plugins=${import.meta.dirname}`],
  }
);
const attrs = {
  ...{ replicas: ["r0", "r1", "r2"], machine: "filler" },
  ...{ checkpointOperations: 10, keepOperations: 10 },
};
const playing = (id: string, partner: string) => (
  { id, type: "load_player", routes: { partner: [partner] } }
);
await using boxes = new Boxes(self, [
  [{ id: "a", type: "load_sink" }, { id: "r0", type, attrs }],
  [{ id: "b", type: "load_sink" }, { id: "r1", type, attrs }],
  [playing("neighbour", "player"), { id: "r2", type, attrs }],
  [playing("player", "neighbour")],
]);
const [r0 = "", r1 = "", r2 = ""] = boxes.addresses;
const [, , away, player] = boxes.processes;
if (away === undefined || player === undefined) throw new Error("There are no boxes");

// It answers only when the boxes are linked.
await away.ask("stop");
Deno.kill(away.pid, "SIGSTOP");
console.log(`Filling two of three replicas with ${megabytes} MB`);
await using client = new GroupClient({ replicas: { r0, r1 }, deadlineMs: 60_000 });
const operation = { count: Math.ceil(operationLength / Number(length)), length: Number(length) };
let entries: unknown;
try {
  for (let done = 0; done < 1e6 * Number(megabytes); done += operationLength) {
    entries = await client.invoke(operation);
  }
} finally {
  Deno.kill(away.pid, "SIGCONT");
}

async function isThere(): Promise<boolean> {
  using guest = await Guest.open(r2);
  const look = { type: "look", id: 1, operation: { count: 0, length: 0 } };
  return Object(await guest.ask("r2", look)).result === entries;
}

// Balls are lost until the links are back.
do {
  await player.say("go");
  await pause(20);
} while (await player.ask("stop") === "[]");

let [longestMs, hasArrived] = [0, false];
for (let stretch = 1; stretch <= stretchesMax && !hasArrived; stretch++) {
  await player.say("go");
  const beganAt = performance.now();
  await pause(stretchMs);
  hasArrived = await isThere().catch(() => false);
  const times: number[] = JSON.parse(await player.ask("stop"));
  // The last ball has not come back yet, or is lost.
  const lastMs = performance.now() - beganAt - times.reduce((sum, ms) => sum + ms, 0);
  const waitMs = times.reduce((most, ms) => Math.max(most, ms), lastMs);
  longestMs = Math.max(longestMs, waitMs);
  console.log(
    `${stretch * stretchMs / 1000} s: neighbour's longest answer ${waitMs.toFixed(0)} ms`,
  );
}
const isQuick = longestMs <= waitMsMax;
console.log(`the replica has ${hasArrived ? "all" : "not got its"} ${entries} entries`);
console.log(
  `longest answer ${longestMs.toFixed(0)} ms, wanted ${waitMsMax}: ${isQuick ? "met" : "missed"}`,
);
Deno.exitCode = hasArrived && isQuick ? 0 : 1;
