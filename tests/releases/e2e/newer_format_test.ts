// Earlier releases refuse data of format 7, and leave them whole.

import { assertStringIncludes } from "@std/assert";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { freePorts, ovidCommand, Workspace } from "../../e2e/support.ts";
import { RealBoxes } from "../../e2e/real_boxes.ts";
import { eventually } from "../../eventually.ts";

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

const trials = ["0.1.0", "0.5.0"].flatMap((release) => [[release, "box"], [release, "boxes"]]);

for (const [release, place] of trials) {
  Deno.test({
    name: `${release} refuses a workflow of format 7 with "${place}"`,
    ignore: !hasCommit(release),
    async fn() {
      const sources = await sourcesOf(release);
      using project = new Workspace();
      const [grid, box] = [project.file("grid.json"), `127.0.0.1:${freePorts(1)[0]}`];
      const echo = { type: "./echo.ts", [place]: place === "box" ? box : [box] };
      Deno.writeTextFileSync(project.file("echo.ts"), workflow);
      Deno.writeTextFileSync(grid, JSON.stringify({ agents: { echo } }));
      await using boxes = new RealBoxes({ grid, boxes: [box] });
      const send = (message: object) => boxes.fine("send", grid, "echo", JSON.stringify(message));
      boxes.startBox(box, "--new");
      await boxes.whole();
      await send({ type: "start", key: "a", input: "kept" });
      await boxes.stop(box, "SIGTERM");

      boxes.build = (args) => ovidCommand(args, sources);
      const old = boxes.run("box", grid, box);
      const refusal = /(Cannot start|was stopped).*(format 7|"format":7)/;
      await eventually("it refuses the data", () => refusal.test(old.stderr), 60_000);
      await old[Symbol.asyncDispose]();

      boxes.build = ovidCommand;
      boxes.startBox(box);
      await boxes.whole();
      assertStringIncludes(await send({ type: "result", key: "a" }), "kept");
    },
  });
}
