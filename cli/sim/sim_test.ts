import { assertEquals } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { flagsIn } from "../shell/command.ts";
import { leaveAllToSeed } from "./grid_scenario.ts";
import { command } from "./sim.ts";

Deno.test("docs/simulation.md explains every fault, flag and exit code of ovid sim", async () => {
  const page = await Deno.readTextFile(new URL("../../docs/simulation.md", import.meta.url));
  const explained = Array.from(page.matchAll(/^\| `?(?:--)?([\w-]+)[^|]*\|/gm), ([, name]) => name);
  const flags = flagsIn(command.flags).filter(({ doc }) => doc !== "").map(({ name }) => name);
  const codes = ["0", "1", "2", "3", "10", "11", "12"];
  const names = [...faultNames, ...flags, ...codes];
  assertEquals(names.filter((name) => !explained.includes(name)), []);
});

Deno.test("a simulated handler gets the same hours on machines in different time zones", () => {
  const before = Deno.env.get("TZ");
  try {
    Deno.env.set("TZ", "Asia/Tokyo");
    assertEquals(new Date(0).getHours(), 9);
    leaveAllToSeed();
    assertEquals(new Date(0).getHours(), 0);
  } finally {
    if (before === undefined) Deno.env.delete("TZ");
    else Deno.env.set("TZ", before);
  }
});
