import { assertEquals, assertNotEquals } from "@std/assert";
import { ChangeLogs } from "./change_log.ts";

const textOf = (bytes?: Uint8Array) => bytes && new TextDecoder().decode(bytes);

/** A transaction of 10 bytes. */
const put = (key: string) => [["work", key, "ä"]] as const;

Deno.test("a change log has the transactions since its reader subscribed, in parts of any length", () => {
  const logs = new ChangeLogs();
  logs.add("s", put("a"));
  assertEquals(logs.endOf("s"), undefined);
  const from = logs.subscribe("s", "r");
  logs.add("s", put("b"));
  logs.add("s", [["entity", "c", null], ["queue", "d", ""]]);
  assertEquals(textOf(logs.read("s", "r", from, 100)), "work\tb\tä\nentity\tc\nqueue\td\t\n");
  assertEquals(textOf(logs.read("s", "r", { ...from, at: 5 }, 8)), "b\tä\nent");
});

Deno.test("a change log keeps what any reader has not saved, and ends with its last reader", () => {
  const logs = new ChangeLogs();
  const from = logs.subscribe("s", "slow");
  logs.subscribe("s", "quick");
  logs.add("s", put("a"));
  logs.acknowledge("quick", [logs.endOf("s")]);
  // A reader that was killed reads the same again.
  for (const _ of [1, 2]) assertEquals(logs.read("s", "slow", from, 100)?.length, 10);
  logs.acknowledge("slow", []);
  assertEquals(logs.read("s", "slow", from, 100), undefined);
  logs.acknowledge("quick", []);
  assertEquals(logs.endOf("s"), undefined);
  assertNotEquals(logs.subscribe("s", "slow").log, from.log);
  assertEquals(logs.read("s", "slow", from, 100), undefined);
});

Deno.test("at their limit, change logs drop a reader that has stopped, and not one that keeps reading", () => {
  const logs = new ChangeLogs(50);
  logs.subscribe("stopped", "r");
  let from = logs.subscribe("read", "r");
  for (const key of "abcdefghij") {
    for (const store of ["stopped", "read"]) logs.add(store, put(key));
    assertEquals(textOf(logs.read("read", "r", from, 100)), `work\t${key}\tä\n`);
    from = logs.endOf("read");
  }
  assertEquals(logs.endOf("stopped"), undefined);
  logs.add("read", [["work", "k", "x".repeat(92)]]);
  assertEquals(logs.read("read", "r", from, 1000)?.length, 100);
});

Deno.test("a change log encodes a transaction in parts, also for a reader that subscribes meanwhile", () => {
  const logs = new ChangeLogs();
  const changes = [..."abc"].flatMap(put);
  logs.prepare("s", changes, 1);
  const from = logs.subscribe("s", "r");
  logs.prepare("s", changes, 2);
  assertEquals(logs.endOf("s"), from);
  // The prepared changes are not read again.
  logs.add("s", changes.fill(put("z")[0]));
  assertEquals(textOf(logs.read("s", "r", from, 100)), "work\ta\tä\nwork\tb\tä\nwork\tz\tä\n");
});
