// The error for a flag or an option that only the previous release has gives its upgrade step.

import { assertRejects, assertThrows } from "@std/assert";
import { z } from "zod";
import { startBox } from "../../box/mod.ts";
import { command as box } from "../../cli/box/box.ts";
import { command as vr } from "../../cli/box/vr.ts";
import { command as create } from "../../cli/project/new.ts";
import { parseCall, UsageError } from "../../cli/shell/command.ts";
import { defineWorkflow } from "../../mod.ts";

Deno.test("a removed flag is refused with its upgrade step, by the command that had it", () => {
  assertThrows(() => parseCall(box, ["--hold-work"]), UsageError, "use ovid restore");
  assertThrows(() => parseCall(vr, ["client", "--via=a:1"]), UsageError, "is gone. Write --at");
  assertThrows(() => parseCall(create, ["agent", "a", "--typed"]), UsageError, "Remove it");
  assertThrows(() => parseCall(vr, ["client", "--typed"]), UsageError, "Unknown flag --typed");
});

Deno.test("startBox refuses holdWork with its upgrade step", async () => {
  const options = { debug: false, holdWork: true };
  await assertRejects(() => startBox("grid.json", "a:1", options), Error, "use restoreGrid");
});

Deno.test("defineWorkflow refuses workflow.rewind in fromClients with its upgrade step", () => {
  const define = () =>
    defineWorkflow({
      type: "nap",
      fromClients: ["workflow.rewind" as "start"],
      input: z.null(),
      output: z.null(),
      *run(flow) {
        yield* flow.sleep(1);
        return null;
      },
    });
  assertThrows(define, Error, "Delete the name, and send workflow.repair");
});
