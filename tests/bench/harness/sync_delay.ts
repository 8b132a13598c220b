// Makes the syncs of servers slower, through a library that they preload.

import { execFileSync } from "node:child_process";
import { truncateSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { TurnPlan } from "./benchmark.ts";

export const syncDelaySource = "harness/slow_sync.c";

/** Compiles C files below tests/bench, and returns the value for LD_PRELOAD. */
export function buildPreload({ sources, folder }: TurnPlan, paths: readonly string[]): string {
  return paths.map((path) => {
    const library = join(folder, `${basename(path, ".c")}.so`);
    execFileSync("cc", ["-O2", "-shared", "-fPIC", "-o", library, join(sources, path), "-ldl"]);
    return library;
  }).join(":");
}

/** The time that is added to each sync of the servers that have `env` and preload the library. */
export class SyncDelay {
  readonly env: { readonly SLOW_SYNC_FILE: string };

  constructor(path: string) {
    this.env = { SLOW_SYNC_FILE: path };
    writeFileSync(path, "");
  }

  /** Also applies to the syncs that have begun. */
  set(ms: number): void {
    truncateSync(this.env.SLOW_SYNC_FILE, Math.round(1000 * ms));
  }
}
