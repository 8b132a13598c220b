// The top level of a user's modules: their variables, what each name means, and the order in which
// they run.

import { fromFileUrl } from "@std/path";
import { unlessThrown } from "../../../core/error.ts";
import {
  isFunction,
  isMember,
  nameOf,
  type Node,
  nodesBelow,
  parseScript,
} from "../compile/syntax.ts";
import { isPath, isScript } from "../own_files.ts";
import type { ModuleFiles } from "../pinned.ts";
import { boundBy, isErased, isVar, type Outline, outlineOf, withoutCasts } from "./outline.ts";

/** A piece of code, and the module in which its outer names are looked up. */
export interface ModuleCode {
  readonly node: Node;
  readonly module: Module;
}

export interface ModuleVariable {
  readonly kind: "variable";
  readonly name: string;
  /** The code that gives the variable its value. TypeScript merges several declarations. */
  readonly declarations: ModuleCode[];
  /** Whether it keeps the value of the node of its only declaration. */
  isConstant: boolean;
}

/** What a name means. `unknown` stands for whatever the texts do not show. */
export type NameReferent =
  | ModuleVariable
  | { readonly kind: "namespace"; readonly module: Module }
  | { readonly kind: "ovid" | "zod" | "package" | "global"; readonly name: string }
  | { readonly kind: "unknown" };

/** A name in another module, or `*` for all of it. Without `from`, a name in the same module. */
interface Link {
  readonly from?: string | undefined;
  readonly name: string;
}

export interface Module {
  readonly path: string;
  /** The top-level statements; empty if the file is not a script. */
  readonly statements: readonly Node[];
  readonly outline: Outline;
  readonly variables: Map<string, ModuleVariable>;
  readonly imports: Map<string, Link>;
  readonly exports: Map<string, Link>;
}

const unknown: NameReferent = { kind: "unknown" };
const ovidMain = unlessThrown(() => fromFileUrl(new URL("../../../mod.ts", import.meta.url)));

/** The globals through which code can reach variables without naming them. */
const backDoors = ["eval", "require", "module", "exports"];

export class Modules {
  /** All modules, the entry module first. */
  readonly all: readonly Module[];
  readonly #files: ModuleFiles;
  readonly #byPath = new Map<string | undefined, Module>();

  /** @throws {SyntaxError} if a script cannot be parsed. */
  constructor(first: string, files: ModuleFiles) {
    this.#files = files;
    const paths = new Set<string | undefined>([first]);
    for (const path of paths) {
      const file = files.get(path ?? "");
      if (path === undefined || file === undefined || path === ovidMain) continue;
      this.#byPath.set(path, moduleOf(path, file.text));
      for (const imported of file.imports.values()) paths.add(imported);
    }
    this.all = [...this.#byPath.values()];
  }

  /** What an identifier means at the top level of a module, or a member of a namespace. */
  referentOf({ node: written, module }: ModuleCode): NameReferent {
    const node = withoutCasts(written);
    if (node.type === "Identifier") return this.#lookUp(module, { name: node.name }, new Set());
    if (!isMember(node)) return unknown;
    const owner = this.referentOf({ node: node.object, module });
    const name = nameOf(node);
    if (owner.kind !== "namespace" || name === undefined) return unknown;
    const member = this.exportOf(owner.module, name);
    // A call would pass the namespace as `this`.
    const usesThis = ({ node }: ModuleCode) =>
      isFunction(node) && outlineOf(node).types.has("ThisExpression");
    return member.kind === "variable" && member.declarations.some(usesThis) ? unknown : member;
  }

  exportOf(module: Module, name: string, seen = new Set<Link | Node>()): NameReferent {
    if (!isScript(module.path)) return module.variables.get("default") ?? unknown;
    const link = module.exports.get(name);
    if (link !== undefined) return this.#lookUp(module, link, seen);
    const found = module.statements.flatMap((star) => {
      if (star.type !== "ExportAllDeclaration" || seen.has(star)) return [];
      return this.#lookUp(module, { from: star.source.value, name }, seen.add(star));
    });
    // A package may lack the name.
    return found.find(({ kind }) => kind === "variable" || kind === "namespace") ??
      found.find(({ kind }) => kind !== "unknown") ?? unknown;
  }

  /** Whether a specifier names something other than Ovid, zod or a file of the user. */
  isPackage(module: Module, from: string): boolean {
    return this.#lookUp(module, { from, name: "*" }, new Set()).kind === "package";
  }

  /**
   * The modules that run when the first one is imported, in their order.
   *
   * @param dropsUnused Whether an import is dropped if none of its names is used, as TypeScript may do.
   */
  inOrder(dropsUnused: boolean): Module[] {
    const begun = new Set<Module>();
    const run = (module: Module | undefined): Module[] => {
      if (module === undefined || begun.has(module)) return [];
      begun.add(module);
      const used = new Set(module.outline.outerNames.map(({ name }) => name));
      for (const { from, name } of module.exports.values()) if (from === undefined) used.add(name);
      const imported = module.statements.flatMap((statement) => {
        const from = specifierOf(statement);
        if (from === undefined) return [];
        const names = statement.type === "ImportDeclaration" ? statement.specifiers : [];
        const isUnused = names.length > 0 && !names.some(({ local }) => used.has(local.name));
        return dropsUnused && isUnused ? [] : run(this.#byPath.get(this.#pathOf(module, from)));
      });
      return [...imported, module];
    };
    return run(this.all[0]);
  }

  #pathOf({ path }: Module, specifier: string): string | undefined {
    return this.#files.get(path)?.imports.get(specifier);
  }

  #lookUp(module: Module, link: Link, seen: Set<Link | Node>): NameReferent {
    const { from, name } = link;
    if (seen.has(link)) return unknown;
    seen.add(link);
    if (from === undefined) {
      const imported = module.imports.get(name);
      if (imported !== undefined) return this.#lookUp(module, imported, seen);
      return module.variables.get(name) ??
        (backDoors.includes(name) ? unknown : { kind: "global", name });
    }
    const path = this.#pathOf(module, from);
    const other = this.#byPath.get(path);
    if (other !== undefined) {
      return name === "*" ? { kind: "namespace", module: other } : this.exportOf(other, name, seen);
    }
    if (from === "ovid" || (path !== undefined && path === ovidMain)) return { kind: "ovid", name };
    if (path !== undefined || isPath(from)) return unknown;
    return { kind: /^zod(\/|$)/.test(from) ? "zod" : "package", name: `${from} ${name}` };
  }
}

