import { assertEquals } from "@std/assert";
import { DiskCondition } from "./disk_condition.ts";
import { DiskWatch } from "./disk_watch.ts";

/** An idle box. Its syncs take `machine.syncMs`, and its thread is free once in `machine.turnMs`. */
function idleBox() {
  const machine = { syncMs: 1, turnMs: 10 };
  const condition = new DiskCondition();
  const events: string[] = [];
  const waiting = new Map<() => boolean, () => void>();
  let now = 0;
  const wait = (ms: () => number, act: () => void, since = now) =>
    void waiting.set(() => now >= since + ms(), act);
  const watch = new DiskWatch({
    condition,
    after: (ms, act) => wait(() => ms, act),
    probe: (done) => wait(() => machine.syncMs, done),
    note: ({ event }) => events.push(event),
  });
  watch.startProbes();
  function troubleAfter(ms: number): string | undefined {
    for (const end = now + ms; now < end; now += machine.turnMs) {
      for (const [isDue, act] of [...waiting]) if (isDue() && waiting.delete(isDue)) act();
    }
    return condition.troubles[0]?.name;
  }
  return { machine, watch, events, troubleAfter };
}

for (const [syncMs, name] of [[300, "slow"], [2000, "stalled"], [Infinity, "stalled"]] as const) {
  Deno.test(`an idle disk whose syncs take ${syncMs} ms is ${name}, until it recovers`, () => {
    const { machine, events, troubleAfter } = idleBox();
    machine.syncMs = syncMs;
    assertEquals([troubleAfter(15_000), troubleAfter(60_000)], [name, name]);
    machine.syncMs = 1;
    assertEquals([troubleAfter(1000), troubleAfter(4000)], [name, undefined]);
    assertEquals(events, [`disk.${name}`, "disk.recovered"]);
  });
}

Deno.test("a busy thread, syncs of 100 ms and a single long sync are no trouble of the disk", () => {
  const { machine, events, troubleAfter } = idleBox();
  for (const [syncMs, turnMs, ms] of [[4000, 10, 9100], [100, 10, 60_000], [1, 8000, 600_000]]) {
    Object.assign(machine, { syncMs, turnMs });
    troubleAfter(ms);
  }
  assertEquals(events, []);
});

Deno.test("a store or a snapshot that hangs stalls the disk, though the journal is quick", () => {
  for (const file of ["a store", "a snapshot"] as const) {
    const { watch, troubleAfter } = idleBox();
    const end = watch.begin(file);
    assertEquals([9000, 2000, 60_000].map(troubleAfter), [undefined, "stalled", "stalled"]);
    end();
    assertEquals(troubleAfter(4000), undefined);
  }
});
