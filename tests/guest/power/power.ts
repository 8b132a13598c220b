// Cuts the power of a guest again and again, with one disk. After each boot the box must have every write that it has
// acknowledged or shown, and each backup must restore. The seed chooses the writes, the order of the phases and the
// delays, but not the guest's timing.

import { assert, assertNotMatch, assertThrows } from "@std/assert";
import { type Random, randomInteger, seededRandom } from "../../../core/random.ts";
import { testSeed } from "../../rigs/seed.ts";
import { buildImage } from "../image.ts";
import type { Machine } from "../machine.ts";
import { DataDisk, runSteps } from "./data_disk.ts";
import { endings, type Phase, phases, writing } from "./phases.ts";
import {
  acknowledgedIn,
  firstRequests,
  readRequests,
  storedIn,
  writeRequests,
} from "./requests.ts";

export async function cutPower(
  { folder, program, print }: { folder: string; program: string; print: (line: string) => void },
): Promise<void> {
  const random = seededRandom(BigInt(testSeed));
  const repeated = (phase: Phase): Phase[] => Array(phase.cuts).fill(phase);
  const drawn = phases.flatMap(repeated).map((phase) => ({ ...phase, rank: random() }));
  const plan = [...drawn.sort((one, other) => one.rank - other.rank), ...endings.flatMap(repeated)];
  const disk = new DataDisk(await buildImage(), folder);
  const files = new Map(
    [...plan, writing].map((_, boot) => [`writes-${boot}`, writeRequests(random, boot)]),
  );
  files.set("first", firstRequests()).set("reads", readRequests());
  await disk.create(program, files);
  print(`seed ${testSeed}`);

  let promised = new Set<number>();
  const backups = new Map<string, Set<number>>();
  for (const [boot, phase] of plan.entries()) {
    await using machine = await disk.boot();
    promised = requireAll("the box", await recover(machine, boot === 0 ? "--new" : ""), promised);
    // Until a snapshot names the stores, neither a start nor a backup reads them.
    if (boot === 0) await runSteps(machine, "curl -sS -K /data/first; ovid compact grid.json");
    const { evidence, before, all } = await cut(machine, phase, boot, random);
    print(`cut ${boot + 1}, ${phase.name}: ${evidence}; ${all.size} more writes acknowledged`);
    const { saves } = phase;
    if (saves) backups.set(saves.folder, backups.get(saves.source ?? "") ?? promised.union(before));
    promised = promised.union(all);
    if (!saves) continue;
    for (const [name, saved] of backups) {
      requireAll(`a restore of ${name}`, await disk.restore(name), saved);
    }
  }

  await using canary = await disk.boot({ ignoresSyncs: true });
  promised = requireAll("the box", await recover(canary), promised);
  await canary.run("sync -f /data");
  const { all } = await cut(canary, writing, plan.length, random);
  await using last = await disk.boot();
  const found = await recover(last);
  assertThrows(() => requireAll("the canary", found, promised.union(all)), Error, "has lost");
  print(
    `the canary without syncs has lost ${
      all.difference(found).size
    } of ${all.size} acknowledged writes`,
  );

  function requireAll(holder: string, found: Set<number>, expected: Set<number>): Set<number> {
    const lost = expected.difference(found);
    assert(lost.size === 0, `${holder} has lost the writes ${[...lost].join(", ")}`);
    print(`  ${holder} has all ${expected.size} writes, and ${found.size - expected.size} more`);
    return found;
  }
}

/** Starts the box, and returns the writes that it has. */
async function recover(machine: Machine, flags = ""): Promise<Set<number>> {
  const found = await runSteps(machine, `start_box ${flags}; curl -sS -K /data/reads`);
  // A repair must not hide that a cut has damaged a file.
  assertNotMatch(await machine.run("cat /run/box.log"), /damage|corrupt|salvage/i);
  return storedIn(found);
}

/** Kills the guest within a phase. Returns the writes that were acknowledged before the phase began, and in all. */
async function cut(machine: Machine, phase: Phase, boot: number, random: Random) {
  await runSteps(
    machine,
    `start_writes /data/writes-${boot} ${randomInteger(random, 10, 30)}
    echo beginning
    ${phase.begin ?? ""}
    freeze_when ${randomInteger(random, 0, phase.delayMsMax)} ${phase.condition}`,
  );
  await machine.kill();
  const { output } = machine;
  const [, before, evidence] = /^(.*)beginning\n.*frozen: ([^\n]+)/s.exec(output) ?? [];
  assert(before !== undefined && evidence !== undefined, output);
  return { evidence, before: acknowledgedIn(before), all: acknowledgedIn(output) };
}
