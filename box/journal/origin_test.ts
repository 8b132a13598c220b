import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { makeVrReplica } from "../../agents/built_in_replicas.ts";
import { TestClock } from "../../tests/rigs/clock.ts";
import { Grounds } from "../../tests/rigs/boxes.ts";
import { temporary } from "../../tests/rigs/embedded.ts";
import { boxA, boxB } from "../../tests/rigs/hosts.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { memoryJournal, MemoryStore } from "./memory.ts";
import { drawRestoreName, markRestored, RestoreOrigin } from "./origin.ts";

Deno.test("Box ignores replicas whose data are from before a restore, but not those without data", async () => {
  const attrs = { replicas: ["r1", "r2"], machine: "kv", bootstrap: true };
  const type = "vr_replica";
  const lines = { r1: { type, box: boxA, attrs }, r2: { type, box: boxB, attrs } };
  const clock = new TestClock();
  const grounds = new Grounds(lines, [makeVrReplica()], new MemoryNetwork(), clock);
  const [restored, fresh] = [await Deno.makeTempDir(), await Deno.makeTempDir()];
  {
    await using a = await grounds.start(boxA);
    await using b = await grounds.start(boxB);
    await clock.advanceUntil(
      "they talk",
      () => [a, b].every(({ box }) => box.status().awaits.length === 0),
    );
  }
  markRestored(restored, "monday");
  const store = grounds.stores.get(boxA);
  grounds.stores.delete(boxA);
  await using a = await grounds.start(boxA, {
    journal: { ...memoryJournal(store), folder: restored },
  });
  {
    await using b = await grounds.start(boxB);
    const say = [a, b].map(({ logged }) => () =>
      logged().some((line) => line.startsWith("ignores"))
    );
    await clock.advanceUntil("both say so", () => say.every((says) => says()));
    for (const { box } of [a, b]) await box.settle();
    assertEquals([a, b].map(({ box }) => box.status().objections?.length), [1, 1]);
  }
  await using b = await grounds.start(boxB, {
    journal: { ...memoryJournal(new MemoryStore()), folder: fresh },
  });
  await clock.advanceUntil("they talk again", () => a.box.status().awaits.length === 0);
  assertEquals(await Deno.readTextFile(join(fresh, "restored")), "monday");
  await b.box.close();
  for (const folder of [restored, fresh]) await Deno.remove(folder, { recursive: true });
});

Deno.test("RestoreOrigin learns of a release that it has missed, only from a peer of its restore", () => {
  using folder = temporary();
  const [name, other] = [drawRestoreName(["bills"]), drawRestoreName(["bills"])];
  const released = new RestoreOrigin(undefined, false);
  released.meet({ restored: name });
  released.markReleased();
  const origin = new RestoreOrigin(folder.file(), false);
  const met = (hello) => [origin.meet(hello), new RestoreOrigin(folder.file(), false).isReleased];
  assertEquals(met({ restored: name }), [true, false]);
  assertEquals(met({ restored: other, released: true }), [false, false]);
  assertEquals(met(released.hello), [true, true]);
});
