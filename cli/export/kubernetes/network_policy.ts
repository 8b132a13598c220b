// The NetworkPolicy of a grid's boxes in Kubernetes. Without certificates, any pod that reaches the
// port of a box controls the grid. The policy limits only incoming connections, so not activities
// or DNS. Probes use the port of the metrics.

import type { NetworkPolicy, NetworkPolicyPort } from "kubernetes-types/networking";
import { backupProgram, type ExportedGrid, metricsPortOf } from "../deployment.ts";
import { isAnyGatewayEntry } from "../../../core/grid/gateway.ts";
import { boxPort, type Metadata } from "./objects.ts";

/**
 * The label, with the value "true", by which a pod of the same namespace may connect to the boxes
 * of a grid.
 */
export const clientLabel = (name: string): string => `ovid.client/${name}`;

/**
 * The policy for a grid's boxes. Without certificates, it opens `boxPort` only to the grid's own
 * pods and to labelled clients.
 */
export function networkPolicy(
  deployment: ExportedGrid,
  metadata: Metadata,
): NetworkPolicy {
  const { name, labels } = metadata;
  const own = ["ovid", "ovid-apply", backupProgram]
    .map((role) => ({ ...labels, "app.kubernetes.io/name": role }));
  const from = [...own, { [clientLabel(name)]: "true" }]
    .map((matchLabels) => ({ podSelector: { matchLabels } }));
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata,
    spec: {
      podSelector: { matchLabels: labels },
      policyTypes: ["Ingress"],
      // A rule without `from` admits every source.
      ingress: [
        { ...deployment.grid.security === undefined && { from }, ports: [{ port: boxPort }] },
        { ports: publicPorts(deployment) },
      ],
    },
  };
}

function publicPorts(deployment: ExportedGrid): NetworkPolicyPort[] {
  const { grid, running, hasOwnServers } = deployment;
  const named = grid.agents.values().flatMap((entry) => {
    const { port, hostname } = entry.attrs;
    const mayServe = isAnyGatewayEntry(entry) ? hostname !== undefined : hasOwnServers;
    return mayServe && isPort(port) && port !== boxPort ? [port] : [];
  });
  // Open all other ports if some may be unknown: the grid file need not name a plugin's port, and
  // lacks the port of a gateway that a change removes.
  const others = hasOwnServers || running !== undefined
    ? [{ port: 1, endPort: boxPort - 1 }, { port: boxPort + 1, endPort: portMax }]
    : [];
  // Some network plugins ignore `endPort`, so the known ports are listed in any case.
  return [...Array.from(new Set([...named, metricsPortOf(grid)]), (port) => ({ port })), ...others];
}

const portMax = 65_535;

const isPort = (value: unknown): value is number =>
  typeof value === "number" && Number.isInteger(value) && value > 0 && value <= portMax;
