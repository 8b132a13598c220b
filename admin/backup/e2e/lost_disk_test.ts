// Backups and restores of a grid that lacks the data of a box.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { backupGrid, loadGrid, restoreGrid, startBox } from "ovid/grid";
import members from "../../../examples/embedded/members.ts";
import { ovid, projectPath } from "../../../tests/e2e/shared/support.ts";
import { eventually } from "../../../tests/eventually.ts";
import { freePorts } from "../../../tests/ports.ts";
import { assertCode, temporary } from "../../../tests/rigs/embedded.ts";
import { readGridRecord } from "../../../box/journal/grid_record.ts";
import { dataFolder, gridFolder } from "../../folders.ts";

Deno.test("a lost disk fails a backup, and a restore without its data needs fromSurvivor", async () => {
  using folder = temporary();
  const [a, b] = freePorts(2).map((port) => `127.0.0.1:${port}`);
  const agents = { club: { type: "members", box: a }, other: { type: "members", box: b } };
  const load = (name: string) =>
    loadGrid(folder.file(name), { definitions: [members], content: { agents } });
  const loaded = await load("grid.json");
  const recordOf = (box: string) => readGridRecord(`${dataFolder(loaded.path, box)}/journal`);
  const refusal = async (backup: string) => {
    const copy = await load("refused.json");
    return await assertCode("restore.incomplete", () => restoreGrid(copy, backup));
  };
  {
    const club = startBox(loaded, a, { isNew: true });
    await using _other = await startBox(loaded, b);
    {
      await using _club = await club;
      for (const [agent, box] of [["club", a], ["other", b]]) {
        await using client = new AgentClient({ agent, boxes: [box], deadlineMs: 30_000 });
        await client.ask({ type: "join", name: "ann" });
      }
      await eventually("b knows", () => recordOf(b)?.disks?.[a]?.agents.includes("club"));
    }
    Deno.removeSync(dataFolder(loaded.path, a), { recursive: true });
    assertStringIncludes(await refusal(gridFolder(loaded.path)), "club starts empty");
    await using _emptied = await startBox(loaded, a);
    await eventually("a knows", () => recordOf(a)?.disk?.loss !== undefined);
    assertStringIncludes(
      await assertCode("backup.incomplete", () => backupGrid(loaded, folder.file("backup"))),
      "club has lost its data",
    );
  }
  assertStringIncludes(await refusal(folder.file("backup")), "club were lost with a disk");
  const type = projectPath("examples/embedded/members.ts");
  const file = folder.file("dumped.json");
  Deno.writeTextFileSync(file, JSON.stringify({ club: { type, box: a }, other: { type, box: b } }));
  const dump = (agent: string) =>
    ovid([
      "dump",
      file,
      agent,
      "--data",
      folder.file("backup"),
      "--plugins",
      projectPath("examples"),
    ]);
  const [lost, whole] = [await dump("club"), await dump("other")];
  assertEquals([lost.code, whole.code], [1, 0], lost.stderr + whole.stderr);
  assertStringIncludes(lost.stderr, "club were lost with a disk");
  const copy = await load("copy.json");
  const { warnings } = await restoreGrid(copy, folder.file("backup"), { fromSurvivor: true });
  assertEquals(warnings, ["the data of club were lost with a disk"]);
});
