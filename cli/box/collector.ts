// Collects the garbage of a process that only runs a box, or its activities.

import type { Collector } from "../../box/garbage.ts";

const mebibyte = 1024 * 1024;
/** A larger heap is not collected on request: the pause would delay every link. */
const heapBytesMax = 256 * mebibyte;
/** The limit for collecting everything, which scans the heap several times. */
const heapBytesMaxForAll = 64 * mebibyte;

type Collect = (options: { type: "major"; flavor?: "last-resort" }) => void;

/** A collector that skips large heaps, and loads nothing before its first use. */
export function makeCollector(): Collector {
  let loaded: Promise<Collect> | undefined;
  const run = (bytesMax: number, options: Parameters<Collect>[0]) => {
    if (Deno.memoryUsage().heapTotal >= bytesMax) return;
    loaded ??= loadCollector();
    loaded.then((collect) => collect(options));
  };
  return {
    collect: () => run(heapBytesMax, { type: "major" }),
    collectAll: () => run(heapBytesMaxForAll, { type: "major", flavor: "last-resort" }),
  };
}

async function loadCollector(): Promise<Collect> {
  // The executable starts with the flag already set.
  const { gc } = globalThis as { gc?: Collect };
  if (gc !== undefined) return gc;
  const [{ runInNewContext }, { setFlagsFromString }] = await Promise.all([
    import("node:vm"),
    import("node:v8"),
  ]);
  setFlagsFromString("--expose-gc");
  const collect: unknown = runInNewContext("gc");
  return typeof collect === "function" ? (options) => void collect(options) : () => {};
}
