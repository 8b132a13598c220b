// What `ovid check --data` and `ovid sim --from` say about the fields that a deploy changes.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const wallet = (field: string, more = ""): string => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "wallet",
  keyedBy: "key",
  ${more}
  protocol: { put: z.object({ key: z.string() }), done: z.object({}) },
  requests: { put: "done" },
  durable: z.object({ ${field}: z.int().default(0), owner: z.string().default("") }),
  on: {
    put(_state, _message, ctx) {
      ctx.update({ ${field}: 5, owner: "ann" });
      ctx.answer({ type: "done" });
    },
  },
});`;

const omitting = wallet("cents", "version: 2, upgrade: (old) => ({ cents: old.euros * 100 }),");
const forgetting = wallet("cents", "version: 2, upgrade: (old) => ({ ...old, cents: 0 }),");
const right = omitting.replace("({ cents: old", "({ owner: old.owner, cents: old");

Deno.test("ovid check --data counts each entity of replicated shards once, by field", async () => {
  using workspace = new Workspace();
  const cwd = workspace.path;
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const it = { type: "./wallet.ts", boxes, shard: { by: "key", into: 2 } };
  Deno.writeTextFileSync(workspace.file("g.json"), JSON.stringify({ it }));
  Deno.writeTextFileSync(workspace.file("wallet.ts"), wallet("euros"));
  {
    await using stack = new AsyncDisposableStack();
    const start = (box: string) =>
      new Running(["box", "g.json", box, "--new", "--supervised"], { cwd });
    await Promise.all(boxes.map((box) => stack.use(start(box)).up()));
    for (const key of "abcd") {
      const put = [JSON.stringify({ type: "put", key }), "--timeout", "60000"];
      assertEquals((await ovid(["send", "g.json", "it", ...put], { cwd })).code, 0);
    }
    assertEquals((await ovid(["backup", "g.json", "copy"], { cwd })).code, 0);
  }
  const check = async (expected: number, source: string, ...flags: string[]) => {
    Deno.writeTextFileSync(workspace.file("wallet.ts"), source);
    const { code, stdout, stderr } = await ovid(["check", "g.json", "--data", ...flags], { cwd });
    assertEquals(code, expected, stdout + stderr);
    return stdout + stderr;
  };
  const renamed = await check(3, wallet("cents"), ".ovid/g");
  assertStringIncludes(renamed, "it: 4 entities checked\n  cents: 4 entities gain the default (");
  assertStringIncludes(renamed, 'its schema lacks "euros", where entity');
  const { fields: [{ changes }] } = JSON.parse(await check(3, omitting, "copy", "--json"));
  assertEquals(changes.map(({ path, kind, count }) => [path, kind, count]), [
    ["euros", "dropped", 4],
    ["owner", "reset", 4],
  ]);
  assertStringIncludes(await check(3, forgetting, "copy"), "euros: 4 entities would fail");
  assertStringIncludes(await check(0, right, "copy"), "euros: 4 entities give up this field");
});

Deno.test("ovid sim --from refuses what a box would", async () => {
  using workspace = new Workspace();
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  for (
    const [name, source] of Object.entries({
      old: wallet("euros"),
      omitting,
      forgetting,
      right,
      renamed: wallet("cents"),
    })
  ) {
    const agents = { it: { type: `./${name}.ts`, boxes } };
    Deno.writeTextFileSync(workspace.file(`${name}.ts`), source);
    Deno.writeTextFileSync(workspace.file(`${name}.json`), JSON.stringify({ agents }));
  }
  const rehearse = async (expected: number, grid: string, ...flags: string[]) => {
    const args = ["sim", grid, "1", "--from", "old.json", "--runs", "2", ...flags];
    const { code, stdout, stderr } = await ovid(args, { cwd: workspace.path });
    assertEquals(code, expected, stdout + stderr);
    return stdout;
  };
  assertStringIncludes(await rehearse(10, "omitting.json", "--jobs", "1"), "would harm the data");
  assertStringIncludes(
    await rehearse(10, "forgetting.json", "--jobs", "2"),
    "which the schema lacks",
  );
  assertStringIncludes(await rehearse(10, "renamed.json", "--jobs", "1"), 'lacks "euros"');
  await rehearse(0, "right.json", "--jobs", "1");
});
