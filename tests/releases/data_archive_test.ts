import { assertEquals } from "@std/assert";
import { Workspace } from "../e2e/shared/support.ts";
import { readFiles, writeFiles } from "./data_archive.ts";

Deno.test("an archive keeps only the length of a reserve, and the content of other files", () => {
  using folder = new Workspace();
  const file = { text: "content", bytes: 100 };
  writeFiles(folder.path, { reserve: file, "journal-1": file });
  assertEquals(readFiles(folder.path), { reserve: { text: "", bytes: 100 }, "journal-1": file });
});
