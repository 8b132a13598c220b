import { assert, assertRejects } from "@std/assert";
import { parseCall, UsageError } from "../shell/command.ts";
import { command } from "./export.ts";

Deno.test("ovid export: alerts take no grid and no flag of one, and the others need a grid", async () => {
  const errors = {
    "alerts grid.json": "Cannot use a grid with alerts",
    "alerts --change": "Cannot use --change with alerts",
    "alerts --image shop": "Cannot use --image with alerts",
    "compose": "Cannot export compose without a grid",
    "alert": "alerts",
  };
  for (const [line, error] of Object.entries(errors)) {
    const call = parseCall(command, line.split(" "));
    assert(call !== undefined);
    await assertRejects(async () => await command.run(call), UsageError, error);
  }
});
