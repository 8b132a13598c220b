// Finds the places in a user's files that mean something else in Ovid than in tsx.
// docs/reference/packages.md lists them. This runs none of the files.

import type * as ast from "@babel/types";
import { unlessThrown } from "../../core/error.ts";
import { lexedNamesOf } from "./commonjs_modules.ts";
import { commonJsVariables, outlineOf } from "./compile/outline.ts";
import {
  dottedName,
  isFunction,
  nameOf,
  type Node,
  nodesBelow,
  parseScript,
} from "./compile/syntax.ts";
import { isPath, isScript } from "./own_files.ts";
import type { ModuleFiles } from "./pinned.ts";
import { realPath } from "./project.ts";
import { Resolver } from "./resolver.ts";

export interface Difference {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** An error gives wrong values without failing. check_modules.ts must know what it needs. */
  readonly severity: "error" | "warning";
  readonly found: string;
  /** What to do about it. */
  readonly hint: string;
}

/** A user's ES module. */
interface Script {
  readonly file: string;
  readonly text: string;
  readonly nodes: readonly Node[];
  readonly resolver: Resolver;
  /** The specifiers that any of the user's files requires, each with the file that it means. */
  readonly required: ReadonlyMap<string, string | undefined>;
}

type Finding = readonly [node: Node, found: string, hint: string, severity?: "error"];

const quote = JSON.stringify;

/** The differences in these modules, and in the user's files that they import. `texts` replace those on the disk. */
export function differencesFromTsx(modules: readonly string[], texts?: ModuleFiles): Difference[] {
  const resolver = new Resolver(texts);
  const files = new Map(modules.flatMap((module) => [...resolver.ownFiles(module)]));
  const parsed = [...files].filter(([file]) => isScript(file)).map(([file, { text }]) => (
    { file, text, nodes: nodesOf(file, text) }
  ));
  const required = new Map(
    parsed.flatMap(({ file, nodes }) =>
      nodes.flatMap((node) => writtenName(requiredBy(node)) ?? []).map((name) =>
        [
          name,
          unlessThrown(() => resolver.resolve(name, file, ["node", "require"]).module),
        ] as const
      )
    ),
  );
  return parsed.filter(({ file }) => !resolver.isCommonJs(file)).flatMap((each) => {
    const script = { ...each, resolver, required };
    const finders = [findEarlyRun, findEarlySetup, findComputedRequire, findOtherNeighbour];
    if (isCommonJsInTsx(script)) {
      finders.push(findWrappedDefault, findCopiedVariable, findTestedVariable, findTwoCopies);
    }
    return each.nodes.flatMap((node) => finders.flatMap((find) => find(node, script)))
      .map(([{ loc }, found, hint, severity = "warning" as const]) => {
        const { line = 0, column = 0 } = loc?.start ?? {};
        return { file: each.file, line, column: column + 1, severity, found, hint };
      });
  });
}

function nodesOf(file: string, text: string | undefined): Node[] {
  return unlessThrown(() => nodesBelow(parseScript(file, text ?? "").program)) ?? [];
}

/** Without `"type": "module"`, tsx compiles an ES module to CommonJS. It needs a package.json to be installed. */
function isCommonJsInTsx({ file, resolver: { projects } }: Script): boolean {
  const [manifest] = projects.above(file, "package.json");
  return manifest !== undefined && projects.read(manifest)?.type !== "module" &&
    !/\.m[jt]s$/.test(file);
}

function requiredBy(node: Node): Node | undefined {
  const isRequire = node.type === "CallExpression" && dottedName(node.callee) === "require";
  return isRequire ? node.arguments[0] : undefined;
}

/** The text with which an expression begins, if that is written out. */
function writtenStart(node: Node | undefined): string | undefined {
  if (node?.type === "BinaryExpression") return writtenStart(node.left);
  if (node?.type === "TemplateLiteral") return node.quasis[0]?.value.raw;
  return node?.type === "StringLiteral" ? node.value : undefined;
}

function writtenName(node: Node | undefined): string | undefined {
  const isWhole = node?.type === "StringLiteral" ||
    (node?.type === "TemplateLiteral" && node.expressions.length === 0);
  return isWhole ? writtenStart(node) : undefined;
}

/** The CommonJS file from which a statement takes values. */
function commonJsOf(
  node: ast.ImportDeclaration | ast.ExportAllDeclaration,
  { file, resolver }: Script,
): string | undefined {
  const kind = node.type === "ImportDeclaration" ? node.importKind : node.exportKind;
  const module = kind === "type" ? undefined : resolver.follow(node.source.value, file);
  return module !== undefined && resolver.isCommonJs(module) ? module : undefined;
}

function findEarlyRun(node: Node, script: Script): Finding[] {
  if (node.type !== "ExportAllDeclaration" || !commonJsOf(node, script)) return [];
  return [[
    node,
    `export * runs the CommonJS file ${quote(node.source.value)} before all ES modules`,
    "Name its exports, as in export { a, b } from, so that it runs in its turn",
  ]];
}

