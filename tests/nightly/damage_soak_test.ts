// Damages real stores again and again, at seeded places, while their boxes run and while they are stopped.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { OperationError } from "ovid/client";
import { seededRandom } from "../../core/random.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";
import { Bank, damage, names, soundRows } from "../e2e/storage/damaged_bank.ts";

const forEach = (some: string[], act: (name: string) => Promise<void>) =>
  Promise.all(some.map(act));

class Rounds {
  readonly random: () => number;
  readonly counts: Record<string, number> = {};
  /** What the present round has done. */
  story = "";

  constructor(part = 0) {
    this.random = seededRandom(BigInt(testSeed * 10 + part));
  }

  count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }

  some(): string[] {
    return names.filter(() => this.random() < 0.1);
  }

  async run(count: number, bank: Bank, round: () => Promise<void>): Promise<void> {
    for (let number = 1; number <= count; number++) {
      bank.log.length = 0;
      await round().catch((cause) => {
        const log = bank.log.slice(-12).join("\n");
        throw new Error(`Round ${number} of seed ${testSeed}, ${this.story}:\n${log}`, { cause });
      });
      if (bank.log.some((line) => /store\.(copied|salvaged)/.test(line))) this.count("repaired");
      if (number % 10 === 0 || number === count) console.log(number, JSON.stringify(this.counts));
    }
    assert((this.counts.repaired ?? 0) > count / 4, "much of the damage has needed a repair");
  }

  /** Damages a store that lacks the journal's last records. */
  async damage(bank: Bank, at: number): Promise<void> {
    const path = await bank.snapshot(at);
    await forEach(this.some(), (name) => bank.pay(name));
    const state = this.random() < 0.5 ? "running" : "stopped";
    this.count(state);
    if (state === "stopped") await bank.stop(at);
    this.story = `box ${at} ${state}, ${damage(path, this.random)}`;
    if (state === "stopped") await bank.start(at);
  }
}

// Each part has its own grid and seed, so that a late failure is quick to repeat.
for (const part of searchSize([1], [1, 2, 3, 4, 5])) {
  Deno.test(
    `a damaged replica gives no wrong answer, loses no write, and ends sound, part ${part}`,
    () => soakGroup(new Rounds(part), searchSize(15, 100)),
  );
}

async function soakGroup(rounds: Rounds, count: number): Promise<void> {
  await using bank = new Bank(3);
  await bank.open();
  const unlessIndexing = (error: OperationError) =>
    assertEquals(error.code, "indexing", `${error}`);
  await rounds.run(count, bank, async () => {
    const at = Math.floor(rounds.random() * 3);
    const leads = bank.box(at).status().statuses.some(({ agent }) => agent === "bank");
    rounds.count(leads ? "leader" : "follower");
    await rounds.damage(bank, at);
    await forEach(rounds.some(), (name) => bank.pay(name));
    await forEach(names, (name) => bank.checkBalance(name));
    await forEach(names, (name) => bank.repeatFirst(name));
    await bank.checkList().catch(unlessIndexing);
    await bank.repaired(at);
    const other = (at + 1) % 3;
    await bank.until(
      "the same records",
      () => [0, 1, 2].every((each) => bank.data(each).position === bank.data(at).position),
    );
    const [own, sound] = await Promise.all([bank.snapshot(at), bank.snapshot(other)]);
    assertEquals(soundRows(own), soundRows(sound));
  });
}

for (
  const [type, count] of [["account", searchSize(12, 500)], ["book", searchSize(6, 100)]] as const
) {
  Deno.test(`a single box with a damaged store of type ${type} answers right or fails`, async () => {
    await using bank = new Bank(1, type);
    await bank.open();
    await bank.stop(0);
    const [live, saved] = [bank.folder.file("0"), bank.folder.file("saved")];
    const files = process.getBuiltinModule("node:fs");
    files.cpSync(live, saved, { recursive: true });
    const rounds = new Rounds();
    await rounds.run(count, bank, async () => {
      await bank.stop(0);
      Deno.removeSync(live, { recursive: true });
      files.cpSync(saved, live, { recursive: true });
      for (const name of names) bank.cents.set(name, 1);
      await bank.start(0);
      const refusal = await rounds.damage(bank, 0).catch(String);
      if (refusal === undefined) return await checkSingle(bank, rounds, type === "account");
      assertMatch(refusal, /cannot be salvaged: its metadata are lost/);
      rounds.count("refused");
    });
  });
}

async function checkSingle(bank: Bank, rounds: Rounds, isKeyed: boolean): Promise<void> {
  const mayFail = (error: unknown) => {
    if (!(error instanceof OperationError) || error.code === "timeout") throw error;
  };
  await forEach(rounds.some(), (name) => bank.pay(name).catch(mayFail));
  await forEach(rounds.some(), (name) => bank.repeatFirst(name).catch(mayFail));
  if (isKeyed) await bank.checkList().catch(mayFail);
  await bank.repaired(0);

  // From now on, only what the log names may fail.
  const lost = bank.log.filter((line) => line.includes("store.lost")).join();
  const ifLost = (name: string) => (error: unknown) => {
    mayFail(error);
    assert(lost.includes(name), `${name} is not lost: ${error}`);
  };
  await forEach(names, (name) => bank.repeatFirst(name).catch(ifLost(name)));
  await forEach(names, (name) => bank.checkBalance(name).catch(ifLost(name)));
  const gone = names.filter((name) => lost.includes(`entity ${name}`));
  await bank.until("the index", () => !bank.data(0).index.isBuilding);
  if (isKeyed) await bank.checkList();
  if (lost === "") assertEquals(bank.objections(0), "");
  else {
    rounds.count("with a loss");
    await bank.stop(0);
    await bank.start(0, { dropLost: ["another"] });
    const [, id = ""] = /dropLost\S* (\w+)/.exec(bank.objections(0)) ?? [];
    await bank.stop(0);
    await bank.start(0, { dropLost: [id] });
    for (const name of gone) bank.cents.set(name, 0);
    await forEach(names, (name) => bank.checkBalance(name));
    if (isKeyed) await bank.checkList();
    assertEquals(bank.objections(0), "");
  }
  const rows = soundRows(await bank.snapshot(0));
  const [work = [], queued = []] = ["work", "queue"].map((table) =>
    rows.filter((row) => row.startsWith(table))
  );
  for (const name of names) assert(lost.includes(name) || work.join().includes(name), name);
  assertEquals(queued.length, 2 * work.length);
  assertEquals(bank.data(0).ledger.queues.get("alarm set") ?? 0, work.length);
}

Deno.test("a single box whose metadata are lost refuses to start, and says so", async () => {
  await using bank = new Bank(1);
  await bank.open();
  const path = await bank.snapshot(0);
  await bank.stop(0);
  // The table `meta` begins on the third page.
  Deno.writeFileSync(path, Deno.readFileSync(path).fill(0, 2 * 4096, 3 * 4096));
  await assertRejects(() => bank.start(0), Error, "cannot be salvaged: its metadata are lost");
});
