import { assert, assertEquals, assertRejects } from "@std/assert";
import { testWithChildren } from "../../tests/rigs/children.ts";
import { bundleForBrowser } from "./page.ts";

testWithChildren(
  "bundleForBrowser() leaves out what only boxes need, and refuses what it cannot read",
  async () => {
    const script = await bundleForBrowser('import "node:fs"; export const a: number = 1;');
    assertEquals(/\bimport\b/.test(script), false, script);
    await assertRejects(
      () => bundleForBrowser('import { b } from "https://example.com/b.ts"; b();'),
      Error,
      "Cannot put https://example.com/b.ts into a page, expected a file",
    );
  },
);

testWithChildren("bundleForBrowser() adds what older browsers lack", async () => {
  const script = await bundleForBrowser(
    "export const made = () => new Map([[1, 2]]).getOrInsertComputed(3, (key) => key + 1);",
  );
  const own = Object.getOwnPropertyDescriptor(Map.prototype, "getOrInsertComputed");
  assert(own !== undefined && Reflect.deleteProperty(Map.prototype, "getOrInsertComputed"));
  try {
    const { made } = await import(`data:text/javascript,${encodeURIComponent(script)}`);
    assertEquals(made(), 4);
  } finally {
    Object.defineProperty(Map.prototype, "getOrInsertComputed", own);
  }
});

testWithChildren("bundleForBrowser() leaves out the bundler itself", async () => {
  const script = await bundleForBrowser('export const load = () => import("esbuild");');
  assertEquals(/\bimport\(|child_process/.test(script), false, script);
});
