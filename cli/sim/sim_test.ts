import { assertEquals } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { makeDeterministic } from "./grid_scenario.ts";

Deno.test("the docs explain every fault and exit code of ovid sim", async () => {
  const missing = async (path: string, names: readonly string[]) => {
    const page = await Deno.readTextFile(new URL(`../../docs/${path}`, import.meta.url));
    const explained = Array.from(page.matchAll(/^\| `?(\w+)[^|]*\|/gm), ([, name]) => name);
    return names.filter((name) => !explained.includes(name));
  };
  assertEquals(await missing("reference/simulator.md", faultNames), []);
  assertEquals(await missing("reference/errors.md", ["0", "1", "2", "3", "10", "11", "12"]), []);
});

Deno.test("a simulated handler gets the same hours on machines in different time zones", () => {
  const before = Deno.env.get("TZ");
  try {
    Deno.env.set("TZ", "Asia/Tokyo");
    assertEquals(new Date(0).getHours(), 9);
    makeDeterministic();
    assertEquals(new Date(0).getHours(), 0);
  } finally {
    if (before === undefined) Deno.env.delete("TZ");
    else Deno.env.set("TZ", before);
  }
});
