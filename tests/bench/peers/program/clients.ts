// Each product's own client, as a program on Node uses it. The packages of peers are loaded from a folder outside the
// project's dependencies.

import { createRequire } from "node:module";
import { setTimeout as rest } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { HttpLoad } from "./http_load.ts";
import { contentsOf, type Shop } from "./orders.ts";
import { shopOf } from "./ovid_shop.ts";
import { openShop, type Pool, poolSize, requireStandbys, urlOf } from "./postgres.ts";

/** What a client can do; each product has a part of it. */
export interface Client extends Partial<Shop> {
  put?(key: string, value: string): Promise<unknown>;
  get?(key: string): Promise<string | null | undefined>;
  /** Takes a lock and releases it. */
  lock?(key: string): Promise<unknown>;
  /** Adds one to a counter, and returns its total. */
  add?(key: string): Promise<number>;
  /** Reads the total of a counter. */
  total?(key: string): Promise<number>;
  /** Runs a workflow that doubles its input three times, and returns the output. */
  workflow?(run: string, input: number): Promise<number>;
  /** Does now what the product would do by itself within a minute of its first load. Ovid creates the entity `lastKey`. */
  settle?(lastKey: string): Promise<unknown>;
}

/** Where the libraries are. */
export interface Libraries {
  /** The bundle that `ovid/client` is on Node. */
  readonly ovid: string;
  /** The folder whose node_modules has the packages of peers. */
  readonly packages: string;
}

/** Loads a library, and returns how to connect to servers that are starting. */
type Loader = (libraries: Libraries) => Promise<(addresses: string[]) => Client | Promise<Client>>;

export const loadPackage = (packages: string, name: string) => createRequire(`${packages}/`)(name);

const loadOvid = ({ ovid }: Libraries) => import(pathToFileURL(ovid).href);

const startMsMax = 120_000;

/** Repeats an attempt until the servers are ready for it. */
export async function whenReady(attempt: () => Promise<unknown>): Promise<void> {
  for (const until = performance.now() + startMsMax;; await rest(10)) {
    try {
      return void await attempt();
    } catch (error) {
      if (performance.now() > until) throw error;
    }
  }
}

async function fetchOk(url: string, init?: RequestInit): Promise<void> {
  const response = await fetch(url, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text}`);
}

/** Tells Restate where its handlers run. */
function deploy(admin = "", service = ""): Promise<void> {
  const deployment = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ uri: `http://${service}` }),
  };
  return whenReady(() => fetchOk(`http://${admin}/deployments`, deployment));
}

const named = (addresses: string[], nameOf: (index: number) => string) =>
  Object.fromEntries(addresses.map((address, index) => [nameOf(index), address]));

const redis = (enableAutoPipelining: boolean): Loader => ({ packages }) => {
  const { Redis } = loadPackage(packages, "ioredis");
  return Promise.resolve(([address]) => {
    const client = new Redis(`redis://${address}`, {
      enableAutoPipelining,
      retryStrategy: () => 10,
    });
    // Refused connections while the server starts. A call that fails still rejects.
    client.on("error", () => {});
    return { add: (key) => client.incr(key) };
  });
};

/** A pool for the primary, once the standbys follow it. */
async function connectToPostgres(
  packages: string,
  [primary = "", ...standbys]: string[],
): Promise<Pool> {
  const { Pool } = loadPackage(packages, "pg");
  // The end of the servers breaks idle connections. A call that fails still rejects.
  const pool = new Pool({ connectionString: urlOf(primary), max: poolSize }).on("error", () => {});
  await whenReady(() => requireStandbys(pool, standbys.length));
  return pool;
}

