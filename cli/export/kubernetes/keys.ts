// The certificates of the pods. A command makes their Secret, so that no private key is written
// into the manifest.

import type { KeyToPath, Volume, VolumeMount } from "kubernetes-types/core";
import { fileNameOf } from "../../../admin/folders.ts";
import { clientDefault, securityFiles } from "../../../admin/keys/security.ts";
import { shellLiteral } from "../../../core/text/wording.ts";
import type { ExportedGrid } from "../deployment.ts";
import { orUpdate, podCount, podNumber, secretMode } from "./objects.ts";

export const keysFolder = "/keys";

/** How a pod gets its keys. All lists are empty for a grid without certificates. */
export interface PodKeys {
  readonly volumes: Volume[];
  readonly mounts: VolumeMount[];
  /** The command that makes or updates the Secret. */
  readonly commands: string[];
}

const none: PodKeys = { volumes: [], mounts: [], commands: [] };

/** The pods of the boxes share a Secret, and each sees only its own files. */
export function boxKeys(deployment: ExportedGrid, name: string): PodKeys {
  const { file, boxes, security } = deployment.grid;
  if (security === undefined) return none;
  const secretName = `${name}-keys`;
  const numbers = new Set(boxes.map((box) => podNumber(deployment, box)));
  const items = Array.from({ length: podCount(deployment) }, (_, number): KeyToPath[] => {
    // An idle pod has no keys, but each of its mounts needs a file.
    const own = (end: string) => numbers.has(number) ? `${number}.${end}` : "ca.crt";
    return [["ca.crt", "ca.crt"], [own("crt"), "box.crt"], [own("key"), "box.key"]]
      .map(([key = "", path]) => ({ key, path: `${name}-${number}/${path}` }));
  }).flat();
  const files = boxes.flatMap((box): [string, string][] => {
    const { cert, key } = securityFiles(file, security, fileNameOf(box));
    const number = podNumber(deployment, box);
    return [[`${number}.crt`, cert], [`${number}.key`, key]];
  });
  return {
    volumes: [{ name: "keys", secret: { secretName, defaultMode: secretMode, items } }],
    // Mount single files: when the Secret changes, a folder mounted by subPath loses its files
    // (kubernetes#126112).
    mounts: ["ca.crt", "box.crt", "box.key"].map((each) => ({
      name: "keys",
      mountPath: `${keysFolder}/${each}`,
      subPathExpr: `$(POD)/${each}`,
      readOnly: true,
    })),
    commands: [
      createSecret(secretName, [["ca.crt", securityFiles(file, security, "").ca], ...files]),
    ],
  };
}

/** The client's certificate, in a Secret of its own. */
export function clientKeys({ grid }: ExportedGrid, secretName: string): PodKeys {
  if (grid.security === undefined) return none;
  const { ca, cert, key } = securityFiles(grid.file, grid.security, clientDefault);
  return {
    volumes: [{ name: "keys", secret: { secretName, defaultMode: secretMode } }],
    mounts: [{ name: "keys", mountPath: keysFolder, readOnly: true }],
    commands: [createSecret(secretName, [["ca.crt", ca], ["box.crt", cert], ["box.key", key]])],
  };
}

function createSecret(name: string, files: readonly [key: string, path: string][]): string {
  return [
    `kubectl create secret generic ${name}`,
    ...files.map(([key, path]) => shellLiteral(`--from-file=${key}=${path}`)),
    orUpdate,
  ].join(" ");
}
