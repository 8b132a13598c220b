// Kills of Gobby's master under load, on real processes.

import { assert, assertEquals, assertThrows } from "@std/assert";
import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";
import { RefusedError } from "../../../client/gobby_error.ts";
import { OperationError } from "../../../core/messages/operation_error.ts";
import { assertInTime } from "../../rigs/real_time.ts";
import { eventually } from "../../eventually.ts";
import { GobbyBoxes, leaseMs, roundMs } from "../shared/gobby_support.ts";
import { longestGap, medianOf } from "./outages.ts";

/** For how many seconds masters are killed. The acceptance test takes 120. */
const seconds = Number(Deno.env.get("OVID_GOBBY_SECONDS") ?? "20");
const counterClients = 10;

/** The results of clients that increment a number under a lock. */
interface Tally {
  /** Increments that were answered, and those with an unknown outcome. */
  done: number;
  unknown: number;
  /** Refused because the lock was lost. */
  fenced: number;
  readonly doneAt: number[];
}

/** Increments a number that only the lock and its tokens protect. */
async function increase(boxes: GobbyBoxes, tally: Tally, goesOn: () => boolean): Promise<void> {
  await using gobby = boxes.client({ sessionTtlMs: 5000, deadlineMs: 30_000 });
  while (goesOn()) {
    try {
      await using lock = await gobby.lock("counter/lock", { waitMs: 30_000 });
      const before = Number((await gobby.get("counter"))?.value ?? "0");
      await gobby.put("counter", `${before + 1}`, { fence: lock });
      tally.done++;
      tally.doneAt.push(performance.now());
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      if (error instanceof RefusedError && error.refusal.why === "fenced") tally.fenced++;
      // The outcome of a put, or of another request, is unknown: the total may be larger by one.
      else if (!error.certain) tally.unknown++;
    }
  }
}

/** Watches all events until the key `end` is put. */
async function watchAll(boxes: GobbyBoxes): Promise<GobbyEvent[]> {
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  using watch = gobby.watch({ kind: "all" }, { from: 1 });
  const seen: GobbyEvent[] = [];
  for await (const event of watch) {
    seen.push(event);
    if (event.kind === "keyStored" && event.entry.key === "end") break;
  }
  return seen;
}

Deno.test(`kill -9 of the master for ${seconds} s: a number under a lock is exact, a watcher misses nothing`, async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  await gobby.put("counter", "0");
  const tally: Tally = { done: 0, unknown: 0, fenced: 0, doneAt: [] };
  const endAt = performance.now() + 1000 * seconds;
  const goesOn = () => performance.now() < endAt;
  const watching = watchAll(boxes);
  const working = Promise.all(
    Array.from({ length: counterClients }, () => increase(boxes, tally, goesOn)),
  );
  const outages: number[] = [];
  const gaps: number[] = [];
  while (goesOn()) {
    await moreDone(tally, 30, goesOn, "before a kill");
    const { master } = await gobby.status();
    // The clients stop soon, and could not show how long the outage is.
    if (!goesOn()) break;
    gaps.push(longestGap(tally.doneAt.slice(-30)));
    const killedAt = performance.now();
    await boxes.kill(master);
    await moreDone(tally, 5, () => true, "after a kill");
    const since = tally.doneAt.filter((at) => at >= killedAt).slice(0, 5);
    outages.push(longestGap([killedAt, ...since]));
    boxes.start(master);
    // It takes no part for a whole lease; besides, not every kill should hit a group of two.
    await eventually("it to be back", () => boxes.isUp(master), 30_000);
    await moreDone(tally, 30, goesOn, "after a start");
  }
  await working;
  const total = Number((await gobby.get("counter"))?.value);
  const end = await gobby.put("end", "of it");
  const seen = await watching;
  const most = Math.max(...outages);
  console.log(
    `${tally.done} increments, ${tally.unknown} unknown, ${tally.fenced} fenced, ${seen.length} events; without ` +
      `service after each of ${outages.length} kills: median ${
        medianOf(outages).toFixed(0)
      } ms, most ` +
      `${most.toFixed(0)} ms, lease and two rounds being ${
        leaseMs + 2 * roundMs
      } ms; between increments ` +
      `otherwise: median ${medianOf(gaps).toFixed(0)} ms`,
  );
  // However slow the machine is, at least this much was done before and after each kill.
  const least = 35 * outages.length;
  assert(least > 0 && tally.done >= least, "masters were killed, and work was done");
  assert(
    total >= tally.done && total <= tally.done + tally.unknown,
    `the number is ${total}, expected ${tally.done} or up to ${tally.unknown} more`,
  );
  checkEvents(seen, end.revision, total);
  assertInTime("The median outage", medianOf(outages), 2 * (leaseMs + 2 * roundMs));
});

/** Every revision must come once, in order and without a gap, and the number must grow by one each time. */
function checkEvents(seen: readonly GobbyEvent[], end: number, total: number): void {
  // The first revision of a store comes from the date.
  let revision = (seen[0]?.revision ?? 1) - 1;
  let value = 0;
  for (const event of seen) {
    assert(
      event.revision === revision || event.revision === revision + 1,
      `revision ${event.revision} comes after ${revision}`,
    );
    if (event.kind === "keyStored" && event.entry.key === "counter" && event.entry.version > 1) {
      assertEquals(Number(event.entry.value), ++value, "each increment adds one");
      assert(event.revision > revision, "no event comes twice");
    }
    revision = event.revision;
  }
  const texts = new Set(seen.map((event) => JSON.stringify(event)));
  assertEquals([revision, value, texts.size], [end, total, seen.length]);
}

Deno.test("checkEvents() notices an event that is missing, comes twice, or is of a lost increment", () => {
  const counted = (revision: number, value: number): GobbyEvent => ({
    kind: "keyStored",
    revision,
    entry: {
      ...{ key: "counter", value: `${value}`, createRevision: 1, modifyRevision: revision },
      ...{ version: value + 1, session: null, ttlMs: null },
    },
  });
  const [zero, one, two] = [counted(1, 0), counted(2, 1), counted(3, 2)] as const;
  checkEvents([zero, one, two], 3, 2);
  for (
    const wrong of [
      [zero, two],
      [zero, one, one, two],
      [zero, two, one],
      [zero, one, counted(3, 1)],
      [zero, one],
    ]
  ) assertThrows(() => checkEvents(wrong, 3, 2));
});

async function moreDone(
  tally: Tally,
  count: number,
  goesOn: () => boolean,
  when: string,
): Promise<void> {
  const before = tally.doneAt.length;
  await eventually(
    `increments ${when}`,
    () => tally.doneAt.length >= before + count || !goesOn(),
    30_000,
  );
}
