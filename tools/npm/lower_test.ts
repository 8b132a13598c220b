import { assertEquals, assertThrows } from "@std/assert";
import ts from "typescript";
import { ROOT } from "../files.ts";
import { Lowering } from "./lower.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** Each gives the same with and without ponyfills. */
const expressions = [
  "[...Map.groupBy([1, 2, 3], (n, index) => (n + index) % 3)]",
  "Object.groupBy([1, 2, 3], (n) => n % 2)",
  '["a.b", "1(", "-\\n😀"].map((text) => new RegExp(`^${RegExp.escape(text)}$`, "u").test(text))',
  "[new Map([[1, undefined]]).getOrInsert(1, undefined), new Map().getOrInsertComputed(1, String)]",
  "[1, 2, 3, 4, 5].values().filter((n) => n > 1).map((n, index) => n * index).drop(1).take(2).toArray()",
  "[[1].values().take(0).toArray(), [1, 2].values().flatMap((n) => [n, n]).toArray()]",
  "[[0].values().find((n) => n === 0), [0].values().some((n) => n === 0), [0].values().every(Boolean)]",
  "[...new Set([3, 2, 1]).intersection(new Set([1, 2])), ...new Set([2, 1]).union(new Set([3]))]",
  "[...new Set([1, 2]).difference(new Set([1])), new Set([1]).isSubsetOf(new Set([1, 2]))]",
  "[new Set([1]).isSupersetOf(new Set([1, 2])), new Set([1]).isDisjointFrom(new Set([2]))]",
  "[undefined, [7]].map((list) => list?.values().take(1).toArray().length)",
  "[[5, 2].values().reduce((a, b, at) => a - b * at), [5, 2].values().reduce((a, b) => a - b, 1)]",
  "new Uint8Array([1, 255]).toHex()",
  "Array.fromAsync([Promise.resolve(1), 2], (n) => n + 1)",
  "(({ promise, resolve }) => (resolve(1), promise))(Promise.withResolvers())",
];

const lacking = [
  "new Uint8Array().toBase64()",
  "Promise.try(() => 1)",
  "Temporal.Now.instant()",
  "[1].values().forEach(String)",
  "new DisposableStack()",
  "Map.prototype.getOrInsert.call(new Map(), 1, 2)",
  "(({ take }) => take)([1].values())",
];

const pathOf = (index: number) => `${ROOT}core/sample${index}.ts`;
const texts = [...expressions, ...lacking].map((each) => `export default ${each};`);
const options = { lib: ["lib.esnext.d.ts"], strict: true, types: [] };
const host = ts.createCompilerHost(options);
const { readFile } = host;
host.readFile = (path) => texts.find((_, index) => path === pathOf(index)) ?? readFile(path);
const lowering = new Lowering(
  ts.createProgram(texts.map((_, index) => pathOf(index)), options, host),
);

slow.test("a source that is lowered for Node 20 gives the same values", async () => {
  const ponyfills = await import("./node/ponyfills.ts");
  for (const [index, expression] of expressions.entries()) {
    const [line = ""] = lowering.lower(pathOf(index)).split("\n");
    // The static members are the bundler's part.
    const lowered = line.replace("export default", "return")
      .replaceAll(/\b[A-Z]\w+\.\w+/g, (name) => name in ponyfills ? `ponyfills["${name}"]` : name);
    assertEquals(lowered.includes("ponyfills"), true, expression);
    assertEquals(
      await new Function("ponyfills", lowered)(ponyfills),
      await new Function(`return ${expression}`)(),
      expression,
    );
  }
});

Deno.test("a source that uses anything else that Node 20 lacks is refused, with its line", () => {
  for (const index of lacking.keys()) {
    const lower = () => lowering.lower(pathOf(expressions.length + index));
    assertThrows(lower, Error, ".ts:1 uses ", lacking[index]);
  }
});
