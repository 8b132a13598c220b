// The calls that processes have made on their files, as recorder.c has written them down.

import { assert } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { execute } from "../rigs/execute.ts";
import { builtOnce } from "../built_once.ts";
import { findProgram, skip } from "../rigs/programs.ts";

/** In the order of the enum in recorder.c. */
export const operations = [
  "create",
  "makeFolder",
  "write",
  "truncate",
  "sync",
  "rename",
  "remove",
] as const;

export type Operation = typeof operations[number];

/** What a fault does in place of a call, with its number in recorder.c. */
export const errorNumbers = { EIO: 5, ENOSPC: 28, kill: -1 } as const;

export interface Call {
  readonly operation: Operation;
  /** The number that the test has given to the calling process. */
  readonly owner: number;
  /** One of `errorNumbers` if a fault has struck the call, and otherwise 0. */
  readonly error: number;
  /** From the recorded folder. */
  readonly path: string;
  /** Where a write begins, or the length after a truncation. */
  readonly offset: number;
  /** The bytes of a write, or the new path of a rename. */
  readonly bytes: Uint8Array;
}

const headBytes = 32;

/** A test that needs the recorder, and is skipped where that cannot be built. */
export function recorderTest(name: string, fn: () => Promise<void>): void {
  if (Deno.build.os === "linux" && findProgram("cc") !== undefined) Deno.test(name, fn);
  else skip(`${name} (needs Linux and cc)`);
}

/** Returns the path of the library for LD_PRELOAD. */
export async function buildRecorder(): Promise<string> {
  const source = fromFileUrl(import.meta.resolve("./recorder.c"));
  const folder = await builtOnce(
    "recorder",
    (folder) => execute("cc", "-O2", "-shared", "-fPIC", "-o", join(folder, "recorder.so"), source),
  );
  return join(folder, "recorder.so");
}

export class Recording implements Disposable {
  readonly path: string;
  readonly #file: Deno.FsFile;
  readonly #calls: Call[];
  #readBytes = 0;

  /** @param earlier The calls of a recording that this one continues. */
  constructor(path: string, earlier: readonly Call[]) {
    this.#calls = [...earlier];
    this.path = path;
    this.#file = Deno.openSync(path, { read: true, write: true, createNew: true });
  }

  /** All calls so far. A moment is a number of calls. */
  get calls(): readonly Call[] {
    const bytes = new Uint8Array(this.#file.statSync().size - this.#readBytes);
    if (bytes.length === 0) return this.#calls;
    this.#file.seekSync(this.#readBytes, Deno.SeekMode.Start);
    assert(this.#file.readSync(bytes) === bytes.length, "a recording only grows");
    for (let rest = bytes, next; (next = parseCall(rest)); rest = rest.subarray(next.length)) {
      this.#calls.push(next.call);
      this.#readBytes += next.length;
    }
    return this.#calls;
  }

  get now(): number {
    return this.calls.length;
  }

  [Symbol.dispose](): void {
    this.#file.close();
  }
}

/** Returns undefined if the record is not complete yet. */
function parseCall(bytes: Uint8Array): { call: Call; length: number } | undefined {
  if (bytes.length < headBytes) return undefined;
  const head = new DataView(bytes.buffer, bytes.byteOffset);
  const field = (index: number): number => head.getInt32(4 * index, true);
  const pathEnd = headBytes + field(3);
  const length = pathEnd + field(4);
  if (bytes.length < length) return undefined;
  const operation = operations[field(0)];
  assert(operation !== undefined, "a record begins with an operation");
  const call = {
    operation,
    owner: field(1),
    error: field(2),
    path: new TextDecoder().decode(bytes.subarray(headBytes, pathEnd)),
    offset: Number(head.getBigInt64(24, true)),
    bytes: bytes.subarray(pathEnd, length),
  };
  return { call, length };
}
