// Durable counters in Ovid, Redis and Restate. No two callers share a key, so every answer has one right value.

import assert from "node:assert/strict";
import type { BenchContender, Benchmark, BenchRow } from "./harness/benchmark.ts";
import { BenchBoxes } from "./harness/boxes.ts";
import { loadOvidClient, loadPackage } from "./harness/clients.ts";
import { HttpLoad } from "./harness/http_load.ts";
import { measureLoad } from "./harness/load.ts";
import { portOf, whenReady } from "./harness/servers.ts";
import { restateNeeds, startRestate } from "./peers/restate.ts";

/** Adds one to a counter, and returns its total. */
type Add = (key: string) => Promise<unknown>;

const ovid = (copies: number, peers: string[]): BenchContender<Add> => ({
  name: `ovid${copies}`,
  title: `Ovid, copies: ${copies}`,
  needs: { ovid: true },
  peers,
  async start(site) {
    const counters = { type: "./counters.ts", ...site.entry };
    const boxes = new BenchBoxes(site, site.takeAddresses(copies), { counters }).startNew();
    const { AgentClient } = await loadOvidClient(site);
    const client = new AgentClient({ agent: "counters", boxes });
    return async (key) => (await client.ask({ type: "increment", key })).total;
  },
});

const gateway: BenchContender<Add> = {
  name: "ovid-http",
  title: "Ovid's gateway, on one box with its agent",
  needs: { ovid: true },
  peers: ["restate-http"],
  start(site) {
    const [web = ""] = site.takeAddresses(1);
    new BenchBoxes(site, site.takeAddresses(1), {
      counter: { type: "./counter.ts", ...site.entry },
      web: { type: "gateway", attrs: { port: portOf(web), expose: ["counter"] } },
    }).startNew();
    const http = new HttpLoad(web);
    return Promise.resolve(async (key) => Object(await http.post("/counter/add", { key })).total);
  },
};

/** As durable as a box: it syncs before it answers. */
const redis = (name: string, enableAutoPipelining: boolean): BenchContender<Add> => ({
  name,
  title: `Redis, ${enableAutoPipelining ? "with" : "without"} automatic pipelining`,
  needs: { programs: ["redis-server"], packages: ["ioredis"] },
  start(site) {
    const [address = ""] = site.takeAddresses(1);
    site.servers.start(address, "redis-server", [
      ...["--bind", "127.0.0.1", "--port", `${portOf(address)}`, "--loglevel", "warning"],
      ...["--appendonly", "yes", "--appendfsync", "always", "--save", ""],
    ]);
    const { Redis } = loadPackage(site, "ioredis");
    const options = { enableAutoPipelining, retryStrategy: () => 10 };
    // Connections are refused while the server starts. A call that fails still rejects.
    const client = new Redis(`redis://${address}`, options).on("error", () => {});
    return Promise.resolve((key) => client.incr(key));
  },
});

const restate: BenchContender<Add> = {
  name: "restate3",
  title: "Restate, three nodes, with a virtual object",
  needs: restateNeeds,
  async start(site) {
    const { call } = await startRestate(site, 3);
    return (key) => call({ service: "counters", handler: "increment", key });
  },
};

const restateIngress: BenchContender<Add> = {
  name: "restate-http",
  title: "Restate, one node, called by plain HTTP",
  needs: restateNeeds,
  async start(site) {
    const http = new HttpLoad((await startRestate(site)).ingress);
    return (key) => http.post(`/counters/${key}/increment`);
  },
};

const saturated: BenchRow<Add> = {
  name: "add",
  title: "64 callers each add to a counter of their own",
  async measure(add, site) {
    await whenReady(() => add("first"));
    const totals: number[] = [];
    return await measureLoad(site, { callers: 64, ms: 1000, warmUpMs: 1000 }, async (caller) => {
      totals[caller] = (totals[caller] ?? 0) + 1;
      assert.equal(await add(`k${caller}`), totals[caller]);
    });
  },
};

export const benchmark: Benchmark<Add> = {
  summary: "A durable counter, through each product's client and by HTTP, beside Redis and Restate",
  runtime: "node",
  rounds: 3,
  contenders: [
    ovid(1, ["redis", "redis-pipelined"]),
    redis("redis", false),
    redis("redis-pipelined", true),
    ovid(3, ["restate3"]),
    restate,
    gateway,
    restateIngress,
  ],
  rows: [saturated],
};
