// Errors are recognized between copies of the client, such as the bundles of Next.js.

import { assertEquals } from "@std/assert";
import * as operations from "../core/messages/operation_error.ts";
import * as gobby from "./gobby_error.ts";

const own = { ...operations, ...gobby };
const copy: typeof own = {
  ...await import("../core/messages/operation_error.ts?copy"),
  ...await import("./gobby_error.ts?copy"),
};

Deno.test("an error of another copy is an instance of its class and its base, and of no other", () => {
  class Subclass extends own.OperationError {}
  const { OperationError, RefusedError, SessionError, CompactedError } = own;
  const classesOf = (value: unknown) =>
    [OperationError, RefusedError, SessionError, CompactedError, Subclass]
      .filter((each) => value instanceof each);
  assertEquals(classesOf(new copy.OperationError(true, "no")), [OperationError]);
  assertEquals(classesOf(new copy.SessionError("lost", 1)), [SessionError]);
  assertEquals(classesOf(new copy.CompactedError(2, 1)), [CompactedError]);
  assertEquals(classesOf(new Subclass(true, "no")), [OperationError, Subclass]);
  const refused = new copy.RefusedError({ why: "unknownSession", session: 1 });
  assertEquals(classesOf(refused), [OperationError, RefusedError]);
  // Web Crypto throws errors with the same name.
  assertEquals([new DOMException("no", "OperationError"), null, "no"].flatMap(classesOf), []);
});

Deno.test("isTaken() knows the errors of another copy", () => {
  const errors = [new copy.NotFreeError("x", 5), new copy.OperationError(true, "no")];
  assertEquals(errors.map(own.isTaken), [true, false]);
});
