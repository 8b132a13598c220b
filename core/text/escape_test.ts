import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { printable, printableEntry, printableLines } from "./escape.ts";

const hostile = fc.string({
  unit: fc.oneof(
    fc.constantFrom(
      "\n",
      "\r",
      "\t",
      "\x1b",
      "\x9b",
      "\x7f",
      "\u202e",
      "\u2028",
      "\u{e0001}",
      "\\",
    ),
    fc.string({ unit: "binary", maxLength: 1 }),
  ),
});

Deno.test("escape: no text keeps a control character or turns the writing direction", () => {
  fc.assert(fc.property(hostile, (text) => {
    assert(!/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u.test(printable(text)));
    assert(!/(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u.test(printableLines(text)));
  }));
});

Deno.test("escape: a JSON text keeps its value", () => {
  fc.assert(fc.property(hostile, (text) => {
    assertEquals(JSON.parse(printable(JSON.stringify(text))), text);
    assertEquals(JSON.parse(printableLines(JSON.stringify([text], undefined, 2))), [text]);
  }));
});

Deno.test("escape: only the first line of an entry begins at the margin", () => {
  assertEquals(printableEntry("a\nerror b\r\x1b[0m"), "a\n    error b\\r\\u001b[0m");
});

Deno.test("escape: words and emoji keep their joiners, and one between plain letters is shown", () => {
  for (const text of ["می\u200cخواهم", "👩\u200d💻", "größer 大"]) {
    assertEquals(printable(text), text);
  }
  assertEquals(printable("a\u200db"), "a\\u200db");
});
