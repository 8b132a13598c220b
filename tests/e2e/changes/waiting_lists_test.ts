// `ovid check --data` says which lists a deploy will stop, and a box then serves all others at once.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";

const code = `
  import { defineAgent } from "ovid";
  import { z } from "zod";
  const place = (channel: string) => channel + "#";
  const clean = (text: string) => text.trim();
  export default defineAgent({
    type: "message",
    version: 1,
    keyedBy: "key",
    protocol: { put: z.object({ key: z.string() }) },
    requests: { put: null },
    durable: z.object({ channel: z.string().default("a"), text: z.string().default("") }),
    index: ({ channel }) => ({ line: place(channel), channel }),
    search: ({ text }) => clean(text),
    on: { put: (_, __, ctx) => ctx.update({ text: "hello" }) },
  });`;

const edits = [
  ['"hello"', '"hi"', undefined],
  ["), channel })", ") })", undefined],
  ['"#"', '"/"', "lists by line"],
  ["trim()", "trimEnd()", "searches"],
  ["version: 1,", "version: 2, upgrade: (old) => old,", "all lists"],
];

for (const count of [1, 3]) {
  Deno.test(`ovid check --data names the lists that will wait, with ${count} of the boxes`, async () => {
    await using boxes = new RealBoxes({ boxes: count });
    const { addresses, grid } = boxes;
    const place = count === 1 ? { box: addresses[0] } : { boxes: addresses };
    boxes.writeFile("grid.json", { messages: { type: "./message.ts", ...place } });
    boxes.writeFile("message.ts", code);
    boxes.startBoxes("--new");
    await boxes.whole();
    for (const key of "ab") {
      await boxes.fine("send", grid, "messages", `{"type":"put","key":"${key}"}`);
    }
    await boxes.stopAll("SIGTERM");
    for (const [from, to, lists] of edits) {
      assert(code.includes(from));
      boxes.writeFile("message.ts", code.replace(from, to));
      const output = await boxes.fine("check", grid, "--data", ".ovid/grid");
      if (lists === undefined) assertEquals(output.includes("will wait"), false, output);
      else assertStringIncludes(output, `\n  ${lists} will wait for the index of 2 entities\n`);
    }
  });
}
