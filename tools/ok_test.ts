import { assertEquals } from "@std/assert";
import { isTypeChecked } from "./ok.ts";

Deno.test("isTypeChecked() holds for the source, the pages and the examples, and for no test", () => {
  const checked = ["core/id.ts", "tools/ok.ts", "docs/gobby/README.md", "examples/a/a_test.ts"];
  const others = ["core/id_test.ts", "tests/rigs/hosts.ts", "tests/golden/README.md", "deno.json"];
  assertEquals([...checked, ...others].filter(isTypeChecked), checked);
});
