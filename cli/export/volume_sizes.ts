// The sizes of the volumes in Kubernetes. A cluster refuses a StatefulSet whose size has changed, so an export keeps
// the sizes of the one before it.

import { type Call, UsageError } from "../shell/command.ts";
import type { VolumeSizes } from "./deployment.ts";
import { sizesIn } from "./volumes.ts";

export const sizesDefault: VolumeSizes = { box: "1Gi", backup: "10Gi" };

/** NaN for anything else than a size. Kubernetes would take `20` for bytes, and `500m` for half a byte. */
function bytesOf(size: string): number {
  const [, number, prefix = "", binary] = /^(\d{1,7}(?:\.\d{1,3})?)([MGT])(i)?$/.exec(size) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** ("MGT".indexOf(prefix) + 2);
}

/**
 * The sizes that the flags name, or else those of the `earlier` export, and a warning for each that has changed.
 *
 * @param name That of the boxes' StatefulSet.
 * @throws {UsageError} for an invalid size.
 */
export function chooseSizes(
  call: Call,
  earlier: string,
  name: string,
): { sizes: VolumeSizes; warnings: string[] } {
  const known = sizesIn(earlier);
  const warnings: string[] = [];
  function choose(flag: string, set: string): string | undefined {
    const [size, before] = [call.value(flag), known.get(set)];
    if (size === undefined) return before;
    if (!(bytesOf(size) > 0)) {
      throw new UsageError(
        `Cannot use ${
          JSON.stringify(size)
        } for --${flag}, expected a size in Mi, Gi, Ti, M, G or T, such as 20Gi`,
      );
    }
    if (before === undefined || bytesOf(before) === bytesOf(size)) return size;
    const existing = bytesOf(size) < bytesOf(before)
      ? "Existing volumes cannot shrink"
      : `Enlarge each existing volume: kubectl patch pvc data-${set}-0 -p '{"spec":{"resources":{"requests":{"storage":"${size}"}}}}'`;
    warnings.push(
      `--${flag} was ${before}, and a StatefulSet cannot change it. If that export runs, first: ` +
        `kubectl delete statefulset ${set} --cascade=orphan. ${existing}`,
    );
    return size;
  }
  const box = choose("volume-size", name) ?? sizesDefault.box;
  const backup = choose("backup-size", `${name}-backup`) ?? sizesDefault.backup;
  return { sizes: { box, backup }, warnings };
}
