// What the objects of a manifest have in common: their names and labels, and the set-up of a pod.

import type { StatefulSet } from "kubernetes-types/apps";
import type { EnvFromSource, PodSecurityContext, PodSpec } from "kubernetes-types/core";
import { metricsPath } from "../../../core/contract/http_rules.ts";
import type { BoxId } from "../../../core/id.ts";
import type { ExportedGrid } from "../deployment.ts";
import { imageUser } from "../dockerfile.ts";
import { namesByBox } from "../volumes.ts";

/** The name and the labels that the objects of a grid share. */
export interface Metadata {
  readonly name: string;
  readonly labels: Record<string, string>;
}

/** Each box has an address of its own in a cluster, so all can have the same port. */
export const boxPort = 5000;

/** The label in which Kubernetes puts the name of each pod of a StatefulSet. */
export const podNameLabel = "statefulset.kubernetes.io/pod-name";

export const securityContext: PodSecurityContext = {
  runAsNonRoot: true,
  runAsUser: imageUser,
  fsGroup: imageUser,
};

/**
 * The mode of files with secrets. They belong to root and to the pod's `fsGroup`, so the box needs
 * group access.
 */
export const secretMode = 0o440;

/** A suffix that makes `kubectl create` update an object that already exists. */
export const orUpdate = "--dry-run=client -o yaml | kubectl apply -f -";

export function labelsOf(program: string, name: string): Metadata["labels"] {
  return { "app.kubernetes.io/name": program, "app.kubernetes.io/instance": name };
}

export function environmentOf(name: string): EnvFromSource[] {
  return [{ secretRef: { name: `${name}-env`, optional: true } }];
}

/** The number of the pod of a box. */
export function podNumber({ volumes }: ExportedGrid, box: BoxId): number {
  return Number(namesByBox(volumes).get(box));
}

export function podName(deployment: ExportedGrid, box: BoxId): string {
  return `${deployment.name}-${podNumber(deployment, box)}`;
}

/**
 * The number of pods. A StatefulSet numbers its pods without gaps, so this includes the idle pods
 * of boxes that have left.
 */
export function podCount(deployment: ExportedGrid): number {
  return Math.max(...deployment.grid.boxes.map((box) => podNumber(deployment, box))) + 1;
}

export function statefulSetOf(
  metadata: Metadata,
  { replicas, partition, size }: {
    readonly size: string;
    readonly replicas: number;
    readonly partition: number | undefined;
  },
  pod: PodSpec,
): StatefulSet {
  const { name, labels } = metadata;
  const metrics = pod.containers[0]?.ports?.find(({ name }) => name === "metrics");
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: {
      serviceName: name,
      replicas,
      podManagementPolicy: "Parallel",
      // Always set the partition, or the one from an earlier change might stay in the cluster.
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: partition ?? 0 } },
      selector: { matchLabels: labels },
      template: {
        metadata: {
          labels,
          ...metrics && {
            annotations: {
              "prometheus.io/scrape": "true",
              "prometheus.io/port": `${metrics.containerPort}`,
              "prometheus.io/path": metricsPath,
            },
          },
        },
        spec: pod,
      },
      volumeClaimTemplates: [{
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: size } } },
      }],
    },
  };
}
