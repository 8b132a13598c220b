// The benchmarks of Ovid beside its peers, and their targets.

import { fromFileUrl } from "@std/path";
import { engineFlags } from "../../../bench/bare_command.ts";
import { Boxes } from "../../../bench/boxes.ts";
import { type Contender, rest } from "../../../bench/contest.ts";
import type { Self } from "../../../bench/process.ts";
import { roundTripContest } from "../../../bench/round_trip.ts";
import { cpuMicros } from "../support.ts";
import { erlangRally } from "./erlang.ts";
import { etcd } from "./etcd.ts";
import { Load, rateOf, type Store, type Work, workOn } from "./load.ts";
import { lockService, oneServer, ReplicatedStore } from "./ovid.ts";
import { redis } from "./redis.ts";

/** Something that does the same work as Ovid. */
export interface Peer {
  readonly name: string;
  /** The program that it needs, and the Debian package with it; none for what comes with the runtime. */
  readonly program?: string;
  readonly package?: string;
  /** The target for the ratio of Ovid's figure to the peer's: a minimum, or a maximum if less is better. */
  readonly wanted?: number;
  /** `self` starts the build of Ovid that is measured. */
  start(self: Self): Promise<Contender>;
}

/** A row of the table. */
export interface Comparison {
  readonly name: string;
  readonly title: string;
  readonly unit: string;
  /** Whether more is better, as for a rate; otherwise less is, as for a time. */
  readonly more: boolean;
  /** The target for Ovid's own figure in every round, where no peer has one. */
  readonly wanted?: number;
  ovid(self: Self): Promise<Contender>;
  readonly peers: readonly Peer[];
}

const leadMs = 200;
const sliceMs = 1000;
const warmUpMs = 1500;
export const many = 64;

/** A store that is prepared once and then measured. */
async function measured(
  store: Store,
  prepare: () => Promise<void>,
  measure: () => Promise<number>,
): Promise<Contender> {
  await using stack = new AsyncDisposableStack();
  stack.use(store);
  await prepare();
  const running = stack.move();
  return { measure, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Measures operations a second. */
function rates(store: Store, kind: Work["kind"], clients: number): Promise<Contender> {
  return measured(store, async () => {
    // Keys must exist before they are read, and engines compile code that runs often.
    for (const first of ["put", kind] as const) {
      await using load = new Load(store, workOn(first), many);
      await load.reach(many);
      await rest(warmUpMs);
    }
  }, async () => {
    await using load = new Load(store, workOn(kind), clients);
    await rest(leadMs);
    return await rateOf(load, sliceMs);
  });
}

interface Rated {
  readonly kind: Work["kind"];
  readonly ovid: (self: Self) => Store;
  readonly peer: Omit<Peer, "start" | "wanted"> & { readonly store: () => Promise<Store> };
}

/** Starts the ceiling in the place of a box. */
const bareBox: Self = (args) => ({
  command: Deno.execPath(),
  args: [
    ...["run", engineFlags, "--allow-all", "--no-config"],
    ...[fromFileUrl(import.meta.resolve("./bare_box.ts")), ...args],
  ],
});

/** The same work, for many clients and for one. */
function rated(
  name: string,
  title: string,
  { kind, ovid, peer: { store, ...peer } }: Rated,
  wanted: { readonly many: number; readonly one: number },
): Comparison[] {
  return ([[many, wanted.many], [1, wanted.one]] as const).map(([clients, wanted]) => ({
    name: `${name}-${clients}`,
    title: `${title}, ${clients === 1 ? "one client" : `${clients} clients`}`,
    unit: "a second",
    more: true,
    ovid: (self) => rates(ovid(self), kind, clients),
    peers: [
      { ...peer, wanted, start: async () => await rates(await store(), kind, clients) },
      { name: "bare Deno", start: () => rates(ovid(bareBox), kind, clients) },
    ],
  }));
}

const largeKeys = 50_000;
const largeLength = 1000;
export const largeWork = () => workOn("put", largeKeys, largeLength);

/** Puts all keys of a large store. */
export async function fill(store: Store): Promise<void> {
  await using load = new Load(store, largeWork(), many);
  await load.reach(largeKeys);
}

const waitsMs = 10_000;

/** Measures the longest wait of a client while a large store is written to. */
function longestWaits(store: Store): Promise<Contender> {
  return measured(store, () => fill(store), async () => {
    const load = new Load(store, largeWork(), many);
    await rest(leadMs);
    load.longestMs = 0;
    await rest(waitsMs);
    await load[Symbol.asyncDispose]();
    return load.longestMs;
  });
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
      await rest(awayMs);
      Deno.kill(backup.pid, "SIGCONT");
      await rest(recoveryMs);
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
      await rest(idleMs);
      return (spent() - before) / (performance.now() - began);
    },
    [Symbol.asyncDispose]: () => boxes[Symbol.asyncDispose](),
  };
}

const onEtcd = { name: "etcd", program: "etcd", package: "etcd-server", store: etcd };
const onRedis = { name: "Redis", program: "redis-server", package: "redis-server", store: redis };
const replicated = (self: Self) => new ReplicatedStore(self);

/** All rows. */
export const comparisons: readonly Comparison[] = [
  {
    name: "longest-wait",
    title:
      `longest wait for a put, ${largeKeys} keys of ${largeLength} characters, ${many} clients`,
    unit: "ms",
    more: false,
    ovid: (self) => longestWaits(replicated(self)),
    peers: [{ ...onEtcd, wanted: 2, start: async () => await longestWaits(await etcd()) }],
  },
  {
    name: "return",
    title: "puts a second, 10 s after a replica was away for 3 s, as a part of those before",
    unit: "of before",
    more: true,
    wanted: 0.9,
    ovid: (self) => Promise.resolve(recoveries(self, "pause")),
    peers: [{ name: "no pause", start: (self) => Promise.resolve(recoveries(self, "control")) }],
  },
  ...rated(
    "put",
    "replicated durable put",
    { kind: "put", ovid: replicated, peer: onEtcd },
    { many: 5, one: 1.3 },
  ),
  ...rated(
    "get",
    "linearizable get",
    { kind: "get", ovid: replicated, peer: onEtcd },
    { many: 6, one: 6 },
  ),
  ...rated(
    "lock",
    "lock and release",
    { kind: "lock", ovid: lockService, peer: onEtcd },
    { many: 2, one: 2 },
  ),
  ...rated(
    "server",
    "durable put on one server",
    { kind: "put", ovid: oneServer, peer: onRedis },
    { many: 1, one: 1 },
  ),
  {
    name: "round-trip",
    title: "message to an agent in another box, and back",
    unit: "µs",
    more: false,
    ovid: (self) => roundTripContest(self, 1).ovid(),
    peers: [
      {
        name: "bare socket",
        wanted: 1.15,
        start: () => roundTripContest((args) => ({ command: "", args }), 1).ceiling(),
      },
      { name: "Erlang", program: "erl", package: "erlang-base", start: erlangRally },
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
