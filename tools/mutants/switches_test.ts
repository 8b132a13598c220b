import { assertEquals } from "@std/assert";
import { resolveSwitches } from "./switches.ts";

Deno.test("resolveSwitches() turns on only the active mutant", () => {
  const source =
    'stryMutAct_9fa48("1") ? a : stryMutAct_9fa48("12") ? b : (stryCov_9fa48("1", "12"), c)';
  assertEquals(resolveSwitches(source, "12"), {
    text: "false ? a : true ? b : (undefined, c)",
    ids: ["1", "12"],
  });
});
