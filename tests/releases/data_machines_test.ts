// A stored log must always give the same results and the same state. If a test here fails, do not store the log again:
// raise the machine's version, keep its old rules, and add a log of the new ones (data_machine_logs.ts).

import { assertEquals } from "@std/assert";
import { commandLog } from "../../agents/course/goovid/paxos_chatroom/command_log.ts";
import { builtInMachines } from "../../agents/machines.ts";
import { slow } from "../rigs/slow.ts";
import { archiveNames, readArchive } from "./data_archive.ts";
import { execute } from "./data_machine_logs.ts";

const machines = new Map([...builtInMachines, [commandLog.name, commandLog]]);
const covered = new Set<string>();

for (const name of archiveNames("_machines")) {
  for (const { machine, version, operations, results, state } of readArchive(name)) {
    covered.add(`${machine} ${version}`);
    const tier = version < (machines.get(machine)?.version ?? 1) ? slow : Deno;
    tier.test(`machine ${machine}, version ${version}, executes the log of ${name} as it did then`, () => {
      const found = execute(machines.get(machine), version, () => operations);
      const first = found.results.findIndex((result, index) => result !== results[index]);
      assertEquals(first, -1, `the result of operation ${first} has changed`);
      assertEquals(found.state, state);
    });
  }
}

Deno.test("every version of every built-in machine has a stored log", () => {
  const all = [...machines.values()].flatMap(({ name, version = 1 }) =>
    Array.from({ length: version }, (_, index) => `${name} ${index + 1}`)
  );
  assertEquals(new Set(all), covered);
});
