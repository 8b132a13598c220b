// The rows that one program measures through each product's own client. A turn measures its rows in this order.

import {
  etcd,
  gateway,
  gobby,
  group,
  oneBox,
  pipelinedRedis,
  type Product,
  redis,
  restate,
  restateIngress,
  threeBoxes,
} from "./products.ts";
import type { Work } from "./program/callers.ts";
import type { Row } from "./table.ts";
import { mostCalls, type Turn } from "./turn.ts";

/** How long to measure a rate, and how long the spread of waits, in milliseconds. */
export interface Times {
  readonly ms: number;
  readonly tailMs: number;
}

/** A figure of one turn. Rows that share one measure it once. */
export type Figure = (turn: Turn, times: Times) => number | Promise<number>;

export interface CallRow extends Row {
  readonly figure: Figure;
  readonly ovid: Product;
  /** Each peer, with the target for the ratio of Ovid's figure to its own. */
  readonly peers: readonly (readonly [peer: Product, wanted?: number | undefined])[];
}

const rates = new Map<string, Figure>();

function rate(work: Work, calls: number): Figure {
  return rates.getOrInsert(
    `${work} ${calls}`,
    async (turn, { ms }) => (await turn.measure({ work, calls, ms }, ms)).rate,
  );
}

/** A session of Gobby may hold no more locks. */
const locksMax = 1000;

/** The same work with few and many concurrent calls. Targets are by the number of calls. */
function rated(
  name: string,
  title: string,
  work: Work,
  ovid: Product,
  ...peers: (readonly [Product, { readonly [calls: number]: number }?])[]
): CallRow[] {
  return [1, 64, work === "lock" ? locksMax : mostCalls].map((calls) => ({
    name: `${name}-${calls}`,
    title: `${title}, ${calls === 1 ? "one call at a time" : `${calls} calls at once`}`,
    ...{ unit: "a second", more: true, figure: rate(work, calls), ovid },
    peers: peers.map(([peer, wanted]) => [peer, wanted?.[calls]]),
  }));
}

const memory: Figure = (turn) => turn.memory();

const tail = (work: Work): Figure => async (turn, { ms, tailMs }) => {
  const { p50, p99 } = await turn.measure({ work, calls: mostCalls, ms: tailMs }, ms);
  return p99 / p50;
};

const large = { work: "put", calls: 64, keys: 50_000, valueLength: 1000 } as const;

export const callRows: readonly CallRow[] = [
  {
    ...{
      name: "first-write",
      title: "Gobby: time from a new start to the first write",
      unit: "ms",
      more: false,
    },
    ...{ figure: (turn) => turn.firstWriteMs, ovid: gobby, peers: [[etcd, 1.5]] },
  },
  {
    ...{
      name: "idle-gobby",
      title: "Gobby: processor time with an idle client",
      unit: "ms/s",
      more: false,
    },
    ...{ figure: (turn, { ms }) => turn.idle(ms), ovid: gobby, peers: [[etcd, 1]] },
  },
  ...rated("put", "Gobby: put", "put", gobby, [etcd, { 1: 1.3, 64: 6, 1024: 8 }]),
  ...rated("get", "Gobby: linearizable get", "get", gobby, [etcd, { 64: 20 }]),
  ...rated("lock", "Gobby: lock and release", "lock", gobby, [etcd, { 64: 12 }]),
  ...rated("one-box", "counter on one box", "add", oneBox, [redis, { 1024: 1 }], [pipelinedRedis], [
    restate,
  ]),
  ...rated("three-boxes", "counter on three boxes", "add", threeBoxes, [restate, {
    1: 4.5,
    64: 24,
  }]),
  {
    name: "gateway",
    title: "counter through the gateway, 64 keep-alive connections",
    unit: "a second",
    more: true,
    figure: rate("add", 64),
    ovid: gateway,
    peers: [[restateIngress, 5]],
  },
  ...rated("group", "put through GroupClient", "put", group, [etcd]),
  {
    ...{
      name: "memory-gobby",
      title: "Gobby: memory after the rows above",
      unit: "MB",
      more: false,
      wanted: 339,
    },
    ...{ figure: memory, ovid: gobby, peers: [[etcd]] },
  },
  {
    ...{
      name: "memory-boxes",
      title: "counter on three boxes: the same",
      unit: "MB",
      more: false,
      wanted: 398,
    },
    ...{ figure: memory, ovid: threeBoxes, peers: [[restate]] },
  },
  {
    ...{
      name: "tail-gobby",
      title: `Gobby: p99 over p50 of puts, ${mostCalls} calls at once`,
      unit: "p99/p50",
    },
    ...{ more: false, wanted: 5, figure: tail("put"), ovid: gobby, peers: [] },
  },
  {
    ...{ name: "tail-boxes", title: "counter on three boxes: the same", unit: "p99/p50" },
    ...{ more: false, wanted: 5, figure: tail("add"), ovid: threeBoxes, peers: [] },
  },
  {
    name: "longest-wait",
    title:
      `longest wait for a put through GroupClient, ${large.keys} keys of ${large.valueLength} characters`,
    ...{ unit: "ms", more: false, isExtra: true, ovid: group, peers: [[etcd, 2]] },
    async figure(turn, { ms }) {
      await turn.run({ ...large, ms: 0 });
      return (await turn.measure({ ...large, ms: 10 * ms }, ms)).longest;
    },
  },
];
