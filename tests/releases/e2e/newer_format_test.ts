// Today's boxes refuse data of a later format, and leave them whole. The later release is a copy of
// the previous one, whose workflows take up the format after today's newest.

import { assert, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import { builtOnce } from "../../built_once.ts";
import { hasCommit, unpackCommit } from "../../e2e/shared/older.ts";
import { RealBoxes } from "../../e2e/shared/real_boxes.ts";
import { ovidCommand } from "../../e2e/shared/support.ts";
import { latestRelease } from "../releases.ts";

const laterFormat = newestFormat + 1;

const workflow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "echo",
  input: z.string(),
  output: z.string(),
  *run(_flow, text) {
    return text;
  },
});`;

function laterSources(): Promise<string> {
  return builtOnce("later-format", async (folder) => {
    await unpackCommit(latestRelease, folder);
    const path = join(folder, "core/contract/stored_format.ts");
    let text = Deno.readTextFileSync(path);
    for (const number of [/(?<=newestFormat = )\d+/, /(?<=isWorkflow\(.*\) return )\w+/]) {
      assert(number.test(text), `${path} has ${number}`);
      text = text.replace(number, `${laterFormat}`);
    }
    Deno.writeTextFileSync(path, text);
  });
}

for (const place of ["box", "boxes"]) {
  Deno.test({
    name: `a box refuses a workflow of format ${laterFormat} with "${place}"`,
    ignore: !hasCommit(latestRelease),
    async fn() {
      const sources = await laterSources();
      const later = (args: readonly string[]) => ovidCommand(args, sources);
      await using boxes = new RealBoxes({ boxes: 1 });
      const { grid, addresses: [box] } = boxes;
      const echo = { type: "./echo.ts", [place]: place === "box" ? box : [box] };
      boxes.writeFile("echo.ts", workflow);
      boxes.writeFile(grid, { agents: { echo } });
      const send = (message: object) => boxes.fine("send", grid, "echo", JSON.stringify(message));
      boxes.build = later;
      boxes.startBox(box, "--new");
      await boxes.whole();
      await send({ type: "start", key: "a", input: "kept" });
      await boxes.stop(box, "SIGTERM");

      boxes.build = ovidCommand;
      const refusing = boxes.run("box", grid, box);
      const refusal = new RegExp(`(Cannot start|was stopped).*format( |":)${laterFormat}`);
      await refusing.until("it refuses the data", () => refusal.test(refusing.stderr));
      await refusing[Symbol.asyncDispose]();

      boxes.build = later;
      boxes.startBox(box);
      await boxes.whole();
      assertStringIncludes(await send({ type: "result", key: "a" }), "kept");
    },
  });
}
