// Writes a grid as objects of Kubernetes. The types of the objects are those of its API, so that the compiler checks them.

import { createHash } from "node:crypto";
import { basename, relative } from "@std/path";
import { stringify } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { ConfigMap, KeyToPath, Probe, Service } from "kubernetes-types/core";
import type { PodDisruptionBudget } from "kubernetes-types/policy";
import { shellWord } from "../../core/config/wording.ts";
import type { Grid, GridSecurity } from "../../core/grid.ts";
import { BadGridError } from "../shell/command.ts";
import { type Deployment, deploymentName, reachFlags, useOf } from "./deployment.ts";
import { fileNameOf, securityFiles } from "../grid/security.ts";

/** Each box has an address of its own there, so all can have the same port. */
const port = 5000;
/** How much a ConfigMap takes. */
const configBytesMax = 1 << 20;
/** The user of Ovid's image. */
const user = 10001;

/** The grid's own certificates lie in /keys, where each box sees only its own. */
const security = { ca: "../keys/ca.crt", cert: "../keys/box.crt", key: "../keys/box.key" };

/**
 * The text of a manifest for `kubectl apply`.
 *
 * @param files The text of the grid's file and of the files of its plugins, by their absolute paths.
 * @throws {BadGridError} if they are too long.
 */
export function kubernetesManifest(
  { grid, image, isNew, terminals }: Deployment,
  folder: string,
  files: ReadonlyMap<string, string>,
): string {
  const name = deploymentName(grid.file);
  const labels = { "app.kubernetes.io/name": "ovid", "app.kubernetes.io/instance": name };
  const metadata = { name, labels };
  const file = `/grid/${basename(grid.file)}`;
  const reach = reachFlags(
    grid,
    grid.boxes,
    (box) => `${name}-${grid.boxes.indexOf(box)}.${name}:${port}`,
  );
  // The number at the end of a pod's name is that of its box.
  const choose = `set -- ${grid.boxes.map(shellWord).join(" ")}; shift "\${POD##*-}"`;
  const asBox = (...words: string[]) => ["sh", "-c", `${choose}\nexec ovid ${words.join(" ")}`];
  // A pod knows this name of its own before the cluster does.
  const itself = `"$1=$POD:${port}"`;
  const insecure = grid.security === undefined ? ["--insecure"] : [];
  const probe = (flag: string): Probe => ({
    exec: {
      command: asBox("status", shellWord(file), '"$1"', flag, ...insecure, `--at=${itself}`),
    },
    periodSeconds: 10,
    timeoutSeconds: 5,
  });
  const keyed = [...files.keys()].map((path, index): KeyToPath => ({
    key: `${index}-${basename(path).replaceAll(/[^\w.-]/g, "_")}`,
    path: relative(folder, path),
  }));
  const texts = Array.from(
    files,
    ([path, text]) => path === grid.file && grid.security !== undefined ? withSecurity(text) : text,
  );
  const bytes = new TextEncoder().encode(texts.join("")).length;
  if (bytes > configBytesMax) {
    throw new BadGridError(
      `Cannot write a kubernetes file: the grid and its plugins have ${bytes} bytes, and a ConfigMap takes at most ` +
        configBytesMax,
    );
  }
  const config: ConfigMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: Object.fromEntries(keyed.map(({ key }, index) => [key, texts[index] ?? ""])),
  };
  const service: Service = {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: {
      clusterIP: "None",
      // Boxes must reach each other to become ready.
      publishNotReadyAddresses: true,
      selector: labels,
      ports: [{ name: "box", port }],
    },
  };
  const budget: PodDisruptionBudget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: { maxUnavailable: grid.boxes.length > 1 ? 1 : 0, selector: { matchLabels: labels } },
  };
  const set: StatefulSet = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: {
      serviceName: name,
      replicas: grid.boxes.length,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: labels },
      template: {
        metadata: {
          labels,
          // A pod starts anew when its files change.
          annotations: {
            "ovid/files": createHash("sha256").update(JSON.stringify(texts)).digest("hex"),
          },
        },
        spec: {
          securityContext: { runAsNonRoot: true, runAsUser: user, fsGroup: user },
          topologySpreadConstraints: [{
            ...{ maxSkew: 1, topologyKey: "kubernetes.io/hostname" },
            whenUnsatisfiable: "ScheduleAnyway",
            labelSelector: { matchLabels: labels },
          }],
          containers: [{
            name: "box",
            image,
            command: asBox(
              ...["box", shellWord(file), '"$1"', "--data=/data", ...isNew ? ["--new"] : []],
              `${reach.map(shellWord).join(" ")},${itself}`,
            ),
            env: [{ name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
            ports: [{ name: "box", containerPort: port }],
            startupProbe: { ...probe("--live"), failureThreshold: 30 },
            livenessProbe: probe("--live"),
            readinessProbe: probe("--ready"),
            ...terminals.length > 0 ? { stdin: true, tty: true } : {},
            volumeMounts: [
              { name: "grid", mountPath: "/grid" },
              { name: "data", mountPath: "/data" },
              ...grid.security === undefined
                ? []
                : [{ name: "keys", mountPath: "/keys", subPathExpr: "$(POD)", readOnly: true }],
            ],
          }],
          volumes: [
            { name: "grid", configMap: { name, items: keyed } },
            ...grid.security === undefined ? [] : [{
              name: "keys",
              secret: { secretName: `${name}-keys`, items: keysOf(grid, name) },
            }],
          ],
        },
      },
      volumeClaimTemplates: [{
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
      }],
    },
  };
  const { does, command, operands } = useOf(grid);
  const use = ["kubectl", "exec", "-it", `${name}-0`, "--", "ovid", command, file, ...reach];
  return [
    "# Made by `ovid export kubernetes`: each box of the grid in a pod.",
    `# The cluster must be able to pull the image ${JSON.stringify(image)}, ` +
    "which Ovid's Dockerfile builds.",
    ...grid.security === undefined ? [] : [`# First: ${secretCommand(grid, grid.security, name)}`],
    ...isNew
      ? ["# For the first start of its replicas alone: export it again without --new then."]
      : [],
    `# ${does}:`,
    `# ${use.map(shellWord).join(" ")}${operands}`,
    [config, service, budget, set]
      .map((object) => stringify(object, { lineWidth: -1, useAnchors: false })).join("---\n"),
  ].join("\n");
}

