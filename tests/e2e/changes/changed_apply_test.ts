// A changed `apply` never gets the records of the earlier one on a single box.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const tillOf = (keyedBy: string, fee: number, note = "") => `
import { defineAgent } from "ovid";
import { z } from "zod";
const fee = ${fee};
const net = (cents: number) => cents - fee;
export default defineAgent({
  type: "till", ${keyedBy}
  protocol: { pay: z.object({ key: z.string(), cents: z.int() }), has: z.object({ sum: z.int() }) },
  requests: { pay: "has" },
  durable: z.object({ sum: z.int().default(0) }),
  record: z.int(),
  apply: (durable, cents) => void (durable.sum += net(cents)),
  on: {
    pay({ durable }, { cents }, ctx) {
      ${note}
      if (cents > 0) ctx.append(cents);
      return { sum: durable.sum };
    },
  },
});`;

const kinds = {
  "with keyedBy": ['keyedBy: "key",', {}],
  "without keyedBy": ["", {}],
  "in a sandbox": ["", { sandbox: true }],
} as const;

for (const [kind, [keyedBy, entry]] of Object.entries(kinds)) {
  Deno.test(`a graceful stop lets a helper of apply change, and a crash does not: ${kind}`, async () => {
    using workspace = new Workspace();
    const cwd = workspace.path;
    const box = `127.0.0.1:${freePorts(1)[0]}`;
    const grid = { it: { type: "./till.ts", box, ...entry } };
    Deno.writeTextFileSync(workspace.file("g.json"), JSON.stringify(grid));
    const write = (fee: number, note?: string) =>
      Deno.writeTextFileSync(workspace.file("till.ts"), tillOf(keyedBy, fee, note));
    const payAndEnd = async (cents: number, signal: Deno.Signal) => {
      await using running = new Running(["box", "g.json", box], { cwd });
      await running.up();
      const pay = JSON.stringify({ type: "pay", key: "a", cents });
      const { stdout } = await ovid(["send", "g.json", "it", pay, "--timeout", "60000"], { cwd });
      running.kill(signal);
      await running.end();
      return JSON.parse(stdout.replace("has ", "")).sum;
    };
    write(0);
    assertEquals(await payAndEnd(200, "SIGKILL"), 200);
    write(20);
    const refused = await ovid(["box", "g.json", box], { cwd });
    assertStringIncludes(refused.stderr, "its apply() has changed");
    // In a sandbox, any edit counts.
    write(0, "sandbox" in entry ? "" : "ctx.note('paid', cents);");
    assertEquals(await payAndEnd(100, "SIGTERM"), 300);
    write(20);
    assertEquals(await payAndEnd(100, "SIGKILL"), 380);
    assertEquals(await payAndEnd(0, "SIGKILL"), 380);
  });
}
