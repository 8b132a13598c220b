// The Secret and the ConfigMap that carry a grid and its plugins into the pods. Each version of the
// files has names of its own. So new files restart the pods, and a rollback gets the old files with
// the old image.

import { createHash } from "node:crypto";
import { basename, dirname, relative } from "@std/path";
import type { ConfigMap, KeyToPath, Secret, Volume, VolumeMount } from "kubernetes-types/core";
import { isInstalled } from "../../../box/plugins/project.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { cannotExport, containerPathMapper, type ExportedGrid } from "../deployment.ts";
import { keysFolder } from "./keys.ts";
import { type Metadata, secretMode } from "./objects.ts";
import { putInImage } from "./pod_files.ts";

/** The size limit of a ConfigMap. */
const configBytesMax = 1 << 20;
/** The label with the hash of the files. */
const hashLabel = "ovid/files";

export interface CarriedFiles {
  readonly config: ConfigMap;
  readonly secret: Secret;
  readonly volume: Volume;
  readonly mount: VolumeMount;
  /** The path of the grid's file in a pod. */
  readonly gridFile: string;
  readonly hash: string;
  /** The command that deletes the files of all other exports of the grid. */
  readonly deleteOthers: string;
}

/** @throws {BadGridError} if the files are too long. */
export function carryFiles(deployment: ExportedGrid, shared: Metadata): CarriedFiles {
  const { grid, files, project } = deployment;
  const inContainer = containerPathMapper(deployment);
  const carried = Array.from(files, ([path, text], index) => ({
    key: `${index}-${basename(path).replaceAll(/[^\w-]+/g, ".").slice(-200)}`,
    path: relative(project?.place ?? "/grid", inContainer(path)),
    text: path === grid.file && grid.security !== undefined
      ? withSecurity(text, dirname(inContainer(grid.file)))
      : text,
  }));
  const texts = carried.map(({ text }) => text);
  const bytes = new TextEncoder().encode(texts.join("")).length;
  if (bytes > configBytesMax) {
    const advice = files.keys().some(isInstalled) ? `; ${putInImage}` : "";
    const found = `the grid and its plugins have ${bytes} bytes`;
    const limit = `a ConfigMap takes at most ${configBytesMax}`;
    throw cannotExport("kubernetes", `${found}, and ${limit}${advice}`);
  }
  // Any attr of a plugin may be a password, so the whole grid is a secret.
  const hidden = carried.slice(0, 1);
  const open = carried.slice(1);
  const dataOf = (some: typeof carried) =>
    Object.fromEntries(some.map(({ key, text }) => [key, text]));
  const itemsOf = (some: typeof carried) => some.map(({ key, path }): KeyToPath => ({ key, path }));
  const hash = createHash("sha256").update(JSON.stringify(carried)).digest("hex").slice(0, 10);
  const name = `${shared.name}-files-${hash}`;
  const metadata = { name, labels: { ...shared.labels, [hashLabel]: hash } };
  const sources = [
    { secret: { name, items: itemsOf(hidden) } },
    ...open.length === 0 ? [] : [{ configMap: { name, items: itemsOf(open) } }],
  ];
  const gridFile = inContainer(grid.file);
  const ofGrid = Object.entries(shared.labels).map(([label, value]) => `${label}=${value}`);
  const others = [...ofGrid, hashLabel, `${hashLabel}!=${hash}`].join(",");
  return {
    config: { apiVersion: "v1", kind: "ConfigMap", metadata, data: dataOf(open) },
    secret: { apiVersion: "v1", kind: "Secret", metadata, stringData: dataOf(hidden) },
    volume: { name: "grid", projected: { defaultMode: secretMode, sources } },
    // In the image of a project, only the grid's file is mounted, among the code.
    mount: project === undefined
      ? { name: "grid", mountPath: "/grid" }
      : { name: "grid", mountPath: gridFile, subPath: relative(project.place, gridFile) },
    gridFile,
    hash,
    deleteOthers: `kubectl delete secret,configmap -l '${others}'`,
  };
}

/**
 * The text of a grid's file with the certificates in /keys, where each box sees only its own. Its
 * numbers keep all of their digits.
 *
 * @param home The grid's folder in a pod.
 */
function withSecurity(text: string, home: string): string {
  const keys = relative(home, keysFolder);
  const security = { ca: `${keys}/ca.crt`, cert: `${keys}/box.crt`, key: `${keys}/box.key` };
  const parsed = JSON.parse(
    text,
    (_key, value, { source }) =>
      typeof value === "number" && source !== undefined ? JSON.rawJSON(source) : value,
  );
  return JSON.stringify({ ...fieldsOf(parsed), security }, undefined, 2);
}
