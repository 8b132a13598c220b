// The pod of a box. All pods of a StatefulSet have one template, so the number at the end of a
// pod's name selects its box.

import type { Container, PodSpec, Probe } from "kubernetes-types/core";
import { livePath, readyPath } from "../../../box/telemetry/metrics/port.ts";
import { shellLiteral } from "../../../core/text/wording.ts";
import { ownDataVariable } from "../../box/own_data.ts";
import { type ExportedGrid, metricsFlag, metricsPortOf } from "../deployment.ts";
import { kubernetesWord, shellLine } from "../escape.ts";
import type { PodAccess } from "./client_pods.ts";
import type { PodKeys } from "./keys.ts";
import { boxPort, environmentOf, podCount, securityContext } from "./objects.ts";
import { productionFields, spreadFields } from "./production.ts";

export function boxPod(deployment: ExportedGrid, access: PodAccess, keys: PodKeys): PodSpec {
  const { name, files } = access;
  const { grid, image, terminals } = deployment;
  const container: Container = {
    name: "box",
    image,
    command: ["sh", "-c", kubernetesWord(scriptOf(deployment, access))],
    // A box opens its ports once it has read its data, which may take five minutes.
    startupProbe: { ...probe(livePath, 2), failureThreshold: 150 },
    livenessProbe: probe(livePath, 10),
    readinessProbe: probe(readyPath, 5),
    ...productionFields(deployment, "box"),
    env: [
      { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
      { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      { name: ownDataVariable, value: "true" },
    ],
    envFrom: environmentOf(name),
    ports: [
      { name: "box", containerPort: boxPort },
      { name: "metrics", containerPort: metricsPortOf(grid) },
    ],
    ...terminals.length > 0 ? { stdin: true, tty: true } : {},
    volumeMounts: [files.mount, { name: "data", mountPath: "/data" }, ...keys.mounts],
  };
  return {
    securityContext,
    // The pod's pause container is then process 1, and reaps the programs that a killed activity
    // process leaves.
    shareProcessNamespace: true,
    ...spreadFields(deployment),
    containers: [container],
    volumes: [files.volume, ...keys.volumes],
  };
}

function probe(path: string, periodSeconds: number): Probe {
  return { httpGet: { path, port: "metrics" }, periodSeconds, timeoutSeconds: 5 };
}

/**
 * The shell script that starts a pod's box. Keep it in step with volumes.ts, which parses the first
 * line and the idle boxes from an earlier export's script.
 */
function scriptOf(deployment: ExportedGrid, { files, reach }: PodAccess): string {
  const { grid, volumes, running } = deployment;
  const length = Math.max(...volumes.keys().map(Number)) + 1;
  const boxes = Array.from({ length }, (_, number) => volumes.get(`${number}`) ?? "none");
  const present = new Set<string>(grid.boxes);
  const idle = boxes.slice(0, podCount(deployment)).filter((box) => !present.has(box));
  // A pod can resolve its short name before the cluster's DNS knows the pod. But during a change,
  // the running boxes dial the address that a new box announces, so it needs the full name.
  const host = running === undefined ? "$POD" : "$(hostname -f)";
  const flags = [
    "--data=/data",
    '"$metrics"',
    ...running === undefined ? [] : ["--join"],
    `${shellLine(reach)},"$1=${host}:${boxPort}"`,
  ];
  return [
    `set -- ${shellLine(boxes)}; shift "\${POD##*-}"`,
    // The kubelet probes the pod's first address, which may be of IPv6.
    `metrics=${metricsFlag(grid)}; case $POD_IP in *:*) metrics='${
      metricsFlag(grid, "[::]")
    }';; esac`,
    ...idle.length === 0 ? [] : [
      `case $1 in ${idle.map(shellLiteral).join("|")}) exec ovid box --idle "$metrics";; esac`,
    ],
    `exec ovid box ${shellLiteral(files.gridFile)} "$1" ${flags.join(" ")}`,
  ].join("\n");
}
