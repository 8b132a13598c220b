import { assertEquals } from "@std/assert";
import { parseHistoryFile } from "./history_file.ts";
import { findInitialValues } from "./initial_values.ts";
import { translate } from "./known_models.ts";

/** Each call ends before the next begins, and is written as `f`, its value, and its result. */
function valuesFor(...calls: (readonly [string, string, string?])[]): Record<string, string> {
  const text = calls.map(([f, value, result = value]) =>
    `0 :invoke :${f} ${value}\n0 :ok :${f} ${result}`
  ).join("\n");
  const { model, calls: translated } = translate([...parseHistoryFile(text, "h").lines.keys()]);
  return Object.fromEntries(findInitialValues([...translated.keys()], model));
}

Deno.test("findInitialValues() finds the value that a read or a cas saw first", () => {
  assertEquals(valuesFor(["read", "nil", "0"], ["write", "1"], ["read", "nil", "1"]), { "": "0" });
  assertEquals(valuesFor(["cas", "[7 8]"], ["read", "nil", "8"]), { "": "7" });
  assertEquals(valuesFor(["get", "nil", '"a"'], ["append", '"b"']), { "": '"a"' });
  assertEquals(valuesFor(["read", "nil", "5"], ["add", "1"], ["read", "nil", "6"]), { "": "5" });
});

Deno.test("findInitialValues() names only the keys that need a value", () => {
  const found = valuesFor(
    ["read", "[1 nil]", "[1 0]"],
    ["write", "[2 4]"],
    ["read", "[2 nil]", "[2 4]"],
    ["read", "[3 nil]", "[3 9]"],
  );
  assertEquals(found, { 1: "0", 3: "9" });
});

Deno.test("findInitialValues() finds nothing if a history has another fault too", () => {
  assertEquals(valuesFor(["read", "nil", "0"], ["write", "1"], ["read", "nil", "0"]), {});
  assertEquals(valuesFor(["read", "nil", "nil"], ["read", "nil", "0"]), {});
  assertEquals(
    valuesFor(["read", "[1 nil]", "[1 0]"], ["write", "[2 4]"], ["read", "[2 nil]", "[2 0]"]),
    {},
  );
});
