// The products that one program is measured with: what must be installed, and how their servers start. All listen on
// loopback only, and keep their data in the folder of their turn.

import { fromFileUrl, join } from "@std/path";
import { freeAddresses } from "../../../master/bench/boxes.ts";
import type { Invocation, Self } from "../../../master/bench/process.ts";
import { type Needs, restateServer } from "./installed.ts";
import type { loaders } from "./program/clients.ts";

/** What servers are started with. */
export interface Site {
  readonly folder: string;
  /** Starts the build of Ovid that is measured. */
  readonly self: Self;
  /** The folder of the peers' npm packages. */
  readonly packages: string;
  /** The folder of the bundled programs. */
  readonly programs: string;
}

export interface Product {
  readonly name: string;
  readonly client: keyof typeof loaders;
  readonly needs: Needs;
  /** The servers, and the addresses that the client is given. */
  servers(site: Site): { readonly addresses: string[]; readonly commands: Invocation[] };
}

/** The code of all agents. */
const modules = ["counter.ts", "counters.ts", "order.ts", "doubling.ts", "doubling_activities.ts"];

function ovid(
  name: string,
  client: Product["client"],
  count: number,
  agentsOf: (boxes: string[], port: number) => object,
): Product {
  return {
    ...{ name, client, needs: { programs: ["node"] } },
    servers({ folder, self }) {
      const [web = "", ...boxes] = freeAddresses(count + 1);
      const grid = join(folder, "grid.json");
      Deno.writeTextFileSync(
        grid,
        JSON.stringify({ agents: agentsOf(boxes, Number(web.split(":")[1])) }),
      );
      for (const name of modules) {
        Deno.copyFileSync(fromFileUrl(import.meta.resolve(`./${name}`)), join(folder, name));
      }
      return {
        addresses: client === "gateway" ? [web] : boxes,
        commands: boxes.map((box) => self(["box", grid, box, "--new", "--supervised"])),
      };
    },
  };
}

export const gobby = ovid("Gobby", "gobby", 3, (boxes) => ({ gobby: { type: "gobby", boxes } }));

export const oneBox = ovid(
  "one box",
  "agent",
  1,
  ([box]) => ({ counters: { type: "./counters.ts", box } }),
);

export const threeBoxes = ovid(
  "three boxes",
  "agent",
  3,
  (boxes) => ({ counters: { type: "./counters.ts", boxes } }),
);

/** The gateway and the counter share a box. */
export const gateway = ovid("the gateway", "gateway", 1, ([box], port) => ({
  counter: { type: "./counter.ts", box },
  web: { type: "gateway", box, attrs: { port, expose: ["counter"] } },
}));

export const group = ovid("a group", "group", 3, (boxes) => {
  const attrs = { replicas: boxes.map((_, at) => `r${at}`), machine: "kv" };
  return Object.fromEntries(boxes.map((box, at) => [`r${at}`, { type: "vr_replica", box, attrs }]));
});

const placeOn = (boxes: string[]): object => boxes.length === 1 ? { box: boxes[0] } : { boxes };

export const ordersOn = (count: number): Product =>
  ovid(`orders, ${copiesIn(count)}`, "orders", count, (boxes) => ({
    orders: { type: "./order.ts", ...placeOn(boxes) },
  }));

export const workflowsOn = (count: number): Product =>
  ovid(`workflows, ${copiesIn(count)}`, "workflows", count, (boxes) => ({
    doubling: { type: "./doubling.ts", activities: "./doubling_activities.ts", ...placeOn(boxes) },
  }));

const copiesIn = (count: number): string => count === 1 ? "1 copy" : `${count} copies`;

/** A primary and its standbys. As in a group, a commit waits until a majority of all copies has synced it. */
export const postgresOn = (count: number): Product => ({
  name: `PostgreSQL, ${copiesIn(count)}`,
  client: "postgres",
  needs: { programs: ["node", "initdb"], packages: ["pg"] },
  servers({ folder }) {
    const addresses = freeAddresses(count);
    const ports = addresses.map((address) => address.split(":")[1] ?? "");
    const script = fromFileUrl(import.meta.resolve("./postgres.sh"));
    const standbys = count === 1 ? "" : `any ${Math.floor(count / 2)} (*)`;
    const commands = ports.map((port) => (
      { command: "sh", args: [script, join(folder, port), port, ports[0] ?? "", standbys] }
    ));
    return { addresses, commands };
  },
});

