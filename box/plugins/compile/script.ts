// Prepares one script for esbuild. The runner and the bundler both use this, so that a file means the same in each.

import type { Loader, TransformOptions } from "esbuild";
import { type Resolver, urlOf } from "../resolver.ts";
import { checkDecorators } from "./decorators.ts";
import { atStart, type Edit } from "./edits.ts";
import { classSign, isTypeScript } from "../compiler_options.ts";
import { nameOf, type Node, nodesOf } from "./syntax.ts";

/** How esbuild reads a script. */
export const loaderOf = (file: string): Loader =>
  `${isTypeScript(file) ? "ts" : "js"}${/\.[jt]sx$/.test(file) ? "x" : ""}`;

export interface ScriptInput {
  /** Its syntax tree; empty unless it may have a class, or matches the caller's pattern. */
  readonly nodes: readonly Node[];
  readonly edits: readonly Edit[];
  readonly options: TransformOptions;
}

/**
 * The edits and options with which esbuild compiles a script.
 * @throws {Error} if its tsconfig.json cannot be read, or contradicts its decorators.
 */
export function inputOf(
  file: string,
  text: string,
  resolver: Resolver,
  sign?: RegExp,
): ScriptInput {
  const { compilerOptions, configs } = resolver.optionsOf(file);
  const nodes = classSign.test(text) || sign?.test(text) ? nodesOf(file, text) : [];
  const config = compilerOptions.experimentalDecorators ? configs[0] : undefined;
  const checks = isTypeScript(file) ? checkDecorators(file, nodes, config, resolver) : [];
  // Libraries name tables and schemas after decorated classes, before any static block runs.
  const keepNames = config !== undefined && checks.length > 0;
  const hasParameterProperties = nodes.some(({ type }) => type === "TSParameterProperty");
  return {
    nodes,
    edits: keepNames ? checks : classNameEdits(nodes),
    options: {
      loader: loaderOf(file),
      sourcefile: urlOf(file),
      logLevel: "silent",
      tsconfigRaw: JSON.stringify({ compilerOptions }),
      // As in Deno, fields get their values after parameter properties.
      supported: { decorators: false, "class-field": !hasParameterProperties },
      keepNames,
    },
  };
}

/**
 * Keeps the names of classes, which esbuild changes. Its `keepNames` would also put calls into
 * functions, whose text could then not run in a browser or a worker.
 */
function classNameEdits(nodes: readonly Node[]): Edit[] {
  const names = new Map<Node | null | undefined, string | undefined>();
  return nodes.flatMap((node) => {
    if (node.type === "VariableDeclarator") names.set(node.init, nameOf(node.id));
    if (node.type === "ExportDefaultDeclaration") names.set(node.declaration, "default");
    if (node.type !== "ClassDeclaration" && node.type !== "ClassExpression") return [];
    const name = node.id?.name ?? names.get(node);
    if (name === undefined || ("declare" in node && node.declare)) return [];
    // A static method or getter may be called `name` too.
    const isAutomatic =
      'typeof globalThis.Object.getOwnPropertyDescriptor(this, "name").value === "string"';
    const rename = `globalThis.Object.defineProperty(this, "name", { value: "${name}" })`;
    return atStart(node.body, `static { if (${isAutomatic}) ${rename} }`, 0, 1);
  });
}
