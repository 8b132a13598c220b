import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { fileNameOf } from "../../admin/folders.ts";
import { writeImages } from "../../admin/offline/write_images.ts";
import { FieldCheck } from "../../agents/field_check.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { Stepper } from "../../tests/rigs/stepper.ts";
import { checkData } from "./check_data.ts";

const text = z.string().default("");

const note = ({ prefix = "", fields = { text }, ...more } = {}) =>
  defineAgent({
    type: "note",
    keyedBy: "key",
    protocol: { put: z.object({ key: z.string() }), done: z.object({}) },
    requests: { put: "done" },
    durable: z.object(fields),
    index: (state) => ({ text: prefix + state.text }),
    on: {
      put(_state, { key }, ctx) {
        ctx.update({ text: key });
        ctx.answer({ type: "done" });
      },
    },
    ...more,
  });

Deno.test("checkData() makes all checks of stored and journaled entities in its one pass", async () => {
  using workspace = new Workspace();
  await using open = new AsyncDisposableStack();
  const { journal } = await openJournal(workspace.file("source"));
  open.defer(() => journal.close());
  const agent = new Stepper(note(), {}, { stores: journal.stores });
  for (let at = 1; at <= 40; at++) {
    agent.request("ann", at, { type: "put", key: `k${at}` });
    if (at === 30) agent.checkpoint();
  }
  const [id, box] = ["notes", "127.0.0.1:5000"];
  await writeImages(join(workspace.path, fileNameOf(box), "journal"), new Map([[id, agent.image]]));

  const entry = { id, box, type: "note", attrs: {}, routes: new Map() };
  const grid = { boxes: [box], agents: new Map([[id, entry]]) };
  async function check(code) {
    const definitions = new Map([["note", code]]);
    const fields = new FieldCheck(grid, definitions);
    const [verdict] = await checkData(workspace.path, { grid, definitions, fields });
    const [{ entities, changes }] = fields.reports();
    assertEquals(entities, 40);
    return { ...verdict, changes: changes.map(({ kind, path, count }) => [kind, path, count]) };
  }

  const same = await check(note());
  assertEquals([same.fault, same.warning, same.changes], [undefined, undefined, []]);
  assertMatch((await check(note({ prefix: "x" }))).warning, /other values for text/);
  assertEquals((await check(note({ fields: { text, tag: text } }))).changes, [[
    "default",
    "tag",
    40,
  ]]);
  assertEquals((await check(note({ fields: { title: text } }))).changes, [
    ["unused", "text", 40],
    ["default", "title", 40],
  ]);
  const upgrade = (old) => {
    if (old.text === "k2") throw new Error("too short");
    return old;
  };
  const upgraded = await check(note({ version: 2, upgrade }));
  assertMatch(upgraded.fault, /Cannot read 1 of 40 entities/);
  assertEquals(upgraded.changes, [["misfit", "(the whole state)", 1]]);
});
