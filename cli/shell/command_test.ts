import { assertEquals, assertThrows } from "@std/assert";
import { type Command, parseCall, UsageError } from "./command.ts";

const command: Command = {
  name: "try",
  synopsis: "[WORD]",
  operands: [0, 1],
  flags: { "--runs N": "How often", "--debug": "Says more" },
  examples: {},
  run: () => Promise.resolve(0),
};

Deno.test("parseCall: reads flags with one dash as Go's programs write them", () => {
  const call = parseCall(command, ["-runs=5", "-debug", "word"]);
  assertEquals([call?.integer("runs", 1, 9), call?.has("debug"), call?.operands], [5, true, [
    "word",
  ]]);
  assertEquals(parseCall(command, ["-h"]), undefined);
  assertEquals(parseCall(command, ["--", "-h_"])?.operands, ["-h_"]);
});

Deno.test("parseCall: refuses a flag that another one would replace, or that has two values", () => {
  const either = { ...command, alternatives: [["runs", "debug"]] };
  assertEquals(parseCall(either, ["--runs", "5"])?.value("runs"), "5");
  const fault = "Cannot use --runs with --debug. Leave out one of them";
  assertThrows(() => parseCall(either, ["--debug", "--runs=5"]), UsageError, fault);
  const twice = ["-runs=5", "--runs", "6"];
  assertThrows(() => parseCall(command, twice), UsageError, 'Cannot use --runs with "5" and "6"');
  assertEquals(parseCall({ ...command, takesLastValue: true }, twice)?.value("runs"), "6");
  assertEquals(parseCall(command, ["--runs=5", "--runs=5"])?.value("runs"), "5");
  assertEquals(parseCall(command, ["--runs=5", "--", "--runs=6"])?.value("runs"), "5");
});

Deno.test("parseCall: refuses to write an SVG under the name of a PNG, or to the file that the command reads", () => {
  const draws = { ...command, flags: { "--out FILE": "Output" } };
  assertEquals(parseCall(draws, ["a.json", "--out=b.json"])?.value("out"), "b.json");
  const fault = 'Cannot use "./a.json" for --out as well. Name another file';
  assertThrows(() => parseCall(draws, ["a.json", "--out=./a.json"]), UsageError, fault);
  assertThrows(() => parseCall(draws, ["b.json", "--out=a.png"]), UsageError, "Pictures are SVG");
});

Deno.test("parseCall: refuses what would break its parser, or take it very long", () => {
  for (const arg of ["-_", "-h_", "--_", "--_=1", "-hx", "-5", `-${"1e9".repeat(7000)}x`]) {
    assertThrows(() => parseCall(command, [arg]), UsageError, "Unknown flag -");
  }
  assertThrows(() => parseCall(command, ["-rums=5"]), UsageError, "Did you mean --runs");
  assertThrows(() => parseCall(command, ["-5"]), UsageError, "put -- before it");
  assertEquals(parseCall(command, ["--", "-5"])?.operands, ["-5"]);
});

Deno.test("parseCall: refuses a flag with a typographic dash, unless it comes after --", () => {
  for (const word of ["\u2013runs", "\u2014debug", "\u2212\u2212runs=5", "-\u2013debug"]) {
    assertThrows(() => parseCall(command, [word]), UsageError, "begins with a typographic dash");
    assertEquals(parseCall(command, ["--", word])?.operands, [word]);
  }
  assertEquals(parseCall(command, ["\u2014 a quote"])?.operands, ["\u2014 a quote"]);
});

Deno.test("parseCall: joins the values of a repeatable flag", () => {
  const repeating = { ...command, repeatable: ["runs"], aliases: { r: "runs" } };
  const runs = (...args: string[]) => parseCall(repeating, args)?.value("runs");
  assertEquals(runs("-r", "1", "--runs=2"), "1,2");
  assertEquals([runs("--runs", "1"), runs()], ["1", undefined]);
});

Deno.test("parseCall: says that the folder has no default grid", () => {
  const status: Command = { ...command, synopsis: "GRID", operands: [1, 1], hasDefaultGrid: true };
  assertThrows(() => parseCall(status, []), UsageError, "GRID; this folder has no grid.json");
});
