// The two ways to measure a process from within: by counts, and by processor time.

import { Session } from "node:inspector/promises";
import process from "node:process";
import { StatementSync } from "node:sqlite";
import { getHeapStatistics } from "node:v8";
import { add, type CostReading, type Counts } from "./protocol.ts";

export interface Gauge {
  /** Begins a period, which `read` ends. */
  reset(): void;
  read(): Promise<CostReading>;
}

/** Calls `observe` after each call of a method, with its first argument. Returns a function that ends this. */
export function spy<Argument, Result, Self>(
  owner: object,
  name: string,
  observe: (argument: Argument, result: Result, self: Self) => void,
): () => void {
  const method = Reflect.get(owner, name);
  Reflect.set(owner, name, function (this: Self, ...args: [Argument]): Result {
    const result = method.apply(this, args);
    observe(args[0], result, this);
    return result;
  });
  return () => Reflect.set(owner, name, method);
}

/** Measures the processor time of all threads in microseconds, as the total `name`. */
export function startTiming(name: string): Gauge {
  let before = process.cpuUsage();
  return {
    reset(): void {
      before = process.cpuUsage();
    },
    read(): Promise<CostReading> {
      const { user, system } = process.cpuUsage(before);
      return Promise.resolve({ totals: { [name]: user + system }, functions: {} });
    },
  };
}

/** Counts on the main thread. */
export async function startCounting(): Promise<Gauge> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true });
  let totals: Counts = {};
  let bytesBefore = allocatedBytes();
  countNativeWork((name, amount) => add(totals, name, amount));
  return {
    reset(): void {
      totals = {};
      bytesBefore = allocatedBytes();
    },
    async read(): Promise<CostReading> {
      // Taking the coverage allocates and parses much, so the other totals are fixed first.
      const others = { ...totals, heap: allocatedBytes() - bytesBefore };
      const functions = await takeCalls(session);
      const calls = Object.values(functions).reduce((sum, count) => sum + count, 0);
      return { totals: { ...others, calls }, functions };
    },
  };
}

function countNativeWork(count: (name: string, amount: number) => void): void {
  spy(JSON, "parse", (text: string) => count("json", text.length));
  spy(JSON, "stringify", (_, text: string | undefined) => count("json", text?.length ?? 0));
  for (const name of ["get", "all", "run", "iterate"]) {
    spy(StatementSync.prototype, name, () => count("reads", 1));
  }
  for (const name of ["syncData", "syncDataSync"]) {
    spy(Deno.FsFile.prototype, name, () => count("syncs", 1));
  }
  // Rows are counted in the messages that box/store/writer.ts posts to its thread. A part has three values for each.
  spy(Worker.prototype, "postMessage", (message?: { changes?: unknown[]; part?: unknown[] }) => {
    count("rows", message?.changes?.length ?? (message?.part?.length ?? 0) / 3);
  });
}

function allocatedBytes(): number {
  // A collection brings the total up to date.
  Reflect.get(globalThis, "gc")({ type: "minor" });
  return Reflect.get(getHeapStatistics(), "total_allocated_bytes");
}

async function takeCalls(session: Session): Promise<Counts> {
  const probeFolder = new URL(".", import.meta.url).href;
  const calls: Counts = {};
  for (const { url, functions } of (await session.post("Profiler.takePreciseCoverage")).result) {
    if (url.startsWith(probeFolder)) continue;
    for (const { functionName, ranges: [whole] } of functions) {
      // The checksum calls `crcOf` for each byte of the journal, and the optimizer removes those calls.
      if (!whole?.count || functionName === "crcOf") continue;
      add(calls, `${functionName || "anonymous"}()`, whole.count);
    }
  }
  return calls;
}
