// A box of a soak, as a process: a real box, except that it dials others through a proxy, and reports its size.

import { join } from "@std/path";
import { Box } from "../../box/box.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { memoryJournal } from "../../box/journal/memory.ts";
import { collector } from "../../cli/box/collector.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { BoxId } from "../../core/id.ts";
import { keeper, talker } from "./agents.ts";

/** The configuration of a box: the argument of this program, as JSON. */
export interface BoxCall {
  readonly box: string;
  /** Where it listens; its id is the address of its proxy. */
  readonly listen: string;
  readonly gridFile: string;
  readonly data: string;
  readonly canary: string;
  readonly sampleMs: number;
}

/** A line on standard output. */
export interface Sample {
  readonly rss: number;
  /** The heap after a garbage collection. */
  readonly heap: number;
}

async function run(call: BoxCall): Promise<void> {
  const { grid } = parseGrid(await Deno.readTextFile(call.gridFile), call.gridFile);
  if (grid === undefined) throw new Error("There is no grid");
  const log = {
    debug() {},
    info() {},
    warn: (text: string) => console.error(`warn ${text}`),
    error: (text: string) => console.error(`error ${text}`),
  };
  const box = await Box.start({
    box: call.box as BoxId,
    grid,
    definitions: new Map<string, AgentDefinition>([["keeper", keeper], ["talker", talker]]),
    // The canary `loss`: acknowledged data is only in memory.
    journal: call.canary === "loss"
      ? memoryJournal()
      : await openJournal(join(call.data, "journal")),
    addressOf: (id) => id === call.box ? call.listen : id,
    collector,
    log,
  });
  const leaked: number[][] = [];
  const timer = setInterval(() => {
    if (call.canary === "leak") {
      // 4 MB in one object, so that collecting garbage stays cheap and the links stay up.
      leaked.push(new Array(500_000).fill(0.5));
    }
    const { rss } = Deno.memoryUsage();
    collector.collect();
    const sample: Sample = { rss, heap: Deno.memoryUsage().heapUsed };
    console.log(JSON.stringify(sample));
  }, call.sampleMs);
  // It ends when its parent closes the pipe, or by itself.
  const gone = (async () => {
    for await (const _ of Deno.stdin.readable);
  })();
  const end = await Promise.race([gone, box.ended]);
  clearInterval(timer);
  if (end?.why === "failed") console.error(`error this box must end: ${end.error}`);
  await box.close();
  Deno.exit(end === undefined ? 0 : 1);
}

if (import.meta.main) await run(JSON.parse(Deno.args[0] ?? "{}"));
