import { assertEquals } from "@std/assert";
import { activityDefaults } from "../contract/activity.ts";
import { activityOptionChecks } from "./activity_options.ts";

Deno.test("the manual's table has each option of activities, with its default", async () => {
  const path = "docs/services/activities.md";
  const page = await Deno.readTextFile(new URL(`../../${path}`, import.meta.url));
  const [table = ""] = /^\| option +\| default .*\n(?:\|.*\n)+/m.exec(page) ?? [];
  const rows = Array.from(table.matchAll(/^\| `(\w+)` +\| (\S+)/gm), (row) => row.slice(1));
  const defaults = new Map(
    Object.entries(activityDefaults).filter(([, value]) => value < Infinity),
  );
  const expected = Object.keys(activityOptionChecks)
    .map((option) => [option, defaults.get(option)?.toLocaleString("en") ?? "none"]);
  assertEquals(Object.fromEntries(rows), Object.fromEntries(expected), `Update ${path}`);
});

Deno.test("the host reads each option of activities", async () => {
  const work = new URL("../host/work/", import.meta.url);
  const names = Array.from(Deno.readDirSync(work), ({ name }) => name)
    .filter((name) => name.endsWith(".ts") && !name.endsWith("_test.ts"));
  const files = [...names, "../../contract/activity.ts"];
  const texts = await Promise.all(files.map((name) => Deno.readTextFile(new URL(name, work))));
  const isRead = (option: string) => {
    const read = new RegExp(`optionOf\\(.*"${option}"\\)|declarationOf\\(.*\\)\\?\\.${option}\\b`);
    return texts.some((text) => read.test(text));
  };
  const unread = Object.keys(activityOptionChecks).filter((option) => !isRead(option));
  assertEquals(unread, [], "Read these options with optionOf in core/host/work/");
});
