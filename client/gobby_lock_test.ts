// Locks, permits and places in a queue end with their call or program, even if the network fails.

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { GobbyClient } from "./gobby.ts";
import { isTaken, RefusedError, SessionError } from "./gobby_error.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { barrier, type GobbyPermit } from "./gobby_recipes.ts";
import { Place } from "../tests/gobby/place.ts";
import type { Connection, Listener, Transport } from "../transport/transport.ts";
import { virtualTimeTest } from "../tests/rigs/clock.ts";

virtualTimeTest(
  "GobbyLock.release() is carried out after an outage that the session survives",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const transport = place.link();
    await using one = place.client({ transport, deadlineMs: 100, sessionTtlMs: 60_000 });
    const lock = await one.lock("l");
    const permit = await one.semaphore("s", 1);
    transport.cut();
    const releasing = [lock.release(), permit.release()];
    await clock.sleep(300);
    await assertRejects(() => two.lock("l", { waitMs: 0 }), RefusedError);
    transport.mend();
    await Promise.all(releasing);
    await using _lock = await two.lock("l", { waitMs: 0 });
    await using _permit = await two.semaphore("s", 1, { deadlineMs: 5000 });
    assertEquals((await one.session()).number, lock.session.number);
  },
);

virtualTimeTest(
  "GobbyClient.lock() and semaphore() that give up in an outage hold nothing after it",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const transport = place.link();
    await using one = place.client({ transport, deadlineMs: 5000, sessionTtlMs: 60_000 });
    const [lock, permit] = [await two.lock("l"), await two.semaphore("s", 1)];
    const { number } = await one.session();
    const abort = new AbortController();
    const { signal } = abort;
    const waiting = [one.lock("l", { signal }), one.semaphore("s", 1, { signal })]
      .map((each) => assertRejects(() => each, Error, "enough"));
    await clock.eventually("both wait", async () => {
      const { count } = await two.range({ prefix: "s/@semaphore/" });
      // The lock, a wait for it, and the turn of the first that waits for a permit.
      return count === 2 && (await two.status()).claims === 3;
    });
    transport.cut();
    abort.abort(new Error("enough"));
    await Promise.all(waiting);
    await lock.release();
    // The cut client has got a lock that it no longer wants.
    await assertRejects(() => two.lock("l", { waitMs: 0 }), RefusedError);
    transport.mend();
    await using _lock = await two.lock("l", { waitMs: 5000 });
    await permit.release();
    await using _permit = await two.semaphore("s", 1, { deadlineMs: 5000 });
    assertEquals((await one.session()).number, number);
  },
);

virtualTimeTest(
  "GobbyClient.lock() works again after a lost session, and the old lock leaves the new one alone",
  async (clock) => {
    await using place = await new Place(clock).start();
    const transport = place.link();
    await using one = place.client({ transport, sessionTtlMs: 2000 });
    const first = await one.lock("l");
    transport.cut();
    await clock.eventually("the end of the session", () => first.session.over);
    transport.mend();
    const second = await one.lock("l");
    await first.release();
    await one.put("k", "1", { fence: second });
    assert(isTaken(await assertRejects(() => one.lock("l", { waitMs: 50 }))));
    // One that is being released is waited for.
    void second.release();
    await using third = await one.lock("l", { waitMs: 0 });
    assert(third.token > second.token);
  },
);

virtualTimeTest(
  "isTaken() is true for a lock that another client has, whether it was waited for or not",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client();
    await using two = place.client();
    await using _held = await one.lock("l");
    for (const waitMs of [0, 10]) {
      assert(isTaken(await assertRejects(() => two.lock("l", { waitMs }))));
    }
    assert(!isTaken(await assertRejects(() => one.lock("l".repeat(2000)))));
  },
);

