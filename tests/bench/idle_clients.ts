// The processor time of a box with 1,000 idle clients. It needs Linux.
//
//   deno run -A tests/bench/idle_clients.ts [CHECKOUT [PROGRAM]]
//
// The clients come from CHECKOUT, by default this one. The box is PROGRAM, by default its dist/ovid.

import { assertEquals } from "@std/assert";
import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import { pause } from "../../transport/pause.ts";
import { freePorts, Running, Workspace } from "../e2e/shared/support.ts";
import { countProcessorTime } from "./peers/usage.ts";

const count = 1000;
const settleMs = 5000;
const measureMs = 10_000;

const source = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "echo",
  protocol: { call: z.object({ id: z.int() }), echo: z.object({ id: z.int() }) },
  init: () => ({}),
  on: { call: (_, { id }, ctx) => ctx.sendTo(ctx.from, { type: "echo", id }) },
});`;

const [
  checkout = fromFileUrl(import.meta.resolve("../..")),
  program = join(checkout, "dist/ovid"),
] = Deno.args;
const { AgentClient } = await import(toFileUrl(resolve(checkout, "client/agent_client.ts")).href);

using workspace = new Workspace();
const address = `127.0.0.1:${freePorts(1)[0]}`;
const grid = { agents: { echo: { type: "./echo.ts", box: address } } };
Deno.writeTextFileSync(join(workspace.path, "echo.ts"), source);
Deno.writeTextFileSync(join(workspace.path, "grid.json"), JSON.stringify(grid));
await using box = new Running([], {
  command: resolve(program),
  line: ["box", "grid.json", address],
  cwd: workspace.path,
});

await using stack = new AsyncDisposableStack();
const calls: (() => Promise<void>)[] = [];
while (calls.length < count) {
  await Promise.all(Array.from({ length: 20 }, () => {
    const client = stack.use(new AgentClient({ agent: "echo", boxes: [address] }));
    const call = async () => assertEquals((await client.ask({ type: "call" })).type, "echo");
    calls.push(call);
    return call();
  }));
}
await pause(settleMs);

const spent = countProcessorTime([box.process.pid]);
await pause(measureMs);
console.log(`processor time with ${count} idle clients: ${spent().toFixed(1)} ms a second`);
await Promise.all(calls.map((call) => call()));
