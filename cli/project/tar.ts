// Writes an archive that npm can install. The same files give the same bytes.

import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { packTar } from "modern-tar";

/** The archive of a package's files, by their paths. */
export async function packageArchive(files: ReadonlyMap<string, Uint8Array>): Promise<Uint8Array> {
  const entries = [...files].sort(([a], [b]) => a < b ? -1 : 1).map(([path, body]) => ({
    header: { name: `package/${path}`, size: body.length, mode: modeOf(body), mtime: new Date(0) },
    body,
  }));
  return gzipSync(await packTar(entries));
}

/** The permissions of a package's file: one that begins with a shebang must be executable. */
export function modeOf(bytes: Uint8Array): number {
  return Buffer.from("#!").equals(bytes.subarray(0, 2)) ? 0o755 : 0o644;
}