/** The text of a grid's file with other certificates. Its numbers keep all of their digits. */
function withSecurity(text: string): string {
  const parsed = JSON.parse(
    text,
    (_key, value, { source }) =>
      typeof value === "number" && source !== undefined ? JSON.rawJSON(source) : value,
  );
  return JSON.stringify({ ...Object(parsed), security }, undefined, 2);
}

/** The files of the secret: a folder for each pod. */
function keysOf({ boxes }: Grid, name: string): KeyToPath[] {
  return boxes.flatMap((_, index) => [
    { key: "ca.crt", path: `${name}-${index}/ca.crt` },
    { key: `${index}.crt`, path: `${name}-${index}/box.crt` },
    { key: `${index}.key`, path: `${name}-${index}/box.key` },
  ]);
}

/** The command that makes the secret, so that no private key is written into the manifest. */
function secretCommand({ boxes, file }: Grid, own: GridSecurity, name: string): string {
  const from = (key: string, path: string) => shellWord(`--from-file=${key}=${path}`);
  return [
    `kubectl create secret generic ${name}-keys`,
    from("ca.crt", securityFiles(file, own, "").ca),
    ...boxes.flatMap((box, index) => {
      const { cert, key } = securityFiles(file, own, fileNameOf(box));
      return [from(`${index}.crt`, cert), from(`${index}.key`, key)];
    }),
  ].join(" ");
}