virtualTimeTest(
  "GobbyClient.close() frees at once what is held, awaited or being asked for",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const held = await two.lock("l");
    for (const prepare of ["nothing", "session"]) {
      const one = place.client({ sessionTtlMs: 60_000 });
      if (prepare === "session") await one.session();
      const asked = ["l", "m", "n"].map((key) =>
        assertRejects(() => one.lock(key), Error, "closed")
      );
      await one.close();
      await Promise.all(asked);
      const { sessions, claims } = await two.status();
      assertEquals([sessions, claims], [1, 1], `after ${prepare}`);
    }
    await held.release();
  },
);

virtualTimeTest(
  "GobbyClient.exclusive() runs one job at a time, and says when another may have begun",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const transport = place.link();
    await using one = place.client({ transport, sessionTtlMs: 2000 });
    let running = 0;
    const job = async () => {
      assertEquals(++running, 1);
      await clock.sleep(20);
      return running--;
    };
    const done = { ran: true, result: 1 } as const;
    const all = [one, two, one].map((client) => client.exclusive("j", job));
    assertEquals(await Promise.all(all), [done, done, done]);
    await one.exclusive("j", async () => {
      for (const client of [one, two]) {
        for (const waitMs of [0, 50]) {
          assertEquals(await client.exclusive("j", job, { waitMs }), { ran: false });
        }
      }
    });
    const failing = one.exclusive("j", () => Promise.reject(new Error("of the job")));
    await assertRejects(() => failing, Error, "of the job");
    const lost = one.exclusive("j", async ({ signal }) => {
      transport.cut();
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    });
    await assertRejects(() => lost, SessionError);
    assertEquals(await two.exclusive("j", () => "next"), { ran: true, result: "next" });
  },
);

virtualTimeTest(
  "GobbyClient.exclusive() fails if the machine was suspended for longer than the session",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    // Only the wall clock shows that the machine was suspended.
    const suspended = gobby.exclusive("j", () => clock.jumpWall(60_000));
    await assertRejects(() => suspended, SessionError);
  },
);

virtualTimeTest(
  "GobbyClient.runCoordinator() lets one program run a job at each time",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const transport = place.link();
    await using one = place.client({ transport, deadlineMs: 300 });
    await one.status({ deadlineMs: 5000 });
    const [first, second] = [one.runCoordinator(), two.runCoordinator()];
    for (const key of ["job:3:00", "job:4:00"]) {
      const asked = [first, second].map((each) => each.shouldRun(key, 60_000));
      assertEquals((await Promise.all(asked)).sort(), [false, true]);
      assertEquals(await second.shouldRun(key, 60_000), false);
      // Another program may ask late, after an outage.
      assertEquals((await two.get(`cron/${key}`))?.ttlMs, 3_600_000);
    }
    // Its first answer is lost, and only the second attempt tells that it was elected.
    transport.faults = { blackHole: 1 };
    const elected = first.shouldRun("job:5:00", 60_000);
    await clock.eventually("its key", async () => await two.get("cron/job:5:00") !== undefined);
    await clock.sleep(300);
    transport.faults = {};
    transport.cutAll();
    assertEquals([await elected, await second.shouldRun("job:5:00", 60_000)], [true, false]);
  },
);

virtualTimeTest(
  "GobbyClient.exclusive() and barrier() do not wait for a server when they are done in an outage",
  async (clock) => {
    await using place = await new Place(clock).start();
    const transport = place.link();
    await using gobby = place.client({ transport, sessionTtlMs: 3_600_000 });
    const [done, stop] = [new Set<string>(), new AbortController()];
    const noAnswer = () => new Promise<void>(() => {});
    const kit = { client: gobby, channel: { giveBack: noAnswer } };
    barrier(kit, "b", 1, {}).then(() => done.add("barrier"));
    await clock.eventually("that the barrier opens", () => done.has("barrier"));
    const job = () => {
      transport.cut();
      stop.abort();
    };
    gobby.exclusive("j", job, { signal: stop.signal }).then(() => done.add("exclusive"));
    await clock.eventually("the end of the job", () => done.has("exclusive"));
  },
);

