// What only a process of its own shows about the salvage of a store: kill -9, and files that it may not write.

import { assertEquals, assertNotMatch } from "@std/assert";
import { exists, ifThere } from "../../../box/if_there.ts";
import { draftOf } from "../../../box/store/draft.ts";
import { loadModules } from "../../../box/store/database.ts";
import { Bank, names, soundRows } from "./damaged_bank.ts";

const forAll = (act: (name: string) => Promise<void>) => Promise.all(names.map(act));

/** Leaves a stopped box whose last payments are only in its journal. Resolves to the path of its store. */
async function prepare(bank: Bank): Promise<string> {
  await bank.open();
  const path = await bank.snapshot(0);
  for (const name of names.slice(0, 5)) await bank.pay(name);
  await bank.stop(0);
  return path;
}

function spawn(bank: Bank, moment = "never"): Deno.ChildProcess {
  const [program = "", ...args] = [
    // Root could write to any file.
    ...Deno.uid() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [],
    ...[Deno.execPath(), "run", "-A", import.meta.resolve("./bank_process.ts")],
    ...[bank.folder.file(), ...bank.boxes, moment],
  ];
  const child = new Deno.Command(program, { args, stdout: "piped" }).spawn();
  const log = new WritableStream<string>({ write: (text) => void bank.log.push(text) });
  void child.stdout.pipeThrough(new TextDecoderStream()).pipeTo(log);
  return child;
}

const logged = (bank: Bank, text: string) =>
  bank.until(text, () => bank.log.join("").includes(text));

async function assertWhole(bank: Bank): Promise<void> {
  await bank.start(0);
  await bank.repaired(0);
  await forAll((name) => bank.repeatFirst(name));
  await forAll((name) => bank.pay(name));
  await bank.checkList();
  assertEquals(bank.objections(0), "");
  const path = await bank.snapshot(0);
  assertEquals(soundRows(path).filter((row) => row.startsWith("entity")).length, names.length);
  assertEquals(["", "-wal", "-journal"].filter((end) => exists(draftOf(path) + end)), []);
}

for (
  const moment of ["during the copy", "after the copy", "before the rename", "after the rename"]
) {
  Deno.test(`kill -9 ${moment} of a salvage loses nothing`, async () => {
    await using bank = new Bank(1);
    const path = await prepare(bank);
    const database = new (loadModules().DatabaseSync)(path);
    database.exec("update entity set checksum = 7");
    database.close();
    await using child = spawn(bank, moment);
    let status: Deno.CommandStatus | undefined;
    void child.status.then((ended) => status = ended);
    await bank.until("the kill", () => status !== undefined);
    assertEquals(status?.signal, "SIGKILL");
    assertEquals(exists(draftOf(path)), moment !== "after the rename");
    await assertWhole(bank);
  });
}

Deno.test("a read-only store is not salvaged: its agent serves, and recovers once it is writable", async () => {
  await using bank = new Bank(1);
  const path = await prepare(bank);
  Deno.chmodSync(path, 0o444);
  {
    await using _child = spawn(bank);
    await forAll((name) => bank.pay(name));
    await logged(bank, "Let the box's user write to it");
    await forAll((name) => bank.pay(name));
    for (const end of ["", "-wal", "-shm"]) ifThere(() => Deno.chmodSync(path + end, 0o644));
    await logged(bank, "store.reopened");
    await forAll((name) => bank.pay(name));
  }
  await assertWhole(bank);
  assertNotMatch(bank.log.join(""), /salvag|store\.damaged/);
});

Deno.test("a store that cannot be opened stops the start, and is not called damaged", async () => {
  await using bank = new Bank(1);
  const path = await prepare(bank);
  Deno.chmodSync(path, 0);
  {
    await using _child = spawn(bank);
    await logged(bank, "Cannot start agent bank: Cannot use the store");
  }
  Deno.chmodSync(path, 0o644);
  await assertWhole(bank);
  assertNotMatch(bank.log.join(""), /salvag|store\.damaged/);
});

Deno.test("a store whose header wrongly says read-only is salvaged", async () => {
  await using bank = new Bank(1);
  const path = await prepare(bank);
  // This byte is the version of the format that a writer needs.
  Deno.writeFileSync(path, Deno.readFileSync(path).with(18, 3));
  await bank.start(0);
  await forAll((name) => bank.pay(name));
  await logged(bank, "store.salvaged");
  await bank.stop(0);
  await assertWhole(bank);
});
