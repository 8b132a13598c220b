import { assertEquals } from "@std/assert";
import { ovid, Workspace } from "../../../tests/e2e/shared/support.ts";

const cart = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "cart",
  keyedBy: "cart",
  protocol: { add: z.object({ cart: z.string() }), pay: z.object({}), get: z.object({}), ok: z.object({}) },
  requests: { add: "ok", pay: "ok" },
  queries: { get: "ok" },
  durable: z.object({}),
  on: { add() {}, pay() {}, get() {} },
});`;

Deno.test("ovid check warns once of the messages that lack the key, with and without a sandbox", async () => {
  using workspace = new Workspace();
  Deno.writeTextFileSync(workspace.file("cart.js"), cart);
  for (const place of [{ box: "127.0.0.1:5000" }, { boxes: ["127.0.0.1:5000"] }]) {
    const grid = { carts: { type: "./cart.js", ...place } };
    Deno.writeTextFileSync(workspace.file("g.json"), JSON.stringify(grid));
    for (const flags of [[], ["--run-plugins"]]) {
      const { code, stderr } = await ovid(["check", "g.json", ...flags], { cwd: workspace.path });
      const warnings = stderr.match(/field "cart" is missing from protocol.pay, protocol.get/g);
      assertEquals([code, warnings?.length], [0, 1], stderr);
    }
  }
});
