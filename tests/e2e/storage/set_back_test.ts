// The data folder of a box with replicas is set back to an earlier copy, on real processes.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync } from "node:fs";
import { eventually } from "../../eventually.ts";
import { GobbyBoxes } from "../shared/gobby_support.ts";
import { freeBoxes, type RealBoxes } from "../shared/real_boxes.ts";
import { Tabs } from "./tabs.ts";

const warning = "its data folder was set back";

/** Copies the folder of a box, which is stopped meanwhile. Returns a function that puts the copy back. */
function copyFolder(boxes: RealBoxes, box: string): () => void {
  const [folder, copy] = [boxes.folderOf(box), boxes.workspace.file("copy")];
  cpSync(folder, copy, { recursive: true });
  return () => {
    Deno.removeSync(folder, { recursive: true });
    Deno.renameSync(copy, folder);
  };
}

for (const [consensus, isWitnessLate] of [["vr", false], ["paxos", true]] as const) {
  const when = isWitnessLate ? "once a box that knows better links" : "before it votes";
  Deno.test(`a replica whose folder was set back rejoins ${when}: ${consensus}`, async () => {
    await using tabs = new Tabs(10);
    const [victim, witness, ignorant] = freeBoxes(3);
    tabs.boxes.splice(0, Infinity, victim, witness, ignorant);
    tabs.writeGrid({ box: undefined, boxes: tabs.boxes, consensus });
    tabs.startBoxes("--new");
    await tabs.up();
    await tabs.fill(20);
    await tabs.whole();
    await tabs.kill(victim);
    const putBack = copyFolder(tabs, victim);
    await tabs.startBox(victim).up();
    await tabs.kill(ignorant);
    for (const key of ["k1", "k2", "late"]) await tabs.add(key);
    assert(!tabs.logs.includes(warning), "a crash is no set-back");
    await tabs.kill(victim);
    putBack();

    // The witness has its folder elsewhere, as on another machine.
    await tabs.stop(witness, "SIGTERM");
    const elsewhere = tabs.workspace.file("elsewhere");
    Deno.renameSync(tabs.folderOf(witness), elsewhere);
    const startWitness = () => tabs.startBox(witness, "--data", elsewhere).up();
    if (!isWitnessLate) await startWitness();
    const again = tabs.startBox(victim);
    await again.up();
    assertEquals(again.stderr.includes(warning), !isWitnessLate, again.stderr);
    if (isWitnessLate) await startWitness();
    await eventually("the warning", () => again.stderr.includes(warning));
    await tabs.startBox(ignorant).up();
    await tabs.whole();

    await tabs.kill(victim);
    const settled = tabs.startBox(victim);
    await settled.up();
    await tabs.whole();
    assert(!settled.stderr.includes(warning), "it rejoins only once");
    await tabs.kill(witness);
    await tabs.add("late");
    await tabs.verify();
  });
}

Deno.test("a server of Gobby whose folder was set back rejoins", async () => {
  await using boxes = new GobbyBoxes().startAll();
  const [victim, witness, ignorant] = Object.keys(boxes.servers);
  await boxes.up();
  await boxes.whole();
  await boxes.kill(victim);
  const putBack = copyFolder(boxes, victim);
  boxes.start(victim);
  await boxes.kill(ignorant);
  assertEquals((await boxes.gobby(["put", "key", "late"])).code, 0);
  await boxes.kill(victim);
  await boxes.kill(witness);
  putBack();
  for (const server of [victim, ignorant, witness]) boxes.start(server);
  await eventually("the warning", () => boxes.logOf(victim).includes(warning));
  await boxes.whole();
  await boxes.kill(witness);
  assertStringIncludes((await boxes.gobby(["get", "key"])).stdout, "late");
});