function moduleOf(path: string, text: string): Module {
  const body: Node[] = isScript(path) ? parseScript(path, text).program.body : [];
  const statements = body.filter((statement) => !isErased(statement));
  // The lists of imports and exports use no variable.
  const code = statements.flatMap((each) =>
    "specifiers" in each ? Reflect.get(each, "declaration") ?? [] : each
  );
  const outline = outlineOf({ type: "Program", body: code } as Node);
  const module: Module = {
    path,
    statements,
    outline,
    variables: new Map(),
    imports: new Map(),
    exports: new Map(),
  };
  if (!isScript(path)) declare(module, "default", { type: "StringLiteral", value: text }, false);
  for (const statement of statements) addStatement(module, statement);
  return module;
}

/** The module that a statement imports or exports from. */
const specifierOf = (statement: Node): string | undefined =>
  "source" in statement && statement.source ? nameOf(statement.source) : undefined;

function addStatement(module: Module, statement: Node): void {
  const from = specifierOf(statement);
  for (const each of "specifiers" in statement ? statement.specifiers ?? [] : []) {
    if (isErased(each)) continue;
    const own = "imported" in each
      ? each.imported
      : each.type === "ExportSpecifier"
      ? each.local
      : undefined;
    const name = own ? nameOf(own) ?? "" : each.type.includes("Default") ? "default" : "*";
    if ("exported" in each) module.exports.set(nameOf(each.exported) ?? "", { from, name });
    else module.imports.set(each.local.name, { from, name });
  }
  const isExport = "declaration" in statement;
  const node: Node = (isExport && statement.declaration) || statement;
  const names = node.type.endsWith("Declaration") ? boundBy(node).map(({ name }) => name) : [];
  if (statement.type === "ExportDefaultDeclaration" && !isErased(node)) {
    module.exports.set("default", { name: names[0] ?? "default" });
    if (names.length === 0) declare(module, "default", node, true);
  } else if (isExport) {
    for (const name of names) module.exports.set(name, { name });
  }
  if (node.type !== "VariableDeclaration") {
    for (const name of names) declare(module, name, node, true);
    const hoisted = nodesBelow(node, (each) => !isFunction(each)).filter(isVar).flatMap(boundBy);
    for (const { name } of hoisted) declare(module, name, node, false);
    return;
  }
  for (const declarator of node.declarations) {
    const value = declarator.id.type === "Identifier" && node.kind === "const" && declarator.init;
    for (const { name } of boundBy(declarator)) {
      declare(module, name, value || declarator, Boolean(value));
    }
  }
}

function declare(module: Module, name: string, node: Node, isConstant: boolean): void {
  const variable = module.variables.getOrInsert(name, {
    kind: "variable",
    name,
    declarations: [],
    isConstant,
  });
  if (variable.declarations.push({ node: withoutCasts(node), module }) > 1) {
    variable.isConstant = false;
  }
}
