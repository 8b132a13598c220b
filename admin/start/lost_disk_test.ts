import { assertEquals, assertRejects } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { Rig, withRig } from "../../tests/rigs/mesh_rig.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { nothingHeard } from "../change/first_contact.ts";
import { loadGrid } from "../load.ts";
import { findLost } from "./lost_disk.ts";

Deno.test("findLost() does not take a witness that refuses for one that has heard nothing", async () => {
  using workspace = new Workspace();
  const content = { locks: { type: "gobby", boxes: ["127.0.0.1:1"] } };
  const loaded = await loadGrid(workspace.file("grid.json"), { content });
  const transport = new MemoryNetwork();
  await withRig(new Rig(["a"], transport), async (rig) => {
    let reason = nothingHeard;
    const { mesh } = await rig.start("a", { on: { clientCame: () => reason } });
    const witnesses = { transport, addressOf: () => mesh.address, journalOf: () => workspace.path };
    const find = () => findLost(loaded, [{ id: "r", box: "b" }], workspace.path, witnesses);
    assertEquals(await find(), new Set());
    reason = "too many clients are linked";
    await assertRejects(find, Error, `${reason}. Start this box again once 127.0.0.1:1 answers`);
  });
});
