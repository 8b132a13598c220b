// The keys of recipes stay out of users' ranges and watches.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { Place } from "../tests/gobby/place.ts";
import { virtualTimeTest } from "../tests/rigs/clock.ts";

virtualTimeTest(
  "users' ranges and watches neither show nor delete a recipe's keys",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    const prefix = "exports/";
    const target = { kind: "prefix", prefix } as const;
    using watch = gobby.watch(target, { oneShot: true });
    const from = await watch.started();
    const permit = await gobby.semaphore("exports", 1);
    await gobby.barrier("exports", 1);
    const own = ["exports/1", "exports/@s", "exports/a"];
    for (const key of own) await gobby.put(key, "");
    const listed = await Array.fromAsync(gobby.prefix(prefix, { limit: 1 }));
    assertEquals(listed.map(({ key }) => key), own);
    assertEquals((await Array.fromAsync(watch)).map((event) => Object(event).entry.key), [
      "exports/1",
    ]);
    assertEquals((await gobby.events(target, from)).events.length, 3);
    assertEquals(await gobby.deleteRange({ prefix }), { count: 3, more: false });
    assertEquals(await gobby.deleteRange({ from: "", to: null }), { count: 0, more: false });
    assertEquals((await gobby.range({ from: "", to: null })).count, 2);
    await assertRejects(() => gobby.semaphore("exports", 1, { deadlineMs: 100 }), Error, "no free");
    assert(!permit.signal.aborted);
    for (const key of ["exports/@semaphore/mine", "exports/@barrier"]) {
      await assertRejects(() => gobby.put(key, ""), Error, "reserved");
      const then = [{ kind: "put", key, value: "" }] as const;
      await assertRejects(() => gobby.transaction({ then }), Error, "reserved");
    }
  },
);
