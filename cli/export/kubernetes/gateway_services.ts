// The Services of a grid's gateways in Kubernetes. A selector can name one pod of a StatefulSet or
// all, but not those that have a gateway. So the Service that several gateways share leads to
// HAProxy, which also checks their health.

import type { Deployment as KubernetesDeployment } from "kubernetes-types/apps";
import type { Service } from "kubernetes-types/core";
import { healthPath } from "../../../core/grid/gateway.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { AgentId } from "../../../core/id.ts";
import {
  type ExportedGrid,
  type GatewayPort,
  gatewayPorts,
  isEveryAddress,
} from "../deployment.ts";
import { imageUser } from "../dockerfile.ts";
import { type Metadata, podName, podNameLabel } from "./objects.ts";
import { productionFields } from "./production.ts";

const balancerImage = "haproxy:3.2-alpine";
const balancerPort = 8080;

/**
 * Services for the gateways that listen on all addresses, and for each other one the command that
 * reaches it.
 */
export function publishGateways(
  deployment: ExportedGrid,
  { name, labels }: Metadata,
): { objects: (Service | KubernetesDeployment)[]; hints: string[] } {
  const { grid, running } = deployment;
  const objects: (Service | KubernetesDeployment)[] = [];
  const hints: string[] = [];
  const serviceOf = ({ box, port }: GatewayPort) => `${podName(deployment, box)}-${port}`;
  const alike = new Map<string, GatewayPort[]>();
  for (const each of gatewayPorts(deployment)) {
    const { id, box, hostname, port } = each;
    const gateway = `The gateway ${JSON.stringify(id)}`;
    if (!isEveryAddress(hostname)) {
      const other = 'With "hostname": "0.0.0.0" and "public": true it gets a Service';
      hints.push(`${gateway}: kubectl port-forward ${podName(deployment, box)} ${port}. ${other}.`);
      continue;
    }
    const own = serviceOf(each);
    hints.push(
      `${gateway} is the Service ${own}. Its "hosts" must have the names by which it is called.`,
    );
    const selector = { ...labels, [podNameLabel]: podName(deployment, box) };
    objects.push(service({ name: own, labels }, { selector, ports: [{ name: "http", port }] }));
    alike.getOrInsert(balancingKeyOf(grid, each), []).push(each);
  }
  // Until a change has ended, the running balancer must keep the gateways that leave.
  const groups = running !== undefined
    ? []
    : [...alike.values()].filter(({ length }) => length > 1);
  const counts = new Map<string, number>();
  for (const group of groups) {
    const stem = `${name}-${group.some(({ isGobby }) => isGobby) ? "gobby-gateway" : "gateway"}`;
    const count = (counts.get(stem) ?? 0) + 1;
    counts.set(stem, count);
    const shared = count === 1 ? stem : `${stem}-${count}`;
    const own = { "app.kubernetes.io/name": "ovid-gateway", "app.kubernetes.io/instance": shared };
    const metadata = { name: shared, labels: own };
    const port = Math.min(...group.map(({ port }) => port));
    const servers = group.map((each) => `${serviceOf(each)} ${serviceOf(each)}:${each.port}`);
    objects.push(
      service(metadata, { selector: own, ports: [{ name: "http", port, targetPort: "http" }] }),
      balancer(deployment, metadata, balancerConfig(grid, servers)),
    );
    const ids = group.map(({ id }) => JSON.stringify(id)).join(", ");
    hints.push(
      `The gateways ${ids} share the Service ${shared}:${port}, through ${balancerImage}.`,
    );
  }
  return { objects, hints };
}

/** A key that is equal for gateways that serve the same things to the same callers. */
function balancingKeyOf({ agents }: Grid, { id, isGobby }: GatewayPort): string {
  const { token, client, expose = [], list = [], origins = [] } = agents.get(id)?.attrs ?? {};
  // A grid may have several Gobbys, and only the gateway's client names its servers.
  const served = isGobby ? [agents.get(client as AgentId)?.attrs.servers ?? id] : [expose, list];
  const lists = [...served, origins].map((names) => [names].flat().sort());
  return JSON.stringify([isGobby, token, ...lists]);
}

function service(metadata: Metadata, spec: NonNullable<Service["spec"]>): Service {
  return { apiVersion: "v1", kind: "Service", metadata, spec };
}

/** HAProxy's configuration. It proxies plain TCP, so streams and TLS work as they do without it. */
function balancerConfig({ security }: Grid, servers: readonly string[]): string {
  return [
    "global",
    // HAProxy sizes its tables by the limit of open files, which may be a billion in a container.
    "  fd-hard-limit 50000",
    "listen gateways",
    `  bind :${balancerPort}`,
    "  mode tcp",
    "  balance leastconn",
    "  timeout connect 2s",
    "  timeout client 5m",
    "  timeout server 5m",
    "  option redispatch 1",
    // With TLS, HAProxy has no certificate, and can only check that the port is open.
    ...security === undefined ? [`  option httpchk GET ${healthPath}`] : [],
    ...servers.map((server) => `  server ${server} check`),
  ].join("\n");
}

function balancer(
  deployment: ExportedGrid,
  metadata: Metadata,
  config: string,
): KubernetesDeployment {
  const { labels } = metadata;
  const script = "cd `mktemp -d` && printenv CONFIG > config && exec haproxy -W -db -f config";
  const spec = {
    securityContext: { runAsNonRoot: true, runAsUser: imageUser },
    containers: [{
      name: "haproxy",
      image: balancerImage,
      ...productionFields(deployment, "haproxy"),
      command: ["sh", "-c", script],
      env: [{ name: "CONFIG", value: config }],
      ports: [{ name: "http", containerPort: balancerPort }],
      readinessProbe: { tcpSocket: { port: "http" } },
    }],
  };
  const template = { metadata: { labels }, spec };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { replicas: 2, selector: { matchLabels: labels }, template },
  };
}
