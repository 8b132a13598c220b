// How calls wait for a lock: in turn within one client, and for ever unless they have a limit.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { Place } from "../tests/gobby/place.ts";
import { TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { isTaken } from "./gobby_error.ts";

virtualTimeTest("GobbyClient.lock() serves concurrent calls in their order", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  let order = "";
  await Promise.all([..."abc"].map(async (name) => {
    for (let round = 0; round < 2; round++) {
      await using lock = await gobby.lock("l");
      order += name;
      await gobby.put("k", name, { fence: lock });
      order += name;
    }
  }));
  assertEquals(order, "aabbccaabbcc");
});

virtualTimeTest("GobbyClient.lock() obeys waitMs and signal before its turn", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const held = await gobby.lock("l");
  const [begunAt, stop] = [clock.now(), new AbortController()];
  const late = gobby.lock("l", { waitMs: 200 });
  const stopped = gobby.lock("l", { signal: stop.signal });
  const last = gobby.lock("l");
  assert(isTaken(await assertRejects(() => late)));
  assertEquals(clock.now() - begunAt, 200);
  stop.abort(new Error("enough"));
  await assertRejects(() => stopped, Error, "enough");
  await held.release();
  assert((await last).token > held.token);
});

for (const method of ["lock", "elect"] as const) {
  virtualTimeTest(`GobbyClient.${method}() waits through outages of any length`, async (clock) => {
    await using place = await new Place(clock).start();
    await using leader = place.client();
    for (let outageMs = 500; outageMs <= 4000; outageMs += 250) {
      const transport = place.link();
      await using standby = place.client({ transport, sessionTtlMs: 1500, deadlineMs: 300 });
      const held = await leader.lock("l");
      const waiting = standby[method]("l");
      await clock.eventually("it waits", async () => (await leader.status()).claims === 2);
      transport.cut();
      await held.release();
      await clock.sleep(outageMs);
      transport.mend();
      await using lock = await waiting;
      assert(!lock.signal.aborted, `the lock is safe after ${outageMs} ms`);
      await standby.put("k", "1", { fence: lock });
    }
  });
}

virtualTimeTest("GobbyClient.elect() starts over after an outage at its grant", async (clock) => {
  await using place = await new Place(clock).start();
  const transport = place.link();
  await using gobby = place.client({ transport, sessionTtlMs: 1500, deadlineMs: 300 });
  const lock = gobby.lock.bind(gobby);
  gobby.lock = async (...wanted) => {
    gobby.lock = lock;
    const granted = await lock(...wanted);
    transport.cut();
    clock.startTimer(3000, () => transport.mend());
    return granted;
  };
  await using _leader = await gobby.elect("e", { value: "me" });
  assertEquals((await gobby.get("e"))?.value, "me");
});

Deno.test("GobbyClient.exclusive() still waits after a day", async () => {
  const clock = new TestClock();
  const wait = async () => {
    await using place = await new Place(clock).start();
    await using leader = place.client({ sessionTtlMs: 3_600_000 });
    await using standby = place.client({ sessionTtlMs: 3_600_000 });
    const held = await leader.lock("l");
    const run = standby.exclusive("l", () => "done");
    while (clock.now() < 25 * 3_600_000) {
      await clock.sleep(200);
      clock.stall(1_250_000);
    }
    assert(!held.session.over);
    await held.release();
    assertEquals(await run, { ran: true, result: "done" });
  };
  await clock.run(wait(), Infinity);
});

virtualTimeTest("GobbyClient aborts the signal of a lock or permit once", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const told: string[] = [];
  for (const state of ["released", "held"]) {
    for (const held of [await gobby.lock("l"), await gobby.semaphore("s", 1)]) {
      held.signal.addEventListener("abort", () => told.push(state));
      if (state === "released") await held.release();
    }
  }
  await gobby.close();
  assertEquals(told, ["released", "released", "held", "held"]);
});

virtualTimeTest("GobbyClient.close() aborts all signals before it asks a server", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const all = [await gobby.lock("l"), await gobby.elect("e"), await gobby.semaphore("s", 1)];
  all[0].signal.addEventListener("abort", () => void gobby.close());
  void gobby.close();
  assertEquals(all.map(({ signal }) => signal.reason?.state), ["closed", "closed", "closed"]);
});

virtualTimeTest("close() is not the reason of a lock that is being released", async (clock) => {
  await using place = await new Place(clock).start();
  const gobby = place.client();
  const [held, given] = [await gobby.lock("a"), await gobby.lock("b")];
  await Promise.all([given.release(), gobby.close()]);
  assertEquals([held.signal.reason.name, given.signal.reason.name], ["SessionError", "AbortError"]);
});

virtualTimeTest("a release first aborts its own signal", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  for (
    const held of [await gobby.lock("l"), await gobby.elect("e"), await gobby.semaphore("s", 1)]
  ) {
    assert(!held.signal.aborted);
    const released = held.release();
    assertEquals(held.signal.reason?.name, "AbortError");
    await released;
  }
  assert((await gobby.exclusive("j", ({ signal }) => signal)).result?.aborted);
  assert((await gobby.exclusive("j", (lock) => lock.release())).ran);
});
