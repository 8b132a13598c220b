import { assertEquals } from "@std/assert";
import { throwSiteOf } from "./throw_site.ts";

function errorWith(frames: string[], message = "boom", cause?: unknown): Error {
  const stack = [`Error: ${message}`, ...frames].join("\n    at ");
  return Object.assign(new Error(message, { cause }), { stack });
}

Deno.test("throwSiteOf() names the user's frame, and drops those of Ovid and the runtime", () => {
  const shown = ["get (file:///app/node_modules/a/b.js:1:2)", "pay (file:///app/pay.ts?v=:3:7)"];
  const error = errorWith(["ext:deno_fetch/26_fetch.js:1:1", ...shown, `${import.meta.url}:1:1`]);
  const { place, stack } = throwSiteOf(error);
  assertEquals([place, stack.match(/^at \w+/gm)], ["pay.ts:3:7", ["at get", "at pay"]]);
});

Deno.test("throwSiteOf() follows causes, and skips a stack that a message quotes", () => {
  const cause = errorWith(["file:///app/a%20b.ts:2:1"]);
  const error = errorWith(["file:///app/pay.ts:3:7"], "500\n    at /srv/bank.js:9:9", cause);
  assertEquals(throwSiteOf(error), {
    place: "pay.ts:3:7",
    stack: "at file:///app/pay.ts:3:7\ncaused by an error\nat file:///app/a b.ts:2:1",
  });
});

Deno.test("throwSiteOf() redacts credentials", () => {
  const { stack } = throwSiteOf(errorWith(["https://ann:hunter22@example.com/a.ts:1:2"]));
  assertEquals([stack.includes("hunter22"), stack.endsWith("a.ts:1:2")], [false, true]);
});

Deno.test("throwSiteOf() finds nothing in a value without a readable stack", () => {
  const odd = Object.defineProperty(new Error(), "stack", { get: () => null.stack });
  for (const thrown of ["text", undefined, odd]) assertEquals(throwSiteOf(thrown), undefined);
});
