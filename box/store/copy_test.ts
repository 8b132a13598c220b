import { assert, assertEquals, assertThrows } from "@std/assert";
import { rowsIn } from "../../core/store.ts";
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

Deno.test("a copy has the last change of each row, and no text of earlier ones", () => {
  using workspace = new Workspace();
  using copy = new StoreCopy(workspace.path, name);
  copy.write(`entity\ta\t${"secret".repeat(100_000)}\nentity\tb\tsecret\nentity\tc\t1\n`);
  copy.write("entity\ta\nentity\tb\t2\nentity\tc\nentity\tc\t3\nqueue\td\t\nqueue\td\n");
  copy.finish();
  assert(!Deno.readTextFileSync(copy.path).includes("secret"));
  using open = new DisposableStack();
  const view = open.adopt(new SqliteReader(copy.path, "view"), (reader) => reader.close());
  view.verify();
  assert(view.hasChecksumTables);
  assertEquals([...rowsIn(view)], [["entity", "b", "2"], ["entity", "c", "3"]]);
  assertEquals(view.unchecked("select * from pragma_auto_vacuum"), [[2]]);
});
