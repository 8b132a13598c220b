// The rows that need no client library: a replica's return, a round trip, and idle boxes.

import { Boxes } from "../../../master/bench/boxes.ts";
import type { Contender } from "../../../master/bench/contest.ts";
import type { Self } from "../../../master/bench/process.ts";
import { roundTripContest } from "../../../master/bench/round_trip.ts";
import { pause } from "../../../transport/pause.ts";
import { cpuMicros } from "../support.ts";
import { erlangRally } from "./erlang.ts";
import type { Needs } from "./installed.ts";
import { Load, rateOf, type Store, workOn } from "./load.ts";
import { ReplicatedStore } from "./ovid.ts";
import type { Row } from "./table.ts";

/** Something that does the same work as Ovid. */
export interface Peer {
  readonly name: string;
  readonly needs?: Needs;
  /** The target for the ratio of Ovid's figure to the peer's: a minimum, or a maximum if less is better. */
  readonly wanted?: number;
  /** `self` starts the build of Ovid that is measured. */
  start(self: Self): Promise<Contender>;
}

/** A row, and how to start its contenders. */
export interface Comparison extends Row {
  ovid(self: Self): Promise<Contender>;
  readonly peers: readonly Peer[];
}

export const many = 64;

const largeKeys = 50_000;
const largeLength = 1000;
export const largeWork = () => workOn(largeKeys, largeLength);

/** Puts all keys of a large store. */
export async function fill(store: Store): Promise<void> {
  await using load = new Load(store, largeWork(), many);
  await load.reach(largeKeys);
}

export const awayMs = 3000;
export const recoveryMs = 10_000;
export const comparedMs = 5000;

/**
 * Measures which part of its speed a large store regains after one of its boxes was paused. Each measurement has a new
 * store. The control pauses nothing, and shows how much the speed varies anyway.
 */
function recoveries(self: Self, kind: "pause" | "control"): Contender {
  return {
    async measure() {
      await using store = new ReplicatedStore(self);
      await fill(store);
      await using load = new Load(store, largeWork(), many);
      const before = await rateOf(load, comparedMs);
      const backup = store.boxes.processes.at(-1);
      if (backup === undefined) throw new Error("There are no boxes");
      if (kind === "pause") Deno.kill(backup.pid, "SIGSTOP");
      await pause(awayMs);
      Deno.kill(backup.pid, "SIGCONT");
      await pause(recoveryMs);
      const after = await rateOf(load, comparedMs);
      return before > 0 ? after / before : 0;
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

const idleBoxes = 16;
const idleMs = 5000;

/** Measures the processor time of idle boxes, in milliseconds a second. */
async function idleTimes(self: Self): Promise<Contender> {
  const agents = Array.from(
    { length: idleBoxes },
    (_, at) => [{ id: `a${at}`, type: "load_sink" }],
  );
  const boxes = new Boxes(self, agents);
  // A box takes lines for its terminal once it is linked to all others.
  await Promise.all(boxes.processes.map((process) => process.ask("count")));
  const spent = () => boxes.processes.reduce((sum, { pid }) => sum + cpuMicros(pid), 0);
  return {
    async measure() {
      const [before, began] = [spent(), performance.now()];
      await pause(idleMs);
      return (spent() - before) / (performance.now() - began);
    },
    [Symbol.asyncDispose]: () => boxes[Symbol.asyncDispose](),
  };
}

export const comparisons: readonly Comparison[] = [
  {
    name: "return",
    title: "puts a second, 10 s after a replica was away for 3 s, as a part of those before",
    unit: "of before",
    more: true,
    wanted: 0.9,
    ovid: (self) => Promise.resolve(recoveries(self, "pause")),
    peers: [{ name: "no pause", start: (self) => Promise.resolve(recoveries(self, "control")) }],
  },
  {
    name: "round-trip",
    title: "message to an agent in another box, and back",
    unit: "µs",
    more: false,
    ovid: roundTripContest.ovid,
    peers: [
      {
        name: "bare socket",
        wanted: 1.15,
        start: roundTripContest.ceiling,
      },
      { name: "Erlang", needs: { programs: ["erl"] }, start: erlangRally },
    ],
  },
  {
    name: "idle",
    title: `processor time of ${idleBoxes} idle boxes`,
    unit: "ms/s",
    more: false,
    ovid: idleTimes,
    peers: [],
  },
];
