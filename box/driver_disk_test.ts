// Runs a driver on a disk whose n-th operation fails, for all n, compactions included: a restart must find everything
// that was released.

import { assert, assertEquals } from "@std/assert";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { Host } from "../core/host/host.ts";
import { agentId } from "../core/id.ts";
import { seededRandom } from "../core/random.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { boxA, boxB, makeGrid } from "../tests/rigs/hosts.ts";
import { Driver } from "./driver.ts";
import { openJournal } from "./journal/journal.ts";
import { LossyFiles, type Operation } from "../tests/rigs/lossy_files.ts";
import { tally, witness } from "../tests/rigs/tally.ts";
import { slow } from "../tests/rigs/slow.ts";

const id = agentId("tally");
const grid = makeGrid({
  tally: { type: "tally", routes: { witness: { far: 0 } } },
  far: { type: "witness", box: boxB },
});
const definitions = new Map<string, AgentDefinition>([["tally", tally], ["witness", witness]]);
const numbersMax = 30;

interface Life {
  /** How many lines it said it has counted. */
  readonly acknowledged: number;
  readonly failures: readonly unknown[];
  readonly compactions: number;
}

/** Starts a box on `files`, counts a few lines at a time while its agent faults now and then, and closes it. */
async function live(files: LossyFiles, lie: "none" | "early"): Promise<Life> {
  const { journal, images } = await openJournal("folder", { files });
  const host = new Host({ box: boxA, grid, definitions, seed: 1n });
  const failures: unknown[] = [];
  let acknowledged = 0;
  const driver = new Driver({
    host,
    // The canary: a journal that claims that everything is on disk.
    journal: lie === "none" ? journal : Object.create(journal, {
      append: { value: journal.append.bind(journal) },
      commit: { value: () => Promise.resolve() },
      bytesSinceSnapshot: { value: 0 },
      snapshotBytes: { value: 0 },
    }),
    clock: new TestClock(),
    send: ({ message }) => acknowledged = Math.max(acknowledged, Number(message.count)),
    output: () => {},
    note: () => {},
    fault: () => {},
    revived: () => {},
    ended: () => {},
    failed: (error) => failures.push(error),
    // No snapshot is under way at the end, so each failure stops the count.
    compactBytes: 450,
  });
  driver.boot(images);
  const tell = async (text: string) => {
    const event = { device: "terminal", event: { type: "line", text } } as const;
    driver.take({ kind: "device", agent: id, event });
    // Each line has a step of its own.
    await Promise.resolve();
  };
  for (let number = 0; number < numbersMax && failures.length === 0; number++) {
    await tell("add");
    if (number % 4 === 1) await tell("ask");
    if (number % 10 === 7) await tell("throw");
    if (number % 3 === 0 || number % 10 === 7) await driver.idle();
  }
  await driver.idle();
  await driver.close();
  const { compactions } = journal.stats;
  await journal.close().catch((error) => lie === "none" || failures.push(error));
  return { acknowledged, failures, compactions };
}

/** What a restarted box finds on `files`. */
async function recoveredCount(files: LossyFiles): Promise<number> {
  const { journal, images } = await openJournal("folder", { files });
  const host = new Host({ box: boxA, grid, definitions, seed: 1n });
  host.boot(0, images);
  await journal.close();
  const numbers: unknown = Reflect.get(Object(host.inspect(id)?.state).durable, "numbers");
  assert(Array.isArray(numbers));
  assertEquals(numbers, [...numbers.keys()], "what is kept is what was sent, in its order");
  return numbers.length;
}

slow.test("Driver: whichever operation of its disk fails, the box ends, and what it let out is found again", async () => {
  const whole = new LossyFiles(seededRandom(1n));
  const { acknowledged, failures, compactions } = await live(whole, "none");
  assertEquals([acknowledged, failures], [numbersMax, []]);
  assert(compactions >= 2, `${compactions} compactions`);
  const failed = new Set<Operation>();
  let began = 0;
  for (let failAt = 0; failAt < whole.operations; failAt++) {
    const files = new LossyFiles(seededRandom(1n));
    files.misbehaviour = { fails: (operation) => operation === failAt };
    // A box that cannot open its journal does not start.
    const life = await live(files, "none").catch((error) => {
      assert(String(error).includes("was told to fail"), String(error));
      return undefined;
    });
    for (const operation of files.failed) failed.add(operation);
    assertEquals(files.handles, 0);
    if (life !== undefined) {
      began++;
      assert(life.failures.length <= 1);
      assertEquals(life.failures.length === 1, life.acknowledged < numbersMax);
    }
    files.misbehaviour = {};
    for (const kind of ["kill", "power loss", "mixture"] as const) {
      const found = await recoveredCount(files.crash(kind, seededRandom(BigInt(failAt))));
      const least = life?.acknowledged ?? 0;
      assert(found >= least, `operation ${failAt}, ${kind}: ${found} found, ${least} let out`);
    }
  }
  assert(began > 20, `only ${began} boxes began`);
  const wanted: Operation[] = ["open", "write", "sync", "rename", "syncFolder", "remove"];
  assertEquals(wanted.filter((operation) => !failed.has(operation)), []);
});

Deno.test("canary: a journal that says too early that all is on disk is found out", async () => {
  let losses = 0;
  for (let failAt = 10; failAt < 20; failAt++) {
    const files = new LossyFiles(seededRandom(1n));
    files.misbehaviour = { fails: (operation) => operation === failAt };
    const life = await live(files, "early").catch(() => undefined);
    files.misbehaviour = {};
    const found = await recoveredCount(files.crash("power loss", seededRandom(1n)));
    if (found < (life?.acknowledged ?? 0)) losses++;
  }
  assert(losses > 0, "the loss was not noticed");
});
