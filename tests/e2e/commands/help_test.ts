import { assertEquals } from "@std/assert";
import { commands } from "../../../cli/commands.ts";
import { ovid } from "../shared/support.ts";

Deno.test("ovid help describes a dozen commands, and names each other one once", async () => {
  const { stdout } = await ovid(["help"]);
  const described = stdout.match(/(?<=^ {2})\w+/gm) ?? [];
  const named = stdout.match(/(?<=: {2,})\w.*/g)?.flatMap((names) => names.split(", ")) ?? [];
  assertEquals(
    described.join(" "),
    "new box send check sim export apply status entities work backup restore",
  );
  assertEquals([...described, ...named], [...new Set(commands.map(({ name }) => name))]);
});
