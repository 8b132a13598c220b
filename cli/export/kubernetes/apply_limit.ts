// The limit of a plain `kubectl apply`. It copies each object into an annotation, and the API
// server refuses an object whose annotations are too long. The other objects of the manifest are
// applied all the same.

import { Buffer } from "node:buffer";

/**
 * The limit of 256 KiB, less room for the annotation's name and for what kubectl adds, such as the
 * namespace.
 */
const appliedBytesMax = (256 << 10) - 256;

/**
 * Characters that Go's JSON encoder may escape as six bytes, such as \u003c, while JavaScript's
 * does not.
 */
const escapedByGo = /[<>&\b\f\u2028\u2029]/g;

export interface ManifestObject {
  readonly kind?: string;
  readonly metadata?: { readonly name?: string };
}

/**
 * A warning for each object that a plain `kubectl apply` cannot apply. Without `--force-conflicts`,
 * the server refuses a StatefulSet that a plain apply has made.
 */
export function applyWarnings(objects: readonly ManifestObject[]): string[] {
  return objects.flatMap((object) => {
    const bytes = appliedBytesOf(object);
    if (bytes <= appliedBytesMax) return [];
    return `the ${object.kind} ${object.metadata?.name} has ${bytes} bytes as JSON, and a plain kubectl apply takes ` +
      `at most ${appliedBytesMax}: add --server-side --force-conflicts`;
  });
}

function appliedBytesOf(object: ManifestObject): number {
  const json = JSON.stringify(
    object,
    (_key, value) => typeof value === "string" ? value.replaceAll(escapedByGo, "uXXXXX") : value,
  );
  return Buffer.byteLength(json);
}
