// The clock throws in `index` and `apply` wherever a real box runs them, and stored data outlive that.

import { assertStringIncludes } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";
import type { Running } from "../shared/support.ts";

const code = `
  import { defineAgent } from "ovid";
  import { z } from "zod";
  const { now } = Date;
  export default defineAgent({
    type: "tally",
    keyedBy: "key",
    protocol: {
      add: z.object({ key: z.string(), reader: z.string().default("") }),
      total: z.object({ count: z.int() }),
    },
    requests: { add: "total" },
    durable: () => ({ count: 0, reader: "" }),
    record: z.object({ reader: z.string() }),
    apply(state, { reader }) {
      if (reader === "apply" || (reader === "later" && process.env.IS_LATER)) new Date();
      Object.assign(state, { count: state.count + 1, reader });
    },
    index: ({ reader }) => ({ at: reader === "index" ? now() : 0 }),
    on: {
      add({ durable }, { reader }, ctx) {
        ctx.append({ reader });
        return { count: durable.count };
      },
    },
  });`;

async function outputOf(command: Running): Promise<string> {
  await command.end();
  return command.stdout + command.stderr;
}

function add(boxes: RealBoxes, reader: string): Promise<string> {
  const message = JSON.stringify({ type: "add", key: "a", reader });
  return outputOf(boxes.run("send", boxes.grid, "tally", message));
}

const places = {
  "on one box": [1, ([box]) => ({ box })],
  "in a sandbox": [1, ([box]) => ({ box, sandbox: true })],
  "on three boxes": [3, (boxes) => ({ boxes })],
};

for (const [name, [count, placeOn]] of Object.entries(places)) {
  Deno.test(`a step fails if its index or apply reads the clock: ${name}`, async () => {
    await using boxes = new RealBoxes({ boxes: count });
    boxes.writeFile("grid.json", { tally: { type: "./tally.ts", ...placeOn(boxes.addresses) } });
    boxes.writeFile("tally.ts", code);
    boxes.startBoxes("--new");
    await boxes.whole();
    assertStringIncludes(await add(boxes, "index"), "index() must not call Date.now()");
    assertStringIncludes(await add(boxes, "apply"), "apply() must not call new Date()");
    assertStringIncludes(await add(boxes, ""), '"count":1');
  });
}

Deno.test("a stored record for which apply reads the clock is named, and is kept", async () => {
  await using boxes = new RealBoxes({ boxes: 1 });
  const [box] = boxes.addresses;
  boxes.writeFile("grid.json", { tally: { type: "./tally.ts", box } });
  boxes.writeFile("tally.ts", code);
  boxes.startBoxes("--new");
  await boxes.whole();
  await add(boxes, "later");
  await boxes.kill(box);

  boxes.env = { IS_LATER: "1" };
  const checked = await outputOf(boxes.run("check", boxes.grid, "--data", ".ovid/grid"));
  assertStringIncludes(checked, "apply() must not call new Date()");
  assertStringIncludes(checked, "record.at ?? 0");

  boxes.env = {};
  boxes.startBoxes();
  await boxes.whole();
  assertStringIncludes(await add(boxes, ""), '"count":2');
});
