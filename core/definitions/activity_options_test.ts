import { assertEquals } from "@std/assert";
import { activityDefaults } from "../contract/activity.ts";
import { activityOptionChecks } from "./activity_options.ts";

Deno.test("the manual's table has each option of activities, with its default", async () => {
  const path = "docs/services/activities.md";
  const page = await Deno.readTextFile(new URL(`../../${path}`, import.meta.url));
  const [table = ""] = /^\| option +\| default .*\n(?:\|.*\n)+/m.exec(page) ?? [];
  const rows = Array.from(table.matchAll(/^\| `(\w+)` +\| (\S+)/gm), (row) => row.slice(1));
  const defaults = new Map(Object.entries(activityDefaults));
  const expected = Object.keys(activityOptionChecks)
    .map((option) => [option, defaults.get(option)?.toLocaleString("en") ?? "none"]);
  assertEquals(Object.fromEntries(rows), Object.fromEntries(expected), `Update ${path}`);
});
