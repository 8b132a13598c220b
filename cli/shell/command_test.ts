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

Deno.test("parseCall: refuses a flag that another one, or itself, would replace", () => {
  const either = { ...command, alternatives: [["runs", "debug"]] };
  assertEquals(parseCall(either, ["--runs", "5"])?.value("runs"), "5");
  const fault = "Cannot use --runs with --debug, expected one of them";
  assertThrows(() => parseCall(either, ["--debug", "--runs=5"]), UsageError, fault);
  const twice = "Cannot use --runs twice, expected one value";
  assertThrows(() => parseCall(command, ["-runs=5", "--runs", "6"]), UsageError, twice);
  assertEquals(parseCall(command, ["--runs=5", "--", "--runs=6"])?.value("runs"), "5");
});

Deno.test("parseCall: refuses to write an SVG under the name of a PNG, or to the file that the command reads", () => {
  const draws = { ...command, flags: { "--out FILE": "Output" } };
  assertEquals(parseCall(draws, ["a.json", "--out=b.json"])?.value("out"), "b.json");
  const fault = 'Cannot use "./a.json" for --out as well, expected another file';
  assertThrows(() => parseCall(draws, ["a.json", "--out=./a.json"]), UsageError, fault);
  assertThrows(
    () => parseCall(draws, ["b.json", "--out=a.png"]),
    UsageError,
    "such as run.svg",
  );
});

Deno.test("parseCall: refuses what would break its parser, or take it very long", () => {
  for (const arg of ["-_", "-h_", "--_", "--_=1", "-hx", "-5", `-${"1e9".repeat(7000)}x`]) {
    assertThrows(() => parseCall(command, [arg]), UsageError, "Unknown flag -");
  }
  assertThrows(() => parseCall(command, ["-rums=5"]), UsageError, "did you mean --runs");
  assertThrows(() => parseCall(command, ["-5"]), UsageError, "expected -- before it");
  assertEquals(parseCall(command, ["--", "-5"])?.operands, ["-5"]);
});
