// A box with one agent and a data folder of its own, whose size can be measured.

import assert from "node:assert";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { TurnSite } from "./benchmark.ts";
import { awaitIdle, BenchBoxes } from "./boxes.ts";
import { sum } from "./usage.ts";

export interface LoneBox {
  /** Its address, which is its name as a server. */
  readonly box: string;
  /** The options of a client of the box's agent. */
  readonly options: { agent: string; boxes: readonly string[]; deadlineMs: number };
  /** The path of the box's data folder. */
  readonly data: string;
  /** Stops the box gracefully, and starts it again. No later box may have started. */
  restart(): Promise<void>;
}

/** Does not wait for the box. It rewrites grid.json, so all earlier boxes must have started. */
export function startLoneBox(site: TurnSite, agent: string, type: string): LoneBox {
  const [box] = site.takeAddresses(1);
  assert(box !== undefined, "the box has an address");
  const data = join(site.folder, agent);
  const boxes = new BenchBoxes(site, [box], { [agent]: { type, ...site.entry } });
  boxes.start(box, ["--new", `--data=${data}`]);
  const restart = () => site.servers.stop([box]).then(() => boxes.start(box, [`--data=${data}`]));
  return { box, options: { agent, boxes: [box], deadlineMs: 120_000 }, data, restart };
}

/** Waits until a box is idle, its folder no longer changes in size, and SQLite's logs are empty. */
export async function settle(data: string, writes: number): Promise<void> {
  for (let isSettled = false; !isSettled;) {
    const bytesBefore = bytesOf(data);
    await awaitIdle(writes);
    isSettled = bytesOf(data) === bytesBefore && bytesOf(data, "-wal") === 0;
  }
}

/** The size of all files below a folder whose names end with `suffix`. */
export function bytesOf(folder: string, suffix = ""): number {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(suffix))
    .map((name) => statSync(join(folder, name), { throwIfNoEntry: false }));
  return sum(files.map((file) => file?.isFile() ? file.size : 0));
}
