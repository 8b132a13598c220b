import { assertEquals } from "@std/assert";
import { commands } from "../../cli/commands.ts";
import { ovid } from "./support.ts";

Deno.test("ovid help lists each command once, by task, and five for a newcomer first", async () => {
  const { stdout } = await ovid(["help"]);
  const groups = Array.from(
    stdout.matchAll(/^(\w+).*:\n((?: {2}.+\n)+)/gm),
    ([, heading, rows = ""]) => ({ heading, names: rows.match(/(?<=^ {2})\w+/gm) ?? [] }),
  );
  assertEquals(
    groups.map(({ heading }) => heading),
    ["Start", "Build", "Test", "Operate", "Teach", "Originals"],
  );
  assertEquals(groups[0]?.names, ["new", "box", "send", "sim", "test"]);
  assertEquals(groups.flatMap(({ names }) => names), [
    ...new Set(commands.map(({ name }) => name)),
  ]);
});
