import { assertEquals, assertThrows } from "@std/assert";
import { SnapshotStatus } from "./snapshot_status.ts";

Deno.test("SnapshotStatus: a request during a snapshot needs the next one", () => {
  const status = new SnapshotStatus(true);
  status.request();
  status.begin();
  status.request();
  status.end(true);
  assertEquals(status.requested, "wanted");
  status.begin();
  status.end(false);
  assertEquals([status.requested, status.naming], ["failed", "done"]);
});

Deno.test("SnapshotStatus: naming is done only when a durable snapshot names the store", () => {
  const status = new SnapshotStatus(false);
  const namingAfter = (isDone: boolean): string => {
    status.begin();
    status.end(isDone);
    return status.naming;
  };
  assertEquals(namingAfter(true), "none");
  status.markNamed();
  assertEquals([namingAfter(false), namingAfter(true)], ["none", "done"]);
  assertThrows(() => status.requestNaming(), Error, "no snapshot is naming the store");
});
