import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { namesIn } from "../../box/if_there.ts";
import { messageOf } from "../../core/error.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { asInCode } from "../../core/text/option_name.ts";
import { MachineMemory } from "../change/machine_memory.ts";
import { type DiskAtStart, requireNoLoss, requireOwnDisk } from "./empty_start.ts";

const box = "127.0.0.1:5001" as BoxId;
const till = { id: agentId("till"), type: "till", box, attrs: {} };
const running = {
  grid: { boxes: [box], agents: new Map([[till.id, till]]) },
  definitions: new Map([["till", { type: "till", durable: () => ({}) }]]),
} as unknown as Parameters<typeof requireOwnDisk>[0];

/** A machine with projects, each with a grid file. */
class Machine implements Disposable {
  readonly folder = Deno.realPathSync(Deno.makeTempDirSync());
  readonly store = join(this.folder, "state");

  memory(project: string, { data = "", address = box as string } = {}): MachineMemory {
    const gridFile = join(this.folder, project, "grid.json");
    Deno.mkdirSync(join(this.folder, project), { recursive: true });
    Deno.writeTextFileSync(gridFile, "{}");
    const dataFolder = data === "" ? undefined : join(this.folder, data);
    return new MachineMemory(
      { gridFile, box, address, dataFolder, isKnownByGrid: true },
      this.store,
    );
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.folder, { recursive: true });
  }
}

const report = (...agents: string[]) => ({ id: "first", former: [], agents });

Deno.test("MachineMemory knows a box by its project or by its folder, and no other box", () => {
  using machine = new Machine();
  machine.memory("shop", { data: "volume" }).remember(report("till"));
  const recalled = (...place: Parameters<Machine["memory"]>) =>
    machine.memory(...place).recall()?.entries;
  assertEquals(recalled("shop"), ["till"]);
  assertEquals(recalled("shop", { data: "mistyped" }), ["till"]);
  assertEquals(recalled("checkout", { data: "volume" }), ["till"]);
  assertEquals(recalled("checkout"), undefined);
  assertEquals(recalled("shop", { data: "copy", address: "127.0.0.1:6001" }), undefined);
  machine.memory("checkout", { data: "volume" }).remember(report());
  assertEquals(namesIn(machine.store), []);
});

Deno.test("MachineMemory keeps no file for a project that is gone", () => {
  using machine = new Machine();
  machine.memory("kept").remember(report("till"));
  for (let test = 0; test < 5; test++) {
    machine.memory(`test${test}`).remember(report("till"));
    Deno.removeSync(join(machine.folder, `test${test}`), { recursive: true });
  }
  assertEquals(namesIn(machine.store).length, 2);
  assertEquals(machine.memory("kept").recall()?.entries, ["till"]);
});

Deno.test("MachineMemory forgets the default folder once no file of the project is left", () => {
  using machine = new Machine();
  machine.memory("shop").remember(report("till"));
  assertEquals(machine.memory("shop").recall()?.disk, "first");
  const [file = ""] = namesIn(machine.store).map((name) => join(machine.store, name));
  const memory = JSON.parse(Deno.readTextFileSync(file));
  Deno.writeTextFileSync(file, JSON.stringify({ ...memory, writtenAt: memory.writtenAt - 60_000 }));
  const hasBirthTimes = (Deno.statSync(file).birthtime?.getTime() ?? 0) > 0;
  assertEquals(machine.memory("shop").recall()?.disk, hasBirthTimes ? undefined : "first");
});

Deno.test("MachineMemory misses a named folder only if it cannot write", () => {
  using machine = new Machine();
  const misses = (data: string) => machine.memory("shop", { data }).missesVolume();
  assertEquals(misses("volume"), false);
  Deno.removeSync(machine.store);
  Deno.writeTextFileSync(machine.store, "");
  assertEquals([misses("volume"), misses("")], [true, false]);
});

/** The refusal of a start on a blank disk, or "starts". */
function outcomeOf(check: (start: DiskAtStart) => void, start: Partial<DiskAtStart>): string {
  const blank = { box, folder: "here", isAtHome: true, disk: undefined, stored: [] };
  const told = { memory: undefined, dropLost: [], hasPeers: false, nameOption: asInCode };
  try {
    check({ ...blank, ...told, ...start });
    return "starts";
  } catch (error) {
    return messageOf(error);
  }
}

Deno.test("requireOwnDisk() refuses a box that has had data, or that may be on a new machine", () => {
  using machine = new Machine();
  machine.memory("shop", { data: "volume" }).remember(report("till"));
  const memory = machine.memory("shop").recall();
  const outcome = (start: Partial<DiskAtStart>, needsNew = false) =>
    outcomeOf((disk) => requireOwnDisk(running, disk, needsNew), start);
  assertEquals(outcome({}), "starts");
  assertMatch(outcome({ memory }), /here lacks the data of till, .*volume\. .*dropLost\S* first/);
  assertMatch(outcome({ memory, disk: "trial" }), /lacks the data of till/);
  assertMatch(outcome({ memory, dropLost: ["earlier"] }), /lacks the data of till/);
  assertEquals(outcome({ memory, dropLost: ["first"] }, true), "starts");
  assertEquals(outcome({ memory, disk: "first" }), "starts");
  assertEquals(outcome({ memory, disk: "copy", stored: ["till"] }), "starts");
  assertMatch(outcome({}, true), /has no data of till.*first start, use .*isNew/);
  assertMatch(outcome({ dropLost: ["first"] }, true), /has no data of till/);
  assertEquals(outcome({ disk: "first" }, true), "starts");
});

Deno.test("requireNoLoss() lets only a replica found a group that has had no data here", () => {
  using machine = new Machine();
  machine.memory("shop").remember(report("till/r1of3"));
  const memory = machine.memory("shop").recall();
  const outcome = (founder: string, start: Partial<DiskAtStart> = {}) =>
    outcomeOf((disk) => requireNoLoss([founder], disk), { memory, ...start });
  assertMatch(outcome("till/r1of3"), /lacks the data of .*till/);
  assertEquals(outcome("young/r1of3"), "starts");
  assertEquals(outcome("till/r1of3", { disk: "first" }), "starts");
  assertEquals(outcome("till/r1of3", { dropLost: ["first"] }), "starts");
});
