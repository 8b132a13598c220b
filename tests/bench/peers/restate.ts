// Starts the nodes of Restate, and the process of its handlers.

import { availableParallelism } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { TurnSite } from "../harness/benchmark.ts";
import { loadPackage } from "../harness/clients.ts";
import { fetchText } from "../harness/http_load.ts";
import type { Needs } from "../harness/needs.ts";
import { whenReady } from "../harness/servers.ts";

export const restateNeeds: Needs = {
  // Even without telemetry, its server calls GitHub at each start.
  namespaces: ["--map-root-user"],
  // Its SDK uses Promise.withResolvers. Without that, no call is ever answered.
  node: 22,
  packages: [
    "@restatedev/restate-server",
    "@restatedev/restate-sdk",
    "@restatedev/restate-sdk-clients",
  ],
};

export interface Restate {
  /** The address for calls by HTTP. */
  readonly ingress: string;
  /** Calls a handler of restate_handlers.ts through Restate's own client. */
  call(
    call: { service: string; handler: string; key: string; parameter?: number | string },
  ): Promise<number>;
}

/** Several nodes keep each log and each partition on a majority, as a group does. */
export async function startRestate(site: TurnSite, nodeCount = 1): Promise<Restate> {
  const { folder, packages, programs, servers } = site;
  const [handlers = "", ...nodes] = site.takeAddresses(1 + nodeCount);
  const [ingresses, admins] = [site.takeAddresses(nodeCount), site.takeAddresses(nodeCount)];
  const [[ingress = ""], [admin = ""]] = [ingresses, admins];
  // The server itself, without the Node process that its package would put around it.
  const server = `node_modules/@restatedev/restate-server-linux-${process.arch}/bin/restate-server`;
  nodes.forEach((node, at) =>
    servers.start(node, join(packages, server), ["--no-logo"], {
      env: {
        RESTATE_DISABLE_TELEMETRY: "true",
        DO_NOT_TRACK: "1",
        RESTATE_LOG_FILTER: "error",
        RESTATE_BASE_DIR: folder,
        RESTATE_LISTEN_MODE: "tcp",
        RESTATE_BIND_IP: "127.0.0.1",
        RESTATE_BIND_ADDRESS: node,
        RESTATE_ADVERTISED_ADDRESS: `http://${node}/`,
        RESTATE_INGRESS__BIND_ADDRESS: ingresses[at] ?? "",
        RESTATE_ADMIN__BIND_ADDRESS: admins[at] ?? "",
        // The default of 24 is meant for a cluster.
        RESTATE_DEFAULT_NUM_PARTITIONS: `${availableParallelism()}`,
        ...nodeCount > 1 && clusterSettings(nodes, at),
      },
    })
  );
  servers.start(handlers, "node", [join(programs, "restate_handlers.mjs"), packages, handlers], {
    env: { RESTATE_LOGGING: "ERROR" },
  });
  const deployment = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ uri: `http://${handlers}` }),
  };
  await whenReady(() => fetchText(`http://${admin}/deployments`, deployment));
  const client = loadPackage(site, "@restatedev/restate-sdk-clients")
    .connect({ url: `http://${ingress}` });
  const call: Restate["call"] = (request) =>
    client.call(request).catch((error: { readonly status?: number }) => {
      // When a partition moves to another node, the ingress may submit a workflow twice, and then reports a conflict.
      if (error.status !== 409 || request.handler !== "run") throw error;
      return client.workflowClient({ name: request.service }, request.key).workflowAttach();
    });
  return { ingress, call };
}

function clusterSettings(nodes: readonly string[], at: number): Record<string, string> {
  return {
    RESTATE_NODE_NAME: `node${at + 1}`,
    RESTATE_FORCE_NODE_ID: `${at + 1}`,
    RESTATE_AUTO_PROVISION: `${at === 0}`,
    RESTATE_DEFAULT_REPLICATION: `${Math.floor(nodes.length / 2) + 1}`,
    RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify(nodes.map((node) => `http://${node}/`)),
  };
}
