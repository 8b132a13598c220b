import { assertEquals, assertThrows } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { namesIn } from "../if_there.ts";
import { StoreCopy } from "./copy.ts";
import { SqliteReader } from "./sqlite.ts";

const name = "store-a-1.sqlite";

Deno.test("StoreCopy.finish() leaves one file, or throws", () => {
  using workspace = new Workspace();
  using copy = new StoreCopy(workspace.path, name);
  copy.finish();
  assertEquals(namesIn(workspace.path), [name]);

  // A reader keeps the log, as a failed checkpoint would.
  using open = new DisposableStack();
  open.adopt(new SqliteReader(workspace.file(name), "live"), (reader) => reader.close());
  assertThrows(() => copy.finish(), Error, "its write-ahead log is left over");
});
