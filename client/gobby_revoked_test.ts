// A holder learns that its lock, permit or leadership is gone, also if another client took it away.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { pick, seededRandom } from "../core/random.ts";
import { Place } from "../tests/gobby/place.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import type { GobbyClient } from "./gobby.ts";
import { GobbyChannel } from "./gobby_channel.ts";
import { SessionError } from "./gobby_error.ts";
import type { GobbyLock } from "./gobby_lock.ts";
import type { GobbyPermit } from "./gobby_recipes.ts";

/** Sends raw operations, as an operator does over HTTP. */
function operatorOf(place: Place, clock: TestClock) {
  const channel = new GobbyChannel({
    name: "operator",
    servers: { s1: "box-s1" },
    sessionTtlMs: 10_000,
    deadlineMs: 10_000,
    transport: place.network,
    clock,
    warn: () => {},
    revoked: () => {},
  });
  return {
    release: ({ key, token }: GobbyLock) => channel.giveBack({ kind: "release", key, token }),
    close: ({ session }: GobbyLock) =>
      channel.giveBack({ kind: "closeSession", session: session.number }),
    [Symbol.asyncDispose]: () => channel.close(),
  };
}

const permits = { lock: 1, elect: 1, semaphore: 2 } as const;

type Recipe = keyof typeof permits;

/** The model: a grant is held until a step of the test ends it. */
interface Grant {
  readonly recipe: Recipe;
  readonly client: GobbyClient;
  readonly held: GobbyLock | GobbyPermit;
  /** The signal that the holder follows. */
  readonly signal: AbortSignal;
  isHeld: boolean;
}

/** Lets random clients acquire, release, take away and crash, and compares their signals with the model. */
async function contend(
  clock: TestClock,
  seed: bigint,
  signalOf: (held: Grant["held"]) => AbortSignal,
): Promise<number> {
  const random = seededRandom(seed);
  await using place = await new Place(clock).start();
  await using operator = operatorOf(place, clock);
  await using other = place.client();
  await using stack = new AsyncDisposableStack();
  const join = () => {
    const link = place.link();
    return { link, client: stack.use(place.client({ transport: link, sessionTtlMs: 3000 })) };
  };
  const members = [join(), join(), join()];
  const grants: Grant[] = [];
  const endAll = (client: GobbyClient) => {
    for (const grant of grants) if (grant.client === client) grant.isHeld = false;
  };
  const acquire = (client: GobbyClient, recipe: Recipe) => {
    const asked = recipe === "semaphore"
      ? client.semaphore(recipe, permits[recipe])
      : client[recipe](recipe);
    const add = (held: Grant["held"]) =>
      grants.push({ recipe, client, held, signal: signalOf(held), isHeld: true });
    // A wait ends with its session.
    asked.then(add, () => {});
  };
  const waysToEnd = ({ recipe, held, client }: Grant): (() => Promise<unknown>)[] => {
    const { key } = held;
    const byKey = [
      () => other.delete(key),
      () => other.deleteRange({ prefix: key }),
      () => other.transaction({ then: [{ kind: "delete", key }] }),
      () => other.put(key, "replaced", { ephemeral: true }),
    ];
    const byLock = !("token" in held) ? [] : [
      () => operator.release(held),
      () => (endAll(client), operator.close(held)),
    ];
    return [() => held.release(), ...byLock, ...recipe === "lock" ? [] : byKey];
  };
  await other.status();
  for (let step = 0; step < 40; step++) {
    const [member, grant] = [
      pick(random, members),
      pick(random, grants.filter(({ isHeld }) => isHeld)),
    ];
    assert(member !== undefined);
    const choice = random();
    if (choice < 0.5 || grant === undefined) {
      acquire(
        member.client,
        pick(random, ["lock", "elect", "semaphore", "semaphore"] as const) ?? "lock",
      );
    } else if (choice < 0.95) {
      grant.isHeld = false;
      await pick(random, waysToEnd(grant))?.();
    } else {
      member.link.cut();
      endAll(member.client);
      members[members.indexOf(member)] = join();
      await clock.sleep(3500);
    }
    await clock.sleep(50);
    for (const { recipe, signal, isHeld } of grants) {
      assertEquals(
        signal.aborted,
        !isHeld,
        `seed ${seed}, step ${step}: the signal of a ${recipe}`,
      );
      const holders = grants.filter((each) => each.recipe === recipe && !each.signal.aborted);
      assert(
        holders.length <= permits[recipe],
        `seed ${seed}, step ${step}: too many hold a ${recipe}`,
      );
    }
  }
  return grants.filter(({ signal }) => signal.reason?.state === "revoked").length;
}

