import { assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../core/definitions/define.ts";
import { Folder } from "../tests/rigs/boxes.ts";
import { checkCode } from "./code_check.ts";
import { loadGrid } from "./load.ts";
import { startBox } from "./start/start.ts";

const box = "127.0.0.1:5000";

const agentOf = (fields: z.ZodRawShape, more = {}) =>
  defineAgent({ type: "it", protocol: { put: z.object(fields) }, on: { put() {} }, ...more });

const keyed = { keyedBy: "key", durable: z.object({ n: z.int().default(0) }) };

const mistakes = {
  "exactly as it was sent": [agentOf({ key: z.string().toLowerCase() }, keyed), { box }],
  "which cannot be sent": [agentOf({ day: z.date() }), { box }],
  "which holds an object": [
    agentOf({ key: z.object({ shop: z.string(), user: z.int() }) }),
    { boxes: [box], shard: { by: "key", into: 2 } },
  ],
} as const;

for (const [why, [definition, place]] of Object.entries(mistakes)) {
  Deno.test(`a grid loads, but no box starts or writes a file: ${why}`, async () => {
    using folder = new Folder();
    const content = { agents: { it: { type: "it", ...place } } };
    const loaded = await loadGrid(`${folder.path}/g.json`, { definitions: [definition], content });
    await assertRejects(() => startBox(loaded, box), Error, why);
    assertEquals([...Deno.readDirSync(folder.path)], []);
  });
}

Deno.test("checkCode() judges the code of a reload like that of a start", async () => {
  const definitions = [agentOf({ day: z.date().optional() })];
  const content = { agents: { it: { type: "it", box } } };
  const { written: { file } } = await loadGrid("g.json", { definitions, content });
  const severitiesOf = async (each) => (await checkCode(each)).map(({ severity }) => severity);
  assertEquals(await severitiesOf(file), ["warning"]);
  for (const [definition] of Object.values(mistakes).slice(0, 2)) {
    assertEquals(await severitiesOf(file.withType("it", { definition })), ["error"]);
  }
});
