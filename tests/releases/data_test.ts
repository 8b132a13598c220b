// What the releases stored opens whole. data_write.ts has made the data, and noted what the releases said of them.

import { assertEquals, assertNotEquals, assertStringIncludes } from "@std/assert";
import { builtIns } from "../../agents/registry.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import { finish } from "../../core/data/capture.ts";
import { AgentInstance } from "../../core/host/handlers/instance.ts";
import { slow } from "../rigs/slow.ts";
import { readArchive } from "./data_archive.ts";
import { digestOfDurable } from "./data_grid.ts";
import { checkOpensWhole, faultsOf, ofOneRelease, unpack, whole } from "./data_open.ts";
import { latestRelease } from "./releases.ts";
import { startsInGate } from "./tiers.ts";

// e2e/data_test.ts also restores the backups of older releases.
for (const name of whole.filter((name) => !name.endsWith("_backup") || startsInGate(name))) {
  const tier = name === `${latestRelease}_snapshot` ? Deno : slow;
  tier.test(`the data of ${name} open whole`, () => checkOpensWhole(name, { goesOn: false }));
}

Deno.test("both_only_read has writes that 3777d019 had lost", () => {
  const { expected, lost } = readArchive("both_only_read");
  assertNotEquals(lost.gobby, expected.gobby);
});

Deno.test("ovid check --data refuses a Gobby in which 3777d019 has written over lost writes", async () => {
  using unpacked = unpack("both_forked");
  const faults = await faultsOf(unpacked);
  assertEquals(faults.length, 3);
  for (const fault of faults) {
    assertStringIncludes(fault, 'key "balance/1"');
    assertStringIncludes(fault, "ovid gobby GRID snapshot FILE");
  }
});

// If this fails, do not write the data again: raise the agent's version, and write its upgrade().
for (const name of ofOneRelease) {
  Deno.test(`each built-in agent builds from ${name} the state that the release did`, async () => {
    using unpacked = unpack(name);
    const { grid, definitions, journalOf, archive: { replayed } } = unpacked;
    const types = new Set<string>();
    for (const box of grid.boxes) {
      for (const [id, image] of await readData(realFiles, journalOf(box))) {
        const entry = grid.agents.get(id);
        const definition = definitions.get(entry?.type ?? "");
        if (entry === undefined || definition === undefined || replayed[id] === undefined) continue;
        const instance = new AgentInstance(entry, definition, () => 0);
        finish(instance.rebuild(image));
        types.add(entry.type);
        if (definition.version !== replayed[id].version) continue;
        assertEquals(digestOfDurable(Object(instance.state).durable), replayed[id].digest, id);
      }
    }
    const durable = [...builtIns.values()].filter(({ durable }) => durable !== undefined);
    assertEquals(types, new Set(durable.map(({ type }) => type)));
  });
}
