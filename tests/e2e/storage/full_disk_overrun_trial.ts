// A handler loops in a real box whose disk is full. full_disk_test.ts runs this in a mount namespace.
// Usage: full_disk_overrun_trial.ts FOLDER

import { assert, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running } from "../shared/support.ts";

const [cwd] = Deno.args;
const box = `127.0.0.1:${freePorts(1)[0]}`;
const disk = `${cwd}/disk`;
const run = (command: string, ...args: string[]) =>
  new Deno.Command(command, { args }).outputSync();
Deno.mkdirSync(disk);
assert(run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk).success);
Deno.writeTextFileSync(
  `${cwd}/counter.ts`,
  `import { defineAgent } from "ovid";
  import { z } from "zod";
  export default defineAgent({
    type: "counter",
    protocol: { add: z.object({}), spin: z.object({}), get: z.object({}), is: z.object({ count: z.int() }) },
    requests: { add: "is" }, queries: { get: "is", spin: "is" },
    durable: z.object({ count: z.int().default(0) }),
    on: {
      add({ durable }, _, ctx) { ctx.update({ count: durable.count + 1 }); ctx.answer({ type: "is", count: durable.count }); },
      get: ({ durable }, _, ctx) => ctx.answer({ type: "is", count: durable.count }),
      spin() { for (;;); },
    },
  });
  // The code is larger than any room that the box can make. ${"x".repeat(200_000)}`,
);
Deno.writeTextFileSync(
  `${cwd}/grid.json`,
  JSON.stringify({ it: { type: "./counter.ts", box, handlerMs: 1500 } }),
);
const send = async (type: string, ms = 60_000) =>
  (await ovid(["send", "grid.json", "it", JSON.stringify({ type }), "--timeout", `${ms}`], { cwd }))
    .stdout;

const args = ["box", "grid.json", box, "--data", `${disk}/data`, "--new"];
await using running = new Running(args, { cwd, env: { TMPDIR: disk } });
const logs = (text: string) => running.until(text, () => running.stderr.includes(text));
await running.up();
assertStringIncludes(await send("add"), '"count":1');
const hasReserve = () => run("test", "-s", `${disk}/data/reserve`).success;
await eventually("the box has a reserve", hasReserve);
const takeAllRoom = () => run("sh", "-c", 'cat /dev/zero >> "$0"', `${disk}/foreign`);
takeAllRoom();
await eventually("the box has spent its reserve", () => !hasReserve());
takeAllRoom();
await send("spin", 5000);
await logs("restarts once there is room");
Deno.removeSync(`${disk}/foreign`);
await logs("this box has restarted");
assertStringIncludes(await send("get"), '"count":1');
