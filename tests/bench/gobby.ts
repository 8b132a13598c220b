// Gobby beside etcd, with three members each. No two callers share a key, so every answer has one right value.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { BenchContender, Benchmark, BenchRow } from "./harness/benchmark.ts";
import { BenchBoxes } from "./harness/boxes.ts";
import { loadOvidClient, loadPackage } from "./harness/clients.ts";
import { fetchText } from "./harness/http_load.ts";
import { measureLoad } from "./harness/load.ts";
import { whenReady } from "./harness/servers.ts";
import { costOf } from "./harness/usage.ts";

interface Store {
  put(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<string | null | undefined>;
  /** Takes a lock, and releases it. */
  lock(key: string): Promise<unknown>;
}

const gobby: BenchContender<Store> = {
  name: "gobby",
  title: "Gobby on three boxes",
  needs: { ovid: true },
  peers: ["etcd"],
  async start(site) {
    const gobby = { type: "gobby", ...site.entry };
    const boxes = new BenchBoxes(site, site.takeAddresses(3), { gobby }).startNew();
    const { GobbyClient } = await loadOvidClient(site);
    const servers = Object.fromEntries(boxes.map((box, at) => [`gobby/s${at + 1}`, box]));
    const client = new GobbyClient({ servers });
    await whenReady(() => client.put("first", "1"));
    return {
      put: (key, value) => client.put(key, value),
      get: async (key) => (await client.get(key))?.value,
      lock: async (key) => await (await client.lock(key)).release(),
    };
  },
};

const etcd: BenchContender<Store> = {
  name: "etcd",
  title: "three members of etcd, with all defaults",
  needs: { programs: ["etcd"], packages: ["etcd3"] },
  async start(site) {
    const hosts = site.takeAddresses(3);
    const peerUrls = site.takeAddresses(3).map((address) => `http://${address}`);
    for (const [at, host] of hosts.entries()) {
      site.servers.start(host, "etcd", [
        `--name=m${at}`,
        "--logger=zap",
        "--log-level=error",
        `--initial-cluster=${peerUrls.map((url, member) => `m${member}=${url}`).join()}`,
        `--listen-client-urls=http://${host}`,
        `--advertise-client-urls=http://${host}`,
        `--listen-peer-urls=${peerUrls[at]}`,
        `--initial-advertise-peer-urls=${peerUrls[at]}`,
      ]);
    }
    // After a refused connection, the client would wait for seconds.
    await Promise.all(hosts.map((host) => whenReady(() => fetchText(`http://${host}/health`))));
    const client = new (loadPackage(site, "etcd3").Etcd3)({ hosts });
    await whenReady(() => client.put("first").value("1").exec());
    return {
      put: (key, value) => client.put(key).value(value).exec(),
      get: (key) => client.get(key).string(),
      lock: async (key) => await (await client.lock(key).acquire()).release(),
    };
  },
};

const saturated = { callers: 64, ms: 1000, warmUpMs: 1000 };

const valueOf = (serial: number): string => `${serial}`.padStart(100, "v");

const idle: BenchRow<Store> = {
  name: "idle",
  title: "the processor time of servers with an idle client",
  async measure(_, { ms = 10_000 }) {
    await sleep(ms / 10);
    const { elapsedMs, processorUs } = await costOf(() => sleep(ms));
    return { "servers' ms a second": processorUs / elapsedMs };
  },
};

const put = (name: string, load: typeof saturated): BenchRow<Store> => ({
  name,
  title: `puts of 100 characters, ${load.callers} at a time`,
  async measure(store, site) {
    const values = new Map<string, string>();
    let puts = 0;
    const figures = await measureLoad(site, load, async (caller) => {
      const [key, value] = [`k${caller}`, valueOf(puts++)];
      values.set(key, value);
      await store.put(key, value);
    });
    for (const [key, value] of values) assert.equal(await store.get(key), value);
    return figures;
  },
});

const get: BenchRow<Store> = {
  name: "get",
  title: "linearizable gets, 64 at a time",
  async measure(store, site) {
    const values = Array.from({ length: saturated.callers }, (_, caller) => valueOf(caller));
    await Promise.all(values.map((value, caller) => store.put(`k${caller}`, value)));
    return await measureLoad(site, saturated, async (caller) => {
      assert.equal(await store.get(`k${caller}`), values[caller]);
    });
  },
};

const lock: BenchRow<Store> = {
  name: "lock",
  title: "locks that are taken and released, 64 at a time",
  measure: (store, site) =>
    measureLoad(site, saturated, async (caller) => void await store.lock(`lock${caller}`)),
};

export const benchmark: Benchmark<Store> = {
  summary: "Puts, gets and locks of Gobby, beside etcd",
  runtime: "node",
  rounds: 3,
  contenders: [gobby, etcd],
  rows: [
    idle,
    put("put", saturated),
    // Code that runs once for each batch is still cold after many concurrent calls.
    put("lone-put", { callers: 1, ms: 1000, warmUpMs: 5000 }),
    get,
    lock,
  ],
};
