import { assert } from "@std/assert";
import config from "../deno.json" with { type: "json" };
import { sourceFlags } from "./engine_flags.ts";

Deno.test("the tasks that start a box give V8 the collector's flags", () => {
  for (const name of ["box", "ovid"]) {
    assert(config.tasks[name].command.includes(` ${sourceFlags} `), name);
  }
});
