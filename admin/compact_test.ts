import { assertEquals } from "@std/assert";
import { compactionPhases } from "../core/contract/compaction.ts";
import { Rig, withRig } from "../tests/rigs/mesh_rig.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { compactBoxes } from "./compact.ts";

Deno.test("compactBoxes() starts again when a box closes its link, at most twice", async () => {
  for (const [closings, missed] of [[2, []], [3, ["the peer closed"]]]) {
    const transport = new MemoryNetwork();
    await withRig(new Rig(["a"], transport), async (rig) => {
      const phases = [];
      let rewrites = 0;
      const clientMail = (client, { message: { phase } }) => {
        phases.push(phase);
        if (phase === "rewrite" && ++rewrites <= closings) return mesh.dropClient(client, "silent");
        const message = { type: "compact_done", missed: [], kept: [] };
        mesh.sendToClient(client, { from: "a", to: client, message });
      };
      const { mesh } = await rig.start("a", { hello: { compacts: ["a"] }, on: { clientMail } });
      const { boxes } = await compactBoxes(["a"], { transport, addressOf: () => mesh.address });
      assertEquals([...boxes[0].missed], missed);
      assertEquals(phases, Array(3).fill([...compactionPhases, "rewrite"]).flat());
    });
  }
});