export const loaders = {
  async gobby(libraries) {
    const { GobbyClient } = await loadOvid(libraries);
    return (addresses) => {
      const client = new GobbyClient({ servers: named(addresses, (at) => `gobby/s${at + 1}`) });
      return {
        put: (key, value) => client.put(key, value),
        get: async (key) => (await client.get(key))?.value,
        lock: async (key) => await (await client.lock(key)).release(),
      };
    };
  },
  async group(libraries) {
    const { GroupClient, KvClient } = await loadOvid(libraries);
    return (addresses) =>
      new KvClient(new GroupClient({ replicas: named(addresses, (at) => `r${at}`) }));
  },
  async agent(libraries) {
    const { AgentClient } = await loadOvid(libraries);
    return (boxes) => {
      const client = new AgentClient({ agent: "counters", boxes });
      return { add: async (key) => (await client.ask({ type: "increment", key })).total };
    };
  },
  async orders(libraries) {
    const { AgentClient } = await loadOvid(libraries);
    return (boxes) => {
      const client = new AgentClient({ agent: "orders", boxes });
      return {
        ...shopOf(client),
        settle: (order) => client.ask({ type: "create", order, ...contentsOf(-1) }),
      };
    };
  },
  async workflows(libraries) {
    const { AgentClient } = await loadOvid(libraries);
    return (boxes) => {
      const client = new AgentClient({ agent: "doubling", boxes });
      return {
        workflow: async (key, input) =>
          (await client.ask({ type: "start", key, input, wait: true })).output,
        settle: (key) => client.ask({ type: "start", key, input: 1, wait: true }),
      };
    };
  },
  postgres: ({ packages }) =>
    Promise.resolve(async (addresses) => {
      const pool = await connectToPostgres(packages, addresses);
      return { ...await openShop(pool), settle: () => pool.query("vacuum analyze orders") };
    }),
  dbos({ packages }) {
    const { DBOS } = loadPackage(packages, "@dbos-inc/dbos-sdk");
    const doubling = DBOS.registerWorkflow(async (value: number) => {
      const double = () => Promise.resolve(2 * value);
      for (let step = 0; step < 3; step++) value = await DBOS.runStep(double);
      return value;
    }, { name: "doubling" });
    return Promise.resolve(async (addresses) => {
      const pool = await connectToPostgres(packages, addresses);
      DBOS.setConfig({
        name: "peers",
        systemDatabaseUrl: urlOf(addresses[0] ?? ""),
        systemDatabasePoolSize: poolSize,
        runAdminServer: false,
        logLevel: "error",
      });
      await DBOS.launch();
      return {
        workflow: (run, input) => DBOS.withNextWorkflowID(run, () => doubling(input)),
        settle: () => pool.query("vacuum analyze"),
      };
    });
  },
  etcd({ packages }) {
    const { Etcd3 } = loadPackage(packages, "etcd3");
    return Promise.resolve(async (hosts) => {
      // After a refused connection, this client would wait for seconds.
      await Promise.all(hosts.map((host) => whenReady(() => fetchOk(`http://${host}/health`))));
      const client = new Etcd3({ hosts });
      return {
        put: (key, value) => client.put(key).value(value).exec(),
        get: (key) => client.get(key).string(),
        lock: async (key) => await (await client.lock(key).acquire()).release(),
      };
    });
  },
  redis: redis(false),
  pipelinedRedis: redis(true),
  restate({ packages }) {
    const { connect } = loadPackage(packages, "@restatedev/restate-sdk-clients");
    return Promise.resolve(async ([ingress, admin, service]) => {
      await deploy(admin, service);
      const client = connect({ url: `http://${ingress}` });
      return {
        add: (key) => client.objectClient({ name: "counters" }, key).increment(),
        // One call, where submitting the workflow and attaching to it would take two.
        workflow: (key, parameter) =>
          client.call({ service: "doubling", handler: "run", key, parameter }),
      };
    });
  },
  gateway: () =>
    Promise.resolve(([address = ""]) => {
      const load = new HttpLoad(address);
      const post = (path: string) => async (key: string) =>
        (await load.post(path, { key }) as { total: number }).total;
      return { add: post("/counter/add"), total: post("/counter/get") };
    }),
  ingress: () =>
    Promise.resolve(async ([address = "", admin, service]) => {
      await deploy(admin, service);
      const load = new HttpLoad(address);
      const post = (handler: string) => async (key: string) =>
        await load.post(`/counters/${key}/${handler}`) as number;
      return { add: post("increment"), total: post("total") };
    }),
} satisfies Record<string, Loader>;