virtualTimeTest(
  "GobbyClient: a call that is given up at any moment, or whose client is closed, leaves nothing",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using watcher = place.client();
    const calls: ((client: GobbyClient, signal: AbortSignal) => Promise<AsyncDisposable | void>)[] =
      [
        (client, signal) => client.lock("l", { signal }),
        (client, signal) => client.elect("e", { signal }),
        (client, signal) => client.semaphore("s", 1, { signal }),
        (client, signal) => client.barrier("b", 2, { signal }),
        async (client, signal) => void await client.exclusive("x", () => {}, { signal }),
      ];
    // Time stands still below, so the server must be the master already.
    await watcher.status();
    for (const isClosed of [false, true]) {
      let one = place.client({ sessionTtlMs: 60_000 });
      // Calls take no time on this clock, so a moment is a turn of the event loop.
      for (let turns = 0; turns < 32; turns++) {
        for (const call of calls) {
          const abort = new AbortController();
          const called = call(one, abort.signal).then(
            (held) => held?.[Symbol.asyncDispose](),
            () => {},
          );
          for (let turn = 0; turn < turns; turn++) {
            await new Promise((resolve) => setImmediate(resolve));
          }
          if (isClosed) {
            await one.close();
            one = place.client({ sessionTtlMs: 60_000 });
          } else abort.abort();
          await called;
        }
      }
      await clock.eventually("that nothing is left", async () => {
        const { claims, keys, sessions } = await watcher.status();
        return claims === 0 && keys === 0 && sessions <= (isClosed ? 1 : 2);
      });
      await one.close();
    }
  },
);

virtualTimeTest("GobbyClient.elect() that cannot say who leads does not lead", async (clock) => {
  await using place = await new Place(clock).start();
  await using one = place.client();
  await using two = place.client();
  await assertRejects(() => one.elect("e", { value: "x".repeat(100_000) }), OperationError);
  await using leader = await two.elect("e", { value: "two", waitMs: 5000 });
  assertEquals((await one.get("e"))?.value, "two");
  assertEquals(leader.key, "e");
});

virtualTimeTest(
  "GobbyClient.elect() leaves no leader behind if its session is lost while it says who leads",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client({ sessionTtlMs: 2000 });
    await using two = place.client();
    const lock = one.lock.bind(one);
    const suspended = async (...wanted: Parameters<GobbyClient["lock"]>) => {
      const taken = await lock(...wanted);
      // The client gives up its session. The server has a new term, in which the session gets its full time again.
      clock.jumpWall(60_000);
      return taken;
    };
    const elected = Object.assign(one, { lock: suspended }).elect("e", { waitMs: 60_000 });
    await elected.then((leader) => leader.release(), () => {});
    // The next one gets the lock when the old session has expired.
    await using _lock = await two.lock("e");
    assertEquals(await two.get("e"), undefined);
  },
);

virtualTimeTest(
  "GobbyClient.semaphore() keeps its place over an outage, a doubt and a compaction",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using two = place.client();
    const transport = place.link();
    await using one = place.client({ transport, deadlineMs: 500, sessionTtlMs: 3000 });
    const permit = await two.semaphore("s", 1);
    const session = await one.session({ deadlineMs: 5000 });
    const waiting = one.semaphore("s", 1);
    await clock.eventually(
      "it waits",
      async () => (await two.range({ prefix: "s/@semaphore/" })).count === 2,
    );
    transport.cut();
    await clock.eventually("the doubt", () => session.signal.aborted);
    await permit.release();
    await two.compact((await two.put("k", "1")).revision);
    transport.mend();
    const next = await waiting;
    assertEquals([next.signal.aborted, session.over], [false, false]);
  },
);

/** Counts the requests that clients send. */
class CountingTransport implements Transport {
  requests = 0;
  constructor(readonly inner: Transport) {}

