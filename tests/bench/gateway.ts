// Calls and events over HTTP: through the gateway, through a server of one's own, and in Restate.

import assert from "node:assert/strict";
import { join } from "node:path";
import { clientsOf, streamsOf, type SubscribeTo } from "./gateway/subscribers.ts";
import type { Benchmark, BenchRow, TurnSite } from "./harness/benchmark.ts";
import { BenchBoxes } from "./harness/boxes.ts";
import { HttpLoad } from "./harness/http_load.ts";
import { closedLoop, measureLoad } from "./harness/load.ts";
import { portOf, whenListening, whenReady } from "./harness/servers.ts";
import { restateNeeds, startRestate } from "./peers/restate.ts";

interface WebService {
  /** Returns the counter's total. */
  call(type: "get" | "increment" | "announce", key: string): Promise<unknown>;
  readonly streams?: SubscribeTo;
  readonly clients?: SubscribeTo;
}

const durations = { ms: 3000, warmUpMs: 3000 };

/** Waits until a server with the gateway's routes answers. */
async function callsTo(address: string): Promise<WebService["call"]> {
  await whenListening(address);
  const http = new HttpLoad(address);
  return async (type, key) => Object(await http.post(`/counters/${type}`, { key })).total;
}

function startBox(site: TurnSite, web?: string): readonly string[] {
  const counter = { type: "./worker.ts", activities: "./echo.ts", ...site.entry };
  return new BenchBoxes(site, site.takeAddresses(1), {
    counters: counter,
    others: counter,
    ...web && { web: { type: "gateway", attrs: { port: portOf(web), expose: ["counters"] } } },
  }).startNew();
}

/** Returns the address of peers/bare_server.ts. */
function startBareServer(site: TurnSite, boxes: readonly string[]): string {
  const [address = ""] = site.takeAddresses(1);
  const file = join(site.sources, "peers/bare_server.ts");
  site.servers.start(address, site.deno, ["run", "-A", file, `${portOf(address)}`, ...boxes]);
  return address;
}

const callsRow = (
  name: string,
  type: "get" | "increment",
  callers: number,
): BenchRow<WebService> => ({
  name,
  title: `${callers} callers each ${type} a counter of their own`,
  async measure({ call }, site) {
    await whenReady(() => call("get", "first"));
    const totals: number[] = [];
    return await measureLoad(site, { callers, ...durations }, async (caller) => {
      totals[caller] = (totals[caller] ?? 0) + (type === "get" ? 0 : 1);
      assert.equal(await call(type, `${name}${caller}`), totals[caller]);
    });
  },
});

/** @param share The number of subscribers for each entity of `--size`. */
const eventsRow = (name: "streams" | "clients", share: number): BenchRow<WebService> => ({
  name,
  title: `one event at a time, to subscribed ${name}`,
  async measure({ call, [name]: subscribe }, site) {
    if (subscribe === undefined) return {};
    const count = Math.ceil(share * site.size);
    const closers: (() => unknown)[] = [];
    let onEvent = (): void => {};
    await closedLoop(20, (begun) => begun < count, async () => {
      closers.push(await subscribe(name, () => onEvent()));
    });
    const figures = await measureLoad(site, { callers: 1, ...durations }, async () => {
      let missing = count;
      const delivered = new Promise<void>((resolve) => onEvent = () => --missing || resolve());
      await Promise.all([delivered, call("announce", name)]);
    });
    await Promise.all(closers.map((close) => close()));
    return {
      "servers' µs a delivery": (figures["servers' µs a call"] ?? NaN) / count,
      "p50 to reach all, ms": figures["p50, ms"],
    };
  },
});

export const benchmark: Benchmark<WebService> = {
  summary: "Calls and events over HTTP, beside Restate and a bare server",
  details: "There is a stream for every 100 of --size, and a subscribed client for every 500.",
  runtime: "node",
  rounds: 1,
  contenders: [{
    name: "bare",
    title: "Deno.serve with a Map, and without a disk",
    needs: {},
    async start(site) {
      const address = startBareServer(site, []);
      return { call: await callsTo(address), streams: streamsOf(address) };
    },
  }, {
    name: "restate-http",
    title: "Restate, one node",
    needs: restateNeeds,
    async start(site) {
      const http = new HttpLoad((await startRestate(site)).ingress);
      return { call: (type, key) => http.post(`/counters/${key}/${type}`) };
    },
  }, {
    name: "ovid-http",
    title: "Ovid's gateway, on one box with its agent",
    needs: { ovid: true },
    peers: ["bare", "restate-http"],
    async start(site) {
      const [web = ""] = site.takeAddresses(1);
      const clients = clientsOf(site, startBox(site, web));
      return { call: await callsTo(web), streams: streamsOf(web), clients };
    },
  }, {
    name: "ovid-client",
    title: "Deno.serve with an AgentClient, and one box",
    needs: { ovid: true },
    peers: ["bare", "restate-http"],
    start: async (site) => ({ call: await callsTo(startBareServer(site, startBox(site))) }),
  }],
  rows: [
    callsRow("get", "get", 64),
    callsRow("crowded-get", "get", 640),
    callsRow("increment", "increment", 64),
    eventsRow("streams", 1 / 100),
    eventsRow("clients", 1 / 500),
  ],
};