/** A library, which runs its workflows in the client's process. */
export const dbosOn = (count: number): Product => ({
  ...postgresOn(count),
  name: `DBOS, ${copiesIn(count)}`,
  client: "dbos",
  needs: { programs: ["node", "initdb"], packages: ["pg", "@dbos-inc/dbos-sdk"] },
});

/** Three members with all defaults. */
export const etcd: Product = {
  ...{ name: "etcd", client: "etcd", needs: { programs: ["node", "etcd"], packages: ["etcd3"] } },
  servers({ folder }) {
    const all = freeAddresses(6);
    const addresses = all.slice(0, 3);
    const peerUrls = all.slice(3).map((address) => `http://${address}`);
    const cluster = peerUrls.map((url, index) => `m${index}=${url}`).join(",");
    const commands = addresses.map((address, index) => {
      const [client, peer = ""] = [`http://${address}`, peerUrls[index]];
      const args = [
        ...["--name", `m${index}`, "--data-dir", join(folder, `m${index}`), "--logger", "zap"],
        ...["--log-level", "error", "--initial-cluster", cluster],
        ...["--listen-client-urls", client, "--advertise-client-urls", client],
        ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
      ];
      return { command: "etcd", args };
    });
    return { addresses, commands };
  },
};

/** As durable as a box: it syncs before it answers. */
export const redis: Product = {
  ...{
    name: "Redis",
    client: "redis",
    needs: { programs: ["node", "redis-server"], packages: ["ioredis"] },
  },
  servers({ folder }) {
    const addresses = freeAddresses(1);
    const [host = "", port = ""] = addresses[0]?.split(":") ?? [];
    const durable = ["--appendonly", "yes", "--appendfsync", "always", "--save", ""];
    const args = [
      "--bind",
      host,
      "--port",
      port,
      "--dir",
      folder,
      "--loglevel",
      "warning",
      ...durable,
    ];
    return { addresses, commands: [{ command: "redis-server", args }] };
  },
};

export const pipelinedRedis: Product = {
  ...redis,
  name: "Redis, pipelined",
  client: "pipelinedRedis",
};

/** One node, and the process of its handlers. */
export const restate: Product = {
  name: "Restate",
  client: "restate",
  needs: {
    isolation: true,
    // Its SDK uses Promise.withResolvers. Without that, no call is ever answered.
    node: 22,
    programs: ["node"],
    packages: [
      "@restatedev/restate-server",
      "@restatedev/restate-sdk",
      "@restatedev/restate-sdk-clients",
    ],
  },
  servers({ folder, packages, programs }) {
    const [ingress = "", admin = "", service = "", node = ""] = freeAddresses(4);
    const settings = [
      ...["RESTATE_DISABLE_TELEMETRY=true", "DO_NOT_TRACK=1", "RESTATE_LOG_FILTER=error"],
      ...[`RESTATE_BASE_DIR=${folder}`, "RESTATE_LISTEN_MODE=tcp", "RESTATE_BIND_IP=127.0.0.1"],
      ...[`RESTATE_BIND_ADDRESS=${node}`, `RESTATE_ADVERTISED_ADDRESS=http://${node}/`],
      ...[`RESTATE_INGRESS__BIND_ADDRESS=${ingress}`, `RESTATE_ADMIN__BIND_ADDRESS=${admin}`],
      // The default of 24 is meant for a cluster.
      `RESTATE_DEFAULT_NUM_PARTITIONS=${navigator.hardwareConcurrency}`,
    ];
    const handlers = ["node", join(programs, "restate_handlers.mjs"), packages, service];
    return {
      addresses: [ingress, admin, service],
      commands: [
        { command: "env", args: [...settings, restateServer(packages), "--no-logo"] },
        { command: "env", args: ["RESTATE_LOGGING=ERROR", ...handlers] },
      ],
    };
  },
};

/** The same, called by plain HTTP. */
export const restateIngress: Product = { ...restate, name: "Restate's ingress", client: "ingress" };