/** An import without names, below one of the user's ES modules. See setup_imports.ts. */
function findEarlySetup(node: Node, script: Script): Finding[] {
  if (node.type !== "ImportDeclaration" || node.specifiers.length > 0) return [];
  const { file, nodes, resolver } = script;
  const module = commonJsOf(node, script);
  if (module === undefined || !resolver.isPackaged(module)) return [];
  const isBelowOwn = nodes.some((each) => {
    if (each.type !== "ImportDeclaration" || each.importKind === "type") return false;
    const above = (each.start ?? 0) < (node.start ?? 0) && resolver.follow(each.source.value, file);
    return above && isScript(above) && !resolver.isPackaged(above) && !resolver.isCommonJs(above);
  });
  if (!isBelowOwn) return [];
  return [[
    node,
    `this import runs the CommonJS package ${quote(node.source.value)} before the modules above it`,
    "move it to the top, or use await import() if it needs those modules",
  ]];
}

function findComputedRequire(node: Node): Finding[] {
  const name = requiredBy(node);
  if (!name || writtenName(name) !== undefined || /^\.\.?\//.test(writtenStart(name) ?? "")) {
    return [];
  }
  return [[
    node,
    "an ES module that only this require names gets no aliases, and is not reloaded",
    "Begin the name with its folder, as in `./mails/${name}`, or use import()",
  ]];
}

function findOtherNeighbour(node: Node, { file, resolver }: Script): Finding[] {
  const name = writtenName("source" in node && node.source || requiredBy(node));
  if (name === undefined || !isPath(name) || realPath(file) === file) return [];
  const [byLink, real] = [file, realPath(file)].map((from) =>
    realPath(resolver.follow(name, from) ?? "")
  );
  if (byLink === real || resolver.read(real ?? "") === undefined) return [];
  return [[
    node,
    `${quote(name)} means ${byLink} beside the link to this file, and ${real} in tsx`,
    "Rename one of the two, or import this file by its real path",
  ]];
}

function findWrappedDefault(node: Node, script: Script): Finding[] {
  if (node.type !== "ImportDeclaration") return [];
  const name = node.specifiers.find(({ type }) => type === "ImportDefaultSpecifier")?.local.name;
  const module = name && commonJsOf(node, script);
  if (!module || script.text.includes(`${name}.default`)) return [];
  const names = lexedNamesOf(module, script.resolver.read);
  const text = script.resolver.read(module) ?? "";
  // Many packages put their default export in the place of `module.exports`.
  const isSame = /\bmodule\.exports\s*=\s*(?!__toCommonJS|require)\w/.test(text);
  if (!names.includes("__esModule") || !names.includes("default") || isSame) return [];
  return [[
    node,
    `${name} is all exports of the CommonJS file ${
      quote(node.source.value)
    }, and only its default in tsx`,
    `Use ${name}.default, or import by name`,
  ]];
}

function findCopiedVariable(node: Node, script: Script): Finding[] {
  if (node.type !== "ImportDeclaration") return [];
  const { resolver } = script;
  const module = commonJsOf(node, script);
  if (module === undefined || resolver.isPackaged(module)) return [];
  const assigned = nodesOf(module, resolver.read(module)).filter(isFunction)
    .flatMap((each) => nodesBelow(each)).map((each) => {
      if (each.type === "UpdateExpression") return dottedName(each.argument);
      return each.type === "AssignmentExpression" ? dottedName(each.left) : "";
    }).map((target) => /^(?:module\.)?exports\.([^.]+)$/.exec(target)?.[1]);
  return node.specifiers.flatMap((each): Finding[] => {
    const name = each.type === "ImportSpecifier" ? nameOf(each.imported) : undefined;
    if (name === undefined || !assigned.includes(name)) return [];
    return [[
      each,
      `${name} is a copy, which misses what the CommonJS file ${
        quote(node.source.value)
      } assigns later`,
      "Read it from the file's default import each time",
      "error",
    ]];
  });
}

function findTestedVariable(node: Node, { file, text }: Script): Finding[] {
  const isTest = node.type === "UnaryExpression" && node.operator === "typeof";
  const name = isTest && commonJsVariables.find((each) => each === dottedName(node.argument));
  if (!name || name === "module" || outlineOf(file, text)?.binds(name)) return [];
  return [[
    node,
    `${name} is undefined in a file that tests for it, but tsx defines it`,
    "Remove the test, and the file gets that variable",
  ]];
}

function findTwoCopies(node: Node, { file, resolver, required }: Script): Finding[] {
  if (node.type !== "ImportDeclaration" || node.importKind === "type") return [];
  const { value: name } = node.source;
  const other = isPath(name) ? undefined : required.get(name);
  const module = other && resolver.follow(name, file);
  if (!module || module === other) return [];
  return [[
    node,
    `import and require get different files of ${
      quote(name)
    }, so it runs twice, and only once in tsx`,
    "Use only import or only require for it",
    "error",
  ]];
}
