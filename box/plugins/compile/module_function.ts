// Compiles a script to a function that the runner calls. As in tsx, esbuild turns it into CommonJS.
// The function is a generator that yields for each static import, so that the runner can wait there.

import { runInThisContext } from "node:vm";
import type { TransformOptions } from "esbuild";
import type { Resolver } from "../resolver.ts";
import { atEnd, atStart, type Edit, edited } from "./edits.ts";
import { inputOf } from "./script.ts";
import { isFunction, nameOf, type Node, nodesBelow, nodesOf } from "./syntax.ts";

/** The parameters of a module's function. The last two stand for `import.meta` and `import()`. */
const parameters = "exports, require, module, __filename, __dirname, ovid$meta, ovid$i";

/** A last import that each script gets. esbuild moves all imports to the top, so the script's own code follows it. */
export const endOfImports = "ovid:end";

/** Precedes the specifier of an import with a `type`, which CommonJS cannot express. */
export const typePrefix = /^ovid:(text|bytes):/;

/** One static import. */
export interface StaticImport {
  readonly specifier: string;
  /** The names that the script's code reads. */
  readonly used: readonly string[];
  /** The names that it only exports again, each after the name that it gives them. Any may be a type. */
  readonly passed: readonly (readonly [alias: string, name: string])[];
  /** `star` is `export *`. `whole` has a default or a namespace, and `named` only names. */
  readonly kind: "star" | "whole" | "named";
}

export interface ModuleFunction {
  /** A function expression with {@linkcode parameters}, which returns the generator function. No line has moved. */
  readonly code: string;
  readonly imports: readonly StaticImport[];
  readonly hasEsExports: boolean;
  /** Whether it awaits at its top level, so that its generator is asynchronous. */
  readonly isAsync: boolean;
}

const dynamicImport = /\bimport\s*\(/;

/** The function of a JavaScript file of CommonJS, which needs no compiler. */
export function commonJsFunction(file: string, text: string): ModuleFunction {
  const nodes = dynamicImport.test(text) ? nodesOf(file, text) : [];
  const code = wrapped(edited(text, nodes.flatMap(importEdits)), "function*");
  return { code, imports: [], hasEsExports: false, isAsync: false };
}

/** The arguments of esbuild's `transform` for any other script. */
export function transformOf(
  file: string,
  resolver: Resolver,
  target: string,
): [text: string, options: TransformOptions] {
  const text = resolver.requireText(file);
  const sign = new RegExp(`${dynamicImport.source}|\\bawait\\b|\\bwith\\s*\\{`);
  const { nodes, edits, options } = inputOf(file, text, resolver, sign);
  const topLevel = nodes[0] ? nodesBelow(nodes[0], (node) => !isFunction(node)) : [];
  const awaits = topLevel.flatMap((node) => awaitEdits(node, text));
  const code = edited(text, [...awaits, ...nodes.flatMap(importEdits), ...edits]);
  return [`${code}\nimport "${endOfImports}";`, {
    ...options,
    format: "cjs",
    target,
    charset: "utf8",
    define: { "import.meta": "ovid$meta" },
    sourcemap: "external",
    sourcesContent: false,
  }];
}

function importEdits(node: Node): Edit[] {
  if (node.type === "ImportExpression") return [atStart(node, "ovid$i", "import".length)];
  if (!("attributes" in node) || !("source" in node) || !node.source) return [];
  const type = node.attributes?.find((each) => nameOf(each) === "type")?.value.value;
  return type === "text" || type === "bytes" ? [atStart(node.source, `ovid:${type}:`, 0, 1)] : [];
}

/** Replaces a top-level `await`, which esbuild refuses in CommonJS, by a marker that {@linkcode withAwaits} undoes. */
function awaitEdits(node: Node, text: string): Edit[] {
  const lengthOf = (start: RegExp) => start.exec(text.slice(node.start ?? 0))?.[0].length;
  if (node.type === "AwaitExpression") {
    return [atStart(node, "ovid$(", lengthOf(/^await ?/)), atEnd(node, ").ovid$")];
  }
  if (node.type === "ForOfStatement" && node.await) {
    const head = atStart(node, "for", lengthOf(/^[^(]*await/));
    return [head, atStart(node.right, "ovid$of("), atEnd(node.right, ")")];
  }
  const isUsing = node.type === "VariableDeclaration" && node.kind === "await using";
  return isUsing ? [atStart(node, "ovid$using;", "await".length)] : [];
}

function withAwaits(code: string): string {
  return code.replaceAll(/\.ovid\$(?!\w)/g, ")     ").replaceAll("ovid$(", "(await(")
    .replaceAll(/\bfor \(((?:(?!\bfor \()[^])*?) of ovid\$of\(/g, "for await ($1 of (")
    .replaceAll(/ovid\$using;(\s*)using\b/g, "$1await using");
}

/** Splits esbuild's output into its own first lines, with the imports and exports, and the script's code. */
export function headAndBody(code: string): [head: string, body: string] {
  const end = code.indexOf("\n", code.indexOf(`require("${endOfImports}")`));
  return [code.slice(0, end), code.slice(end)];
}

/**
 * The function of an ES module.
 *
 * @param code esbuild's output for {@linkcode transformOf} of the script with this `text`.
 */
export function esFunction(code: string, text: string): ModuleFunction {
  const [head, written] = headAndBody(code);
  const body = withAwaits(written);
  const isAsync = body !== written;
  // esbuild writes an imported name as `import_lib.name`. The script's own strings may look the same.
  const uses = body.matchAll(/\b(import_[\w$]+)\.([\p{IDC}$]+)/gu);
  const read = Map.groupBy(uses.filter(([use]) => !text.includes(use)), ([, from]) => from);
  const getters = head.matchAll(/([\p{IDC}$]+): \(\) => ([\w$]+)\.([\p{IDC}$]+)/gu);
  const passed = Map.groupBy(getters, ([, , from]) => from);
  const statements = head.matchAll(
    /^(?:var (\S+) = )?\S*?(?:\w+, )?\brequire\((".*"|'.*'|`.*`)\)/gm,
  );
  const imports = Array.from(statements, ([statement, variable, literal = ""]): StaticImport => ({
    specifier: runInThisContext(literal),
    used: [...new Set(read.get(variable)?.map(([, , name = ""]) => name))],
    passed: passed.get(variable)?.map(([, alias = "", , name = ""]) => [alias, name]) ?? [],
    kind: variable === undefined ? "star" : statement.includes("__toESM(") ? "whole" : "named",
  }));
  // esbuild's `__toESM` copies the names that a module has so far, so the runner makes namespaces itself.
  const yielding = head.replaceAll("__toESM(require(", "Object (require(")
    .replaceAll(/(?<=[ (])require\((?=["'`])/g, "(yield  ");
  return {
    code: wrapped(yielding + body, isAsync ? "async function*" : "function*", '"use strict";'),
    imports,
    hasEsExports: head.includes("module.exports = __toCommonJS(") || !/\bexports\b/.test(body),
    isAsync,
  };
}

/** Wraps a script in its module function. Its declarations get an inner function, so they may shadow the parameters. */
function wrapped(code: string, kind: string, directive = ""): string {
  return `(function (${parameters}) { return ${kind} () { ${directive}${
    code.replace(/^#!/, "//")
  }\n} })`;
}