  listen(address: string): Promise<Listener> {
    return this.inner.listen(address);
  }

  async dial(address: string, signal: AbortSignal): Promise<Connection> {
    const connection = await this.inner.dial(address, signal);
    const decoder = new TextDecoder();
    return {
      remote: connection.remote,
      read: () => connection.read(),
      write: (bytes) => {
        this.requests += decoder.decode(bytes).split('"type":"request"').length - 1;
        return connection.write(bytes);
      },
      close: () => connection.close(),
    };
  }
}

virtualTimeTest(
  "GobbyClient.semaphore() and barrier() wake only those whose turn it is",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client({ sessionTtlMs: 60_000 });
    const transport = new CountingTransport(place.network);
    const others = Array.from(
      { length: 20 },
      () => place.client({ transport, sessionTtlMs: 60_000 }),
    );
    await Promise.all(others.map((each) => each.session()));
    const requestsOf = async (act: () => Promise<unknown>) => {
      const before = transport.requests;
      await act();
      await clock.sleep(200);
      return transport.requests - before;
    };
    const quiet = () =>
      clock.eventually("no requests", async () => await requestsOf(() => Promise.resolve()) === 0);

    let held = await one.semaphore("s", 1);
    const entered: GobbyPermit[] = [];
    for (const each of others) {
      each.semaphore("s", 1).then((permit) => entered.push(permit)).catch(() => {});
    }
    await clock.eventually("all wait", async () => {
      const { claims, keys } = await one.status();
      return claims + keys > others.length;
    });
    const grants = await requestsOf(async () => {
      for (let count = 1; count <= 5; count++) {
        await held.release();
        await clock.eventually("the next permit", () => entered.length === count);
        held = entered[count - 1] ?? held;
      }
    });
    assert(grants < 5 * 10, `${grants} requests for 5 permits, with 20 who wait`);

    const pass = (client: GobbyClient) => {
      const passed = client.barrier("b", 21);
      // A test that fails before it waits for them says why it failed.
      passed.catch(() => {});
      return passed;
    };
    const passing = others.slice(1).map(pass);
    await clock.eventually(
      "all but two wait",
      async () => (await one.range({ prefix: "b/@barrier/" })).count === 19,
    );
    await quiet();
    const arrival = await requestsOf(async () => {
      passing.push(pass(one));
      await clock.eventually(
        "another one",
        async () => (await one.range({ prefix: "b/@barrier/" })).count === 20,
      );
    });
    assertEquals(arrival, 0, "an arrival that does not open the barrier wakes no client");
    await Promise.all([...passing, ...others.slice(0, 1).map(pass)]);
    for (const each of others) {
      await each.close();
    }
  },
);

virtualTimeTest(
  "GobbyClient.semaphore() gives one client several permits, in turn",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client();
    const permits = await Promise.all([one.semaphore("s", 2), one.semaphore("s", 2)]);
    const third = one.semaphore("s", 2);
    const late = assertRejects(() => one.semaphore("s", 2, { deadlineMs: 100 }), OperationError);
    await late;
    await permits[0]?.release();
    const { key } = await third;
    assertEquals(
      (await one.range({ prefix: "s/@semaphore/" })).entries.map((entry) => entry.key).sort(),
      [
        ...[permits[1]?.key, key],
      ].sort(),
    );
  },
);

virtualTimeTest(
  "GobbyClient.exclusive() does not wait for a job that goes on without its lock",
  async (clock) => {
    await using place = await new Place(clock).start();
    const gobby = place.client();
    const [begun, end] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const job = () => (begun.resolve(), end.promise);
    const first = assertRejects(() => gobby.exclusive("j", job), SessionError);
    await begun.promise;
    const next = assertRejects(() => gobby.exclusive("j", job), OperationError, "closed");
    await gobby.close();
    await next;
    end.resolve();
    await first;
  },
);
