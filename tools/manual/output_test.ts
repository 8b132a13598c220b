import { assertEquals } from "@std/assert";
import { findUntidy } from "../tidy.ts";

const placesIn = (path, language, line) =>
  findUntidy(path, `\`\`\`${language}\n${line}\n\`\`\`\nand so on ...\n`)
    .map((problem) => problem.split(": ")[0]);

Deno.test("the gate refuses ... inside a line of output", () => {
  assertEquals(placesIn("docs/a.md", "text", "meter ... entities"), ["docs/a.md:2"]);
  assertEquals(placesIn("README.md", "console", '{"total":5,...}'), ["README.md:2"]);
  assertEquals(placesIn("examples/a/b.md", "text", "0 wrong of ..."), ["examples/a/b.md:2"]);
});

Deno.test("the gate accepts ... for omitted lines, in code, and where Ovid prints it", () => {
  assertEquals(placesIn("docs/a.md", "text", "..."), []);
  assertEquals(placesIn("docs/a.md", "ts", "[...items]"), []);
  assertEquals(placesIn("docs/a.md", "console", "$ go test ./..."), []);
  assertEquals(placesIn("docs/a.md", "text", 'gain the default ("ann", "bob", "cy", ...)'), []);
  assertEquals(placesIn("docs/reference/commands.md", "text", "ovid test [FILE...]"), []);
});
