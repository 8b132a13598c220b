import { assertEquals, assertThrows } from "@std/assert";
import { isOvidsFailure } from "./uncaught.ts";
import { assert } from "../../core/error.ts";

Deno.test("isOvidsFailure() holds for assertions, and for stacks with only Ovid's code", () => {
  const [own, users, system] = [
    import.meta.resolve("../../box/box.ts"),
    "file:///shop/bank.ts",
    "node:net",
  ];
  const at = (message: string, ...files: string[]) =>
    Object.assign(new Error(message), {
      stack: [message, ...files.map((file) => `    at f (${file}:1:2)`)].join("\n"),
    });
  const assertion = assertThrows(() => assert(false, "x"));
  assertion.stack = at("x", own, users).stack;
  const ours = [at("x", system, own), assertion];
  const others = [
    at("x", system),
    at("Broken belief: x", own, users),
    at("x", own, "blob:null/1"),
    "text",
    undefined,
  ];
  assertEquals([...ours, ...others].filter(isOvidsFailure), ours);
});
