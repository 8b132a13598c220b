// A workflow that lists an agent, when both run in sandboxes.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";
import { ovid } from "../shared/support.ts";

const card = `import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "card",
  keyedBy: "key",
  protocol: {
    put: z.object({ key, color: z.string() }),
    get: z.object({ key }),
    view: z.object({ color: z.string() }),
  },
  requests: { put: null },
  queries: { get: "view" },
  fromClients: ["put"],
  durable: z.object({ color: z.string().default("") }),
  index: ({ color }) => ({ color }),
  on: { put: (_, { color }, ctx) => ctx.update({ color }), get: ({ durable }) => durable },
});`;

const report = `import { defineWorkflow } from "ovid";
import { z } from "zod";
import cards from "./cards.ts";
export default defineWorkflow({
  type: "report",
  calls: { cards },
  input: z.object({ color: z.string() }),
  output: z.string(),
  signals: { go: z.object({}) },
  index: ({ color }) => ({ color }),
  *run(flow, where) {
    const { entities } = yield* flow.list("cards", { where, offset: 1, ask: { type: "get" } });
    yield* flow.signal("go");
    const count = yield* flow.count("cards");
    return entities.map(({ key, answer }) => key + " is " + answer.color).join() + " of " + count;
  },
});`;

Deno.test("a run in a sandbox lists an agent in a sandbox, and is listed by its input", async () => {
  await using grid = new RealBoxes({ boxes: 1 });
  const [box = ""] = grid.addresses;
  const agents = ["cards", "reports"].map((name) => [
    name,
    { type: `./${name}.ts`, box, sandbox: true },
  ]);
  grid.writeFile("grid.json", JSON.stringify({ agents: Object.fromEntries(agents) }));
  grid.writeFile("cards.ts", card);
  grid.writeFile("reports.ts", report);
  async function output(command: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await ovid([
      command,
      grid.workspace.file("grid.json"),
      ...args,
    ]);
    assertEquals(code, 0, stdout + stderr);
    return stdout;
  }
  const send = (agent: string, message: object) => output("send", agent, JSON.stringify(message));
  grid.startBox(box);
  await grid.up();
  for (const key of ["a", "b"]) await send("cards", { type: "put", key, color: "red" });
  await send("reports", { type: "start", key: "mine", input: { color: "red" } });
  await send("reports", { type: "go", key: "mine" });
  assertStringIncludes(await send("reports", { type: "result", key: "mine" }), "b is red of 2");
  assertStringIncludes(await output("entities", "reports", "--where", "color=red"), "mine");
  assertStringIncludes(await output("entity", "reports", "mine"), "list cards");
});
