import { assert, assertEquals, assertNotEquals } from "@std/assert";
import type { GobbyLock } from "../../../client/gobby_lock.ts";
import { Place } from "../../../tests/gobby/place.ts";
import { runUnder } from "../hold.ts";

const graceMs = 60_000;

/**
 * Runs a command under a lock, and returns its exit code. `suspend` suspends the machine for an
 * hour.
 */
async function run(
  command: readonly string[],
  change: (
    lock: GobbyLock,
    suspend: () => void,
    place: Place,
  ) => GobbyLock | Promise<GobbyLock> = (lock) => lock,
): Promise<number> {
  await using place = await new Place().start();
  await using gobby = place.client({ sessionTtlMs: 60_000 });
  const { now } = Date;
  // Only the wall clock shows that the machine was suspended.
  const suspend = () => Date.now = () => now() + 3_600_000;
  const acquire = async (key: string, options: { signal: AbortSignal }) =>
    change(await gobby.lock(key, options), suspend, place);
  const { signal } = new AbortController();
  try {
    const operands = ["l", ...command];
    return await runUnder({ gobby, operands, graceMs, signal }, acquire);
  } finally {
    Date.now = now;
  }
}

Deno.test("runUnder() fails if the machine was suspended just before the command ended", async () => {
  const code = await run(["true"], (lock, suspend) => {
    const release = () => (suspend(), lock.release());
    return { ...lock, release };
  });
  assertNotEquals(code, 0);
});

Deno.test("runUnder() gives a command no grace once another client may have the lock", async () => {
  const begunAt = performance.now();
  await run(["sh", "-c", 'trap "" TERM; while sleep 0.1; do :; done'], (lock, suspend) => {
    suspend();
    return lock;
  });
  assert(performance.now() - begunAt < graceMs, "it ran for all of its grace");
});

Deno.test("runUnder() does not wait for the release of its lock if it is told to stop in an outage", async () => {
  const code = await run(["true"], async (lock, _suspend, place) => {
    await place.stop();
    let released: Promise<void> | undefined;
    const release = () => {
      if (released === undefined) Deno.kill(Deno.pid, "SIGTERM");
      return released ??= lock.release();
    };
    return { ...lock, release };
  });
  assertEquals(code, 143);
});

Deno.test("runUnder() kills a command that does not end when it is told to stop a second time", async () => {
  const begunAt = performance.now();
  // The command sends both signals: the second one when it is told to end because of the first.
  const script = "trap 'kill -TERM $PPID' TERM; kill -TERM $PPID; while sleep 0.1; do :; done";
  assertEquals(await run(["sh", "-c", script]), 143);
  assert(performance.now() - begunAt < graceMs, "it ran for all of its grace");
});