virtualTimeTest(
  "the signals of random holders abort exactly when their holds end",
  async (clock) => {
    let revoked = 0;
    for (let seed = 1n; seed <= 6n; seed++) {
      revoked += await contend(clock, seed, ({ signal }) => signal);
    }
    assert(revoked > 20, `only ${revoked} holds were revoked`);
  },
);

virtualTimeTest(
  "canary: the model catches a holder that follows only its session",
  async (clock) => {
    const signalOf = (held: Grant["held"]) => "session" in held ? held.session.signal : held.signal;
    await assertRejects(() => contend(clock, 1n, signalOf), Error, "the signal of a");
  },
);

for (const trouble of ["a compaction", "a new master"]) {
  virtualTimeTest(`a holder learns of a loss that it missed before ${trouble}`, async (clock) => {
    await using place = await new Place(clock).start();
    await using operator = operatorOf(place, clock);
    await using other = place.client();
    const transport = place.link();
    await using gobby = place.client({ transport, sessionTtlMs: 60_000 });
    const take = async (name: string) =>
      [
        await gobby.lock(`l${name}`),
        await gobby.elect(`e${name}`),
        await gobby.semaphore(name, 1),
      ] as const;
    const takeAway = async ([lock, leader, permit]: Awaited<ReturnType<typeof take>>) => {
      await operator.release(lock);
      for (const { key } of [leader, permit]) await other.delete(key);
    };
    const [first, second] = [await take("1"), await take("2")];
    await clock.sleep(100);
    transport.cut();
    await takeAway(first);
    if (trouble === "a compaction") {
      await other.raise((await other.status()).revision + 10);
    } else {
      await place.stop();
      await place.start();
    }
    transport.mend();
    await clock.eventually("the losses", () => first.every(({ signal }) => signal.aborted));
    await clock.sleep(2000);
    assert(second.every(({ signal }) => !signal.aborted));
    await takeAway(second);
    await clock.sleep(50);
    for (const { signal } of [...first, ...second]) assertEquals(signal.reason?.state, "revoked");
  });
}

virtualTimeTest(
  "GobbyClient.exclusive() fails if its lock was released just before the end",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using operator = operatorOf(place, clock);
    await using gobby = place.client();
    await assertRejects(
      () => gobby.exclusive("j", operator.release),
      SessionError,
      'no longer holds "j"',
    );
    assert((await gobby.exclusive("j", () => {}, { waitMs: 0 })).ran);
  },
);

virtualTimeTest("GobbyClient.elect() never replaces or deletes a program's key", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const leader = await gobby.elect("e");
  await gobby.put("e", "data");
  await clock.eventually("the loss", () => leader.signal.aborted);
  await leader.release();
  await assertRejects(() => gobby.elect("e", { value: "data" }), Error, "another name");
  assertEquals([(await gobby.get("e"))?.value, await gobby.holders("e")], ["data", []]);
});

virtualTimeTest("GobbyClient.semaphore() fails a waiter whose key was deleted", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const keys = { prefix: "s/@semaphore/" };
  const permit = await gobby.semaphore("s", 1);
  const waiting = assertRejects(() => gobby.semaphore("s", 1), SessionError);
  await clock.eventually("it waits", async () => (await gobby.range(keys)).count === 2);
  for (const { key } of (await gobby.range(keys)).entries) {
    if (key !== permit.key) await gobby.delete(key);
  }
  await waiting;
  assert(!permit.signal.aborted);
});
