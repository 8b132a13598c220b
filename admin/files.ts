// Reads files that users name, and describes what fails. The runtime's own errors contain the names of system calls.

import { SavedTextError } from "../core/config/saved_text.ts";
import { messageOf } from "../core/error.ts";

/** Describes a file error. For a file that was to be written, a missing path means a missing folder. */
export function describeFileError(error: unknown, missing: "file" | "folder" = "file"): string {
  if (error instanceof SavedTextError) return `line ${error.line} ${error.reason}`;
  if (error instanceof Deno.errors.NotFound) return `there is no such ${missing}`;
  if (error instanceof Deno.errors.IsADirectory) return "it is a folder";
  if (error instanceof Deno.errors.PermissionDenied) return "that is not permitted";
  return withoutSystemCalls(messageOf(error).replace(/(?<=\(os error \d+\)).*/s, ""));
}

/** How the runtime describes a failed call: `Not a directory (os error 20): mkdir 'a/b'`. */
const failedCall = /([A-Z])([a-z./ -]*) \(os error \d+\)(?:: \w+)?(?: '(.*?)')?(?: -> '.*?')?/gs;

/** An error message without the names of system calls. */
export function withoutSystemCalls(message: string): string {
  return message.replace(failedCall, (_all, first: string, rest: string, path, at: number) => {
    const start = at === 0 && path !== undefined ? `Cannot use ${JSON.stringify(path)}: ` : "";
    return `${start}${first.toLowerCase()}${rest}`;
  });
}

/** The longest text that the runtime can hold, in bytes of ASCII. */
const textBytesMax = 500 << 20;

/**
 * The bytes of a file, which is measured before it is read.
 *
 * @throws {RangeError} if it has more than `bytesMax`.
 */
export async function readBytes(
  file: string,
  bytesMax: number = textBytesMax,
): Promise<Uint8Array> {
  const { size } = await Deno.stat(file);
  if (size > bytesMax) throw new RangeError(`it has ${size} bytes, expected at most ${bytesMax}`);
  return await Deno.readFile(file);
}
