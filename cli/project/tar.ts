// Writes an archive that npm can install: POSIX's ustar format, compressed by gzip. The same files
// give the same bytes.

import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";

const blockBytes = 512;

/** The archive of a package's files, by their paths. */
export function packageArchive(files: ReadonlyMap<string, Uint8Array>): Uint8Array {
  const blocks = [...files].sort(([a], [b]) => a < b ? -1 : 1).flatMap(([path, bytes]) => [
    header(`package/${path}`, bytes),
    bytes,
    new Uint8Array(-bytes.length & (blockBytes - 1)),
  ]);
  return gzipSync(Buffer.concat([...blocks, new Uint8Array(2 * blockBytes)]));
}

/** Whether a file begins with a shebang, and so must be executable. */
export function isScript(bytes: Uint8Array): boolean {
  return Buffer.from("#!").equals(bytes.subarray(0, 2));
}

function header(path: string, bytes: Uint8Array): Uint8Array {
  // Use the header's prefix field only for a long path, since some readers, such as publint's,
  // ignore it.
  const cut = Buffer.byteLength(path) <= 100 ? -1 : path.lastIndexOf("/");
  const folder = path.slice(0, Math.max(cut, 0));
  const name = path.slice(cut + 1);
  if (Buffer.byteLength(name) > 100 || Buffer.byteLength(folder) > 155) {
    throw new RangeError(`Cannot pack ${JSON.stringify(path)}: its name is too long`);
  }
  const block = Buffer.alloc(blockBytes);
  const octal = (value: number, at: number, width: number) =>
    block.write(`${value.toString(8).padStart(width - 1, "0")}\0`, at);
  block.write(name, 0);
  octal(isScript(bytes) ? 0o755 : 0o644, 100, 8);
  // Owner, group, size and time.
  octal(0, 108, 8);
  octal(0, 116, 8);
  octal(bytes.length, 124, 12);
  octal(0, 136, 12);
  // The checksum counts its own field as spaces. "0" marks a plain file.
  block.write("        0", 148);
  block.write("ustar\x0000", 257);
  block.write(folder, 345);
  octal(block.reduce((sum, byte) => sum + byte, 0), 148, 7);
  return block;
}
