// What `ovid/grid` refuses, and what it leaves behind. e2e/mod_test.ts runs whole grids.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { backupGrid, loadGrid, startBox } from "ovid/grid";
import members from "../examples/embedded/members.ts";
import { assertCode, onBoxes, temporary } from "../tests/rigs/embedded.ts";
import { slow } from "../tests/rigs/slow.ts";

Deno.test("startBox() leaves nothing open when it refuses, or when its box ends by itself", async () => {
  using folder = temporary();
  const loaded = await onBoxes(folder.file("grid.json"), 3);
  const [one, two] = loaded.grid.boxes;
  const options = { dataFolder: folder.file("volume"), claimData: true };
  await assertCode("option.invalid", () => startBox(loaded, "127.0.0.1:1"));
  await assertCode("option.invalid", () => startBox(loaded, one, { addresses: { [two]: "x" } }));
  await using first = await startBox(loaded, one, { ...options, isNew: true, join: false });
  first.box.command("crash");
  assertEquals(await first.ended, { why: "crash" });
  await assertCode("start.foreign_data", () => startBox(loaded, two, options));
  await using again = await startBox(loaded, one, options);
  await again.stop();
  assertEquals(await again.ended, { why: "closed" });
});

slow.test("backupGrid() leaves no folder when it is aborted", async () => {
  using folder = temporary();
  const loaded = await onBoxes(folder.file("grid.json"), 1);
  const port = Number(loaded.grid.boxes[0].split(":")[1]);
  using silent = Deno.listen({ hostname: "127.0.0.1", port });
  const stop = new AbortController();
  const { signal } = stop;
  const failing = assertRejects(() => backupGrid(loaded, folder.file("monday"), { signal }));
  using _dialled = await silent.accept();
  stop.abort();
  const error = await failing;
  assertEquals([error, folder.names()], [signal.reason, []]);
});

Deno.test("loadGrid() has a code for each mistake, and names options as a program writes them", async () => {
  using folder = temporary();
  const path = folder.file("grid.json");
  const load = (agent: Record<string, string | boolean>, definitions = [members]) => () =>
    loadGrid(path, {
      definitions,
      content: { agents: { a: { type: "members", box: "127.0.0.1:5000", ...agent } } },
    });
  await assertCode("grid.unreadable", () => loadGrid(path));
  assertStringIncludes(
    await assertCode("grid.invalid", load({ box: "10.0.0.1:5000" })),
    "or pass `insecure`",
  );
  assertStringIncludes(
    await assertCode("grid.invalid", load({ type: "../a.ts" })),
    "`pluginFolders: FOLDER`",
  );
  assertStringIncludes(await assertCode("grid.invalid", load({ sandbox: true })), "sandbox");
  await assertCode("option.invalid", load({}, [members, { ...members }]));
  await assertCode("option.invalid", load({}, [{ ...members, type: "dummy" }]));
});
