// Readers that follow one channel live, in Ovid and by PostgreSQL's NOTIFY.

import assert from "node:assert/strict";
import { percentile } from "../../core/data/percentile.ts";
import type { Benchmark, BenchRow } from "./harness/benchmark.ts";
import { closedLoop, measureLoad } from "./harness/load.ts";
import { ovidLive } from "./live/ovid.ts";
import { postgresLive } from "./live/postgres.ts";
import type { LiveProduct, LiveReader } from "./live/product.ts";
import { postgresNeeds } from "./peers/postgres.ts";

const crowdOf = (size: number): number => Math.ceil(size / 100);

interface Audience {
  /** The number of readers, from `--size`. */
  readers(size: number): number;
  readonly stalled: number;
  /** Whether each post replaces one long row, so that the store does not grow. */
  readonly isLarge: boolean;
}

const readersRow = (name: string, title: string, audience: Audience): BenchRow<LiveProduct> => ({
  name,
  title,
  async measure(product, site) {
    const count = audience.readers(site.size);
    const text = "x".repeat(audience.isLarge ? 20_000 : 100);
    const readers: LiveReader[] = [];
    let onMessage = (_serial: number): void => {};
    await closedLoop(20, (begun) => begun < count + audience.stalled, async (number) => {
      const isStalled = number >= count;
      const reader = await product.follow(name, (serial) => isStalled || onMessage(serial));
      if (isStalled) reader.stall();
      readers.push(reader);
    });
    let serial = 0;
    let delays: number[] = [];
    const afterWarmUp = () => Promise.resolve(void (delays = []));
    const load = { callers: 1, ms: 6000, warmUpMs: 3000, afterWarmUp };
    const figures = await measureLoad(site, load, async () => {
      const [postedAt, before] = [performance.now(), delays.length];
      const delivered = new Promise<void>((resolve) => {
        onMessage = (received) => {
          assert.equal(received, serial, "a reader gets each message once");
          if (delays.push(performance.now() - postedAt) === before + count) resolve();
        };
      });
      const message = { serial: ++serial, slot: audience.isLarge ? 1 : serial, text };
      await Promise.all([delivered, product.post(name, message)]);
    });
    await Promise.all(readers.map((reader) => reader.close()));
    return {
      "servers' µs a delivery": (figures["servers' µs a call"] ?? NaN) / count,
      "delay: p50, ms": percentile(delays, 0.5),
      "p99": percentile(delays, 0.99),
      "MB": figures["MB"],
      "MB posted": serial * text.length / 1e6,
    };
  },
});

export const benchmark: Benchmark<LiveProduct> = {
  summary: "The delay and the cost of a row's delivery to live readers, beside PostgreSQL",
  details: "The crowd has a reader for every 100 of --size.",
  runtime: "node",
  rounds: 1,
  contenders: [{
    name: "pg1",
    title: "PostgreSQL, with NOTIFY and a select",
    needs: postgresNeeds,
    start: (site) => postgresLive(site, crowdOf(site.size)),
  }, {
    name: "ovid-http",
    title: "Ovid's server-sent events, from a gateway on the agent's box",
    needs: { ovid: true },
    peers: ["pg1"],
    start: (site) => ovidLive(site, "streams"),
  }, {
    name: "ovid-client",
    title: "Ovid, with an AgentClient for each reader",
    needs: { ovid: true },
    peers: ["pg1"],
    start: (site) => ovidLive(site, "clients"),
  }],
  rows: [
    readersRow("few", "10 readers", { readers: () => 10, stalled: 0, isLarge: false }),
    readersRow("large", "10 readers of 20 kB", { readers: () => 10, stalled: 0, isLarge: true }),
    readersRow("stalled", "the same, beside 10 that have stalled", {
      readers: () => 10,
      stalled: 10,
      isLarge: true,
    }),
    readersRow("crowd", "a crowd of readers", { readers: crowdOf, stalled: 0, isLarge: false }),
  ],
};
