// Plugins that call each other: under --watch, in sandboxes, in a circle, and in `ovid graph`.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { ovid } from "../shared/support.ts";

const head = 'import { defineAgent } from "ovid";\nimport { z } from "zod";\n';

const stock = (answer: string, more = "") =>
  `${head}${more}
export default defineAgent({
  type: "stock",
  ${more && "calls: { shop },"}
  protocol: { take: z.object({}), ${answer}: z.object({ left: z.int() }) },
  requests: { take: "${answer}" },
  on: { take: () => ({ left: 3 }) },
});`;

const shop = `${head}import stock from "./stock.ts";
export default defineAgent({
  type: "shop",
  calls: { stock },
  protocol: { buy: z.object({}), bought: z.object({ text: z.string() }) },
  requests: { buy: "bought" },
  on: { buy: (_, __, ctx) => void ctx.ask("stock", { type: "take" }) },
  onAnswer: {
    "stock.take": (_, [{ type, left }], ctx) => ctx.answer({ type: "bought", text: type + left }),
  },
});`;

class Shop extends RealBoxes {
  readonly path = this.workspace.file("grid.json");

  constructor(stockText: string, sandboxed: readonly string[] = []) {
    super({ boxes: 1 });
    const agents = ["shop", "stock"].map((name) => [
      name,
      { type: `./${name}.ts`, box: this.addresses[0], sandbox: sandboxed.includes(name) },
    ]);
    this.writeFile("grid.json", JSON.stringify({ agents: Object.fromEntries(agents) }));
    this.writeFile("shop.ts", shop);
    this.writeFile("stock.ts", stockText);
  }

  async output(command: string, ...args: string[]): Promise<string> {
    const { stdout, stderr } = await ovid([command, this.path, ...args]);
    return stdout + stderr;
  }
}

for (const sandboxed of [[], ["shop", "stock"]]) {
  const where = sandboxed.length > 0 ? "in sandboxes" : "in a box";

  Deno.test(`--watch reloads a receiver together with its caller, ${where}`, async () => {
    await using grid = new Shop(stock("taken"), sandboxed);
    const box = grid.startBox(grid.addresses[0] ?? "", "--watch");
    const buy = () => grid.output("send", "shop", '{"type":"buy"}');
    await grid.up();
    assertStringIncludes(await buy(), "taken3");
    grid.writeFile("stock.ts", stock("rest"));
    await eventually("both are reloaded", () => box.stderr.split("reloaded").length === 3, 60_000);
    assertStringIncludes(await buy(), "rest3");
  });
}

Deno.test("the error of a circle of calls says what to do, however the plugins are loaded", async () => {
  await using grid = new Shop(stock("taken", 'import shop from "./shop.ts";'));
  for (
    const [command = "", ...flags] of [["check"], ["check", "--run-plugins"], ["box", "--watch"]]
  ) {
    assertStringIncludes(await grid.output(command, ...flags), "and name the part in calls");
  }
});

Deno.test("the caller of a sandboxed agent is told to name a part, and a graph shows the call", async () => {
  await using grid = new Shop(stock("taken"), ["stock"]);
  for (const command of ["check", "box"]) {
    assertStringIncludes(await grid.output(command), "To call that agent, move its { protocol,");
  }
  assertStringIncludes(await grid.output("check", "--sandbox"), "2 agents");
  const { links } = JSON.parse(await grid.output("graph", "--json"));
  assertEquals(links, [{ kind: "calls", from: "shop", to: "stock", label: "calls" }]);
});

Deno.test("ovid agents lists the calls of a type, and ovid apply keeps an agent that is called", async () => {
  await using grid = new Shop(stock("taken"));
  const { stdout } = await ovid(["agents", "shop", "--grid", grid.path]);
  assertMatch(stdout, /^Calls:?\s+stock$/m);
  const agents = { shop: { type: "./shop.ts", box: grid.addresses[0] } };
  grid.writeFile("next.json", JSON.stringify({ agents }));
  const refusal = await grid.output("apply", grid.workspace.file("next.json"), "--plan");
  assertStringIncludes(refusal, 'calls "stock", which is no agent');
});
