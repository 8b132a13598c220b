// A real box that stops gracefully saves its index, so a bad deploy leaves the former fields known.

import { assertEquals } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";

const seatOf = (fields: string) => `
  import { defineAgent } from "ovid";
  import { z } from "zod";
  export default defineAgent({
    type: "seat",
    keyedBy: "seat",
    protocol: { sell: z.object({ seat: z.string() }), ok: z.object({}) },
    requests: { sell: "ok" },
    durable: z.object({ status: z.string().default("free"), note: z.string().optional() }),
    index: (seat) => ({ ${fields} }),
    on: {
      sell(_, __, ctx) {
        ctx.update({ status: "sold" });
        ctx.answer({ type: "ok" });
      },
    },
  });`;

Deno.test("a count is exact after a graceful stop and a bad deploy", async () => {
  await using boxes = new RealBoxes({ boxes: 1 });
  const { addresses, grid } = boxes;
  boxes.writeFile("grid.json", { seats: { type: "./seat.ts", box: addresses[0] } });
  boxes.writeFile("seat.ts", seatOf("status: seat.status"));
  boxes.startBoxes("--new");
  await boxes.whole();
  await boxes.fine("send", grid, "seats", '{"type":"sell","seat":"a"}');
  await boxes.stopAll("SIGTERM");
  boxes.writeFile("seat.ts", seatOf("status: seat.status, note: seat.note.trim()"));
  boxes.startBoxes();
  await boxes.whole();
  const sold = await boxes.fine("entities", grid, "seats", "--where", "status=sold", "--count");
  assertEquals(sold.trim(), "1");
});
