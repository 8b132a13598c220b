import { assertEquals } from "@std/assert";
import { namesIn } from "../../box/if_there.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { FolderTarget } from "./folder_target.ts";

Deno.test("FolderTarget keeps no bytes, files or boxes of an abandoned copy", async () => {
  using workspace = new Workspace();
  using target = new FolderTarget(workspace.path);
  const kept = { id: 4, box: "a:1", name: "journal-2" };
  const abandoned = [
    { ...kept, id: 1, name: "journal-1" },
    { ...kept, id: 2, box: "b:1" },
    { ...kept, id: 3 },
  ];
  for (const file of [...abandoned, kept, kept]) await target.append(file, Uint8Array.of(file.id));
  target.finish({ files: [kept], stores: [] });
  assertEquals(namesIn(workspace.path), ["a_1"]);
  assertEquals(namesIn(workspace.file("a_1/journal")), ["journal-2"]);
  assertEquals([...Deno.readFileSync(workspace.file("a_1/journal/journal-2"))], [4, 4]);
});
