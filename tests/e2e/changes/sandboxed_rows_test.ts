// The box of a sandboxed agent knows its collections only from the sandbox's description.

import { assertStringIncludes } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";

const notesOf = (version: number, collection: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "notes",
  version: ${version},
  keyedBy: "key",
  protocol: { add: z.looseObject({ key: z.string() }), has: z.object({ rows: z.array(z.any()) }) },
  requests: { add: "has" },
  durable: z.object({}),
  rows: { notes: { ${collection} } },
  on: { add: (_, __, { rows }) => (rows.notes.add({}), { rows: rows.notes.list() }) },
});`;

Deno.test("a sandboxed agent with rows has format 9, and a field of a row goes by a step that stays", async () => {
  await using grid = new RealBoxes({ boxes: 1 });
  const [box] = grid.addresses;
  grid.writeFile("grid.json", { agents: { notes: { type: "./notes.ts", box, sandbox: true } } });
  const addAndStop = async () => {
    grid.startBoxes();
    await grid.up();
    const answer = await grid.fine("send", "grid.json", "notes", '{"type":"add","key":"a"}');
    await grid.stopAll("SIGTERM");
    return answer;
  };
  grid.writeFile("notes.ts", notesOf(1, 'schema: z.object({ text: z.string().default("old") })'));
  await addAndStop();
  const manifest = Deno.readTextFileSync(`${grid.folderOf(box)}/journal/agents.json`);
  assertStringIncludes(manifest, "notes (needs an Ovid that reads format 9)");

  const renamed = 'schema: z.object({ body: z.string().default("new") })';
  grid.writeFile("notes.ts", notesOf(2, renamed));
  const refused = grid.run("box", "grid.json", box);
  await refused.end();
  assertStringIncludes(refused.stderr, 'its schema lacks "text"');

  const step = "upgrade: { 2: ({ text }) => ({ body: text }) }";
  grid.writeFile("notes.ts", notesOf(2, `${renamed}, ${step}`));
  assertStringIncludes(
    await addAndStop(),
    '[{"id":1,"row":{"body":"old"}},{"id":2,"row":{"body":"new"}}]',
  );

  grid.writeFile("notes.ts", notesOf(2, renamed));
  const early = grid.run("box", "grid.json", box);
  await early.end();
  assertStringIncludes(early.stderr, "still need the step to version 2");
});
