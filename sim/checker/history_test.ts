import { assertEquals, assertThrows } from "@std/assert";
import { parseHistory } from "./history.ts";

Deno.test("parseHistory() skips a byte order mark, and refuses numbers that it would round", () => {
  const line = (value: string) =>
    `{"client":"a","operation":{"f":"write","value":${value}},"invokeUs":1}\r\n`;
  const [call] = parseHistory(`\uFEFF${line('"9007199254740993"')}`, "h");
  assertEquals(call?.operation, { f: "write", value: "9007199254740993" });
  assertThrows(() => parseHistory(line("9007199254740993"), "h"), SyntaxError, "line 1 has a num");
});
