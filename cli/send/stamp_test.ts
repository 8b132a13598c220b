import { assertEquals } from "@std/assert";
import { withStamp } from "./stamp.ts";

Deno.test("withStamp() names the one status of a batch, and keeps the user's own stamp", () => {
  const stampOf = (message, ...where) => withStamp(message, where).stamp;
  const cancel = { type: "cancel" };
  assertEquals(stampOf(cancel), "");
  assertEquals(stampOf({ type: "workflow.delete" }, "status=failed", "startedAt>5"), "failed");
  assertEquals(stampOf(cancel, "status=stuck", "status=running"), "");
  assertEquals(stampOf(cancel, "status!=stuck"), "");
  assertEquals(stampOf({ ...cancel, stamp: "stuck-0-x" }, "status=stuck"), "stuck-0-x");
  assertEquals(stampOf({ type: "approve" }, "status=running"), undefined);
});
