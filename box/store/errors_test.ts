import { assertEquals } from "@std/assert";
import { faultEventOf } from "../../core/store.ts";
import { readError, writeError } from "./errors.ts";

Deno.test("a lack of files or memory, or a lock, is no damage to a store", () => {
  const verdictsOf = (why: string) => {
    const error = readError("a", why);
    return [error.code, faultEventOf(error), writeError("a", why).code];
  };
  for (
    const why of [
      "unable to open database file: /constraints/a",
      "out of memory",
      "database is locked",
    ]
  ) {
    assertEquals(verdictsOf(why), ["store.unavailable", "store.unavailable", "store.refused"]);
  }
  assertEquals(verdictsOf("disk I/O error"), ["store.corrupt", "store.damaged", "store.refused"]);
  assertEquals(verdictsOf("malformed database schema (out of memory)"), [
    "store.corrupt",
    "store.damaged",
    "store.corrupt",
  ]);
});
