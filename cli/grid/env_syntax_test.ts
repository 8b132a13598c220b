import { assertEquals } from "@std/assert";
import dotenv from "dotenv";
import { fc } from "../../tests/rigs/fast_check.ts";
import { parseEnv } from "./env_syntax.ts";

const line = fc.tuple(
  fc.constantFrom("", " ", "export ", "# "),
  fc.constantFrom("A=", "B=", "B = "),
  fc.constantFrom("", "'", '"', "`"),
  fc.string({ unit: fc.constantFrom(..."ab #'\"`\\=$:\n\t", "\\n"), maxLength: 4 }),
  fc.constantFrom("", " ", " # c"),
).map(([start, name, quote, value, end]) => start + name + quote + value + quote + end);

Deno.test("parseEnv() gives the values that dotenv gives, or reports a problem", () => {
  const agrees = fc.property(fc.array(line, { maxLength: 3 }), (lines) => {
    const source = lines.join("\n");
    const { assignments, problems } = parseEnv(source);
    fc.pre(problems.length === 0);
    const values = Object.fromEntries(assignments.map(({ name, value }) => [name, value]));
    assertEquals(values, dotenv.parse(source));
  });
  fc.assert(agrees, { numRuns: 2000 });
});
