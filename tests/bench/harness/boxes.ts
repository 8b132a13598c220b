// The boxes of a grid, as servers that are named by their addresses. Every agent is on all of them.

import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { TurnSite } from "./benchmark.ts";
import type { ServerOptions } from "./servers.ts";
import { costOf } from "./usage.ts";

type BoxesSite = Pick<TurnSite, "servers" | "ovid" | "sources">;

/** An agent's entry in the grid file, without its place. A path names a file in tests/bench/agents. */
interface Entry {
  readonly type: string;
  readonly activities?: string;
  readonly [field: string]: unknown;
}

export class BenchBoxes {
  readonly addresses: readonly string[];
  readonly #site: BoxesSite;

  /** Writes grid.json and the agents' files into the servers' folder, and starts nothing. */
  constructor(site: BoxesSite, addresses: readonly string[], agents: Record<string, Entry>) {
    this.addresses = addresses;
    this.#site = site;
    const { servers: { folder }, sources } = site;
    const grid = Object.entries(agents).map(([id, entry]) => {
      const isReplicated = addresses.length > 1 || "shard" in entry;
      return [id, { ...entry, ...isReplicated ? { boxes: addresses } : { box: addresses[0] } }];
    });
    writeFileSync(join(folder, "grid.json"), JSON.stringify({ agents: Object.fromEntries(grid) }));
    for (const path of Object.values(agents).flatMap((entry) => [entry.type, entry.activities])) {
      if (path?.startsWith("./")) copyFileSync(join(sources, "agents", path), join(folder, path));
    }
  }

  start(box: string, flags: readonly string[], options: ServerOptions = {}): void {
    this.#site.servers.start(box, this.#site.ovid, ["box", "grid.json", box, ...flags], options);
  }

  /** Starts all boxes for the first time, and returns their addresses. */
  startNew(): readonly string[] {
    for (const box of this.addresses) this.start(box, ["--new"]);
    return this.addresses;
  }
}

/** Waits until boxes have flushed their stores, which they do after a pause in the writes. */
export function awaitFlush(writes: number): Promise<void> {
  return sleep(Math.min(6000, 1000 + writes / 10));
}

/** Waits for {@linkcode awaitFlush}, as often as it takes until the servers are idle meanwhile. */
export async function awaitIdle(writes: number): Promise<void> {
  for (let isIdle = false; !isIdle;) {
    const { elapsedMs, processorUs } = await costOf(() => awaitFlush(writes));
    isIdle = processorUs / 1000 < elapsedMs / 20;
  }
}
