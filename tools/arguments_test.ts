import { assertEquals, assertThrows } from "@std/assert";
import { UsageError } from "../cli/shell/command.ts";
import { readArguments } from "./arguments.ts";

Deno.test("readArguments() reads what the synopsis lists, and refuses everything else", () => {
  const synopsis = "[--seeds N] [--quick] [PATH ...]";
  const call = readArguments(synopsis, ["--seeds", "7", "--quick", "a", "b"]);
  assertEquals([call.integer("seeds", 1, 9), call.has("quick")], [7, true]);
  assertEquals(call.operands, ["a", "b"]);
  const wrong = [
    [["--sede", "7"], "Unknown flag --sede. Did you mean --seeds?"],
    [["--seeds"], "Cannot use --seeds without a value, expected --seeds N"],
    [["--seeds", "x"], 'Cannot use "x" for --seeds, expected a whole number from 1 to 9'],
  ] as const;
  for (const [args, message] of wrong) {
    assertThrows(() => readArguments(synopsis, args).integer("seeds", 1, 9), UsageError, message);
  }
  assertThrows(
    () => readArguments("[--out FOLDER]", ["dist"]),
    UsageError,
    'Unknown argument "dist", expected [--out FOLDER]',
  );
});
