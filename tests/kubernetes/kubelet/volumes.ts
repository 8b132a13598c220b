// The volumes of a pod, as folders. Secrets and ConfigMaps are updated in the way of the kubelet's atomic_writer.go: it
// writes a new folder, switches the link `..data`, and deletes the old folder.

import { dirname, join, resolve } from "@std/path";
import type { Volume, VolumeProjection } from "kubernetes-types/core";
import { exists, ifThere } from "../../../box/if_there.ts";

/** The entries of each Secret and ConfigMap, by a name such as "secret/shop-keys". */
export type Stored = ReadonlyMap<string, Readonly<Record<string, string>>>;

type File = [path: string, text: string];

/** Undefined while an object or a key is missing that is not optional. */
function filesOf({ projected, secret, configMap }: Volume, stored: Stored): File[] | undefined {
  const sources: VolumeProjection[] = projected?.sources ?? [
    ...secret ? [{ secret: { ...secret, name: secret.secretName ?? "" } }] : [],
    ...configMap ? [{ configMap }] : [],
  ];
  const files: File[] = [];
  for (const { secret, configMap } of sources) {
    // The volume of the service account also has a token and fields of the pod, which no container here reads.
    const { name, items, optional } = secret ?? configMap ?? { optional: true };
    const entries = stored.get(`${secret ? "secret" : "configmap"}/${name}`);
    if (entries === undefined && !optional) return undefined;
    const all = Object.keys(entries ?? {}).map((key) => ({ key, path: key }));
    for (const { key, path } of items ?? all) {
      const text = entries?.[key];
      if (text !== undefined) files.push([path, text]);
      else if (!optional) return undefined;
    }
  }
  return files;
}

function link(target: string, path: string): void {
  Deno.symlinkSync(target, `${path}.tmp`);
  Deno.renameSync(`${path}.tmp`, path);
}

export function volumeFolder(podUid: string, { name, persistentVolumeClaim }: Volume): string {
  const claim = persistentVolumeClaim?.claimName;
  return claim === undefined ? resolve("volumes", podUid, name) : resolve("claims", claim);
}

/** Brings the folder of a volume up to date, and returns whether it could. */
export function updateVolume(folder: string, volume: Volume, stored: Stored): boolean {
  const files = filesOf(volume, stored);
  if (files === undefined) return false;
  Deno.mkdirSync(folder, { recursive: true });
  const current = join(folder, "..data");
  const isCurrent = ([path, text]: File) =>
    ifThere(() => Deno.readTextFileSync(join(current, path))) === text;
  if (files.every(isCurrent)) return true;
  const old = exists(current) ? Deno.realPathSync(current) : undefined;
  const version = Deno.makeTempDirSync({ dir: folder, prefix: "..version" });
  for (const [path, text] of files) {
    Deno.mkdirSync(dirname(join(version, path)), { recursive: true });
    Deno.writeTextFileSync(join(version, path), text, { mode: 0o440 });
  }
  link(version.slice(folder.length + 1), current);
  for (const { name } of Deno.readDirSync(version)) link(`..data/${name}`, join(folder, name));
  if (old !== undefined) Deno.removeSync(old, { recursive: true });
  return true;
}
