// Garbage collection on request, for a process that runs only a box or its activities.

import type { Collector } from "../../box/garbage.ts";

const mebibyte = 1024 * 1024;
/** A larger heap is not collected on request: the pause would delay every link. */
const heapBytesMax = 256 * mebibyte;
/** The heap limit for `collectAll`, which scans the heap several times. */
const heapBytesMaxForAll = 64 * mebibyte;

type Collect = (options: { type: "major"; flavor?: "last-resort" }) => void;

/** The executable starts with --expose-gc, which defines `gc`. */
let { gc } = globalThis as { gc?: Collect };

/** A collector that skips large heaps, and loads nothing before its first use. */
export const collector: Collector = {
  collect: () => collect(heapBytesMax, { type: "major" }),
  collectAll: () => collect(heapBytesMaxForAll, { type: "major", flavor: "last-resort" }),
};

function collect(bytesMax: number, options: Parameters<Collect>[0]): void {
  if (Deno.memoryUsage().heapTotal >= bytesMax) return;
  if (gc === undefined) {
    process.getBuiltinModule("node:v8").setFlagsFromString("--expose-gc");
    gc = process.getBuiltinModule("node:vm").runInNewContext("gc");
  }
  gc?.(options);
}
