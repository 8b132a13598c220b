// The syntax trees of a user's modules, with the parent of each node and the variable that each
// name means.

import type * as ast from "@babel/types";
import {
  childrenOf,
  type FunctionNode,
  isCast,
  isFunction,
  nameOf,
  type Node,
  parseScript,
} from "../plugins/compile/syntax.ts";

/** Reads the user's modules, and resolves their imports. */
export interface ModuleReader {
  read(file: string): string;
  /** The file that an import means; undefined unless it is one of the user's scripts. */
  resolve(specifier: string, importer: string): string | undefined;
}

export interface Variable {
  readonly declaration: ast.Identifier;
  readonly scope: Node;
  readonly reads: Node[];
  /** The targets of assignments, without the declaration. */
  readonly writes: Node[];
}

/** An expression without its casts. */
export function uncast(node: Node | null | undefined): Node | undefined {
  return node && isCast(node) ? uncast(node.expression) : node ?? undefined;
}

/** The module that a node imports, exports from or requires. */
function specifierOf(node: Node): string | undefined {
  const isRequire = node.type === "CallExpression" && nameOf(node.callee) === "require";
  const source = isRequire ? node.arguments[0] : "source" in node ? node.source : undefined;
  return source?.type === "StringLiteral" ? source.value : undefined;
}

function isScope(node: Node): boolean {
  return isFunction(node) ||
    /^(?:Program|CatchClause|\w+Block|(?:Block|Switch|For\w*)Statement)$/.test(node.type);
}

/** The parsed entry modules, and all of the user's modules that they import. */
export class Syntax {
  readonly nodes: Node[] = [];
  /** The error of each file that could not be read or parsed. */
  readonly unread = new Map<string, unknown>();
  readonly #places = new Map<Node, { parent: Node; role: string }>();
  readonly #owned = new Map<Node | undefined, Node[]>();
  readonly #scopes = new Map<Node, Map<string, Variable>>();
  readonly #variables = new Map<Node, Variable | undefined>();
  readonly #programs = new Map<string | undefined, ast.Program>();
  readonly #imports = new Map<Node | undefined, string>();
  readonly #texts = new Map<string | undefined, string>();

  constructor(entries: readonly string[], modules: ModuleReader) {
    const files = new Set(entries);
    for (const file of files) {
      const first = this.nodes.length;
      this.#parse(file, modules);
      for (const node of this.nodes.slice(first)) {
        const specifier = specifierOf(node);
        const imported = specifier && modules.resolve(specifier, file);
        if (!imported) continue;
        files.add(imported);
        this.#imports.set(node, imported);
      }
    }
    const names = this.nodes.filter((node) => node.type === "Identifier");
    for (const name of names.filter((each) => !this.#declare(each))) this.#noteUse(name);
  }

  parentOf(node: Node | undefined): Node | undefined {
    return node && this.#places.get(node)?.parent;
  }

  /** The field of its parent that holds a node, such as `test` or `arguments`. */
  roleOf(node: Node): string {
    return this.#places.get(node)?.role ?? "";
  }

  /** A node and its ancestors, innermost first, without `end` and what is above it. */
  pathOf(node: Node, end?: Node): Node[] {
    const path: Node[] = [];
    for (let at: Node | undefined = node; at && at !== end; at = this.parentOf(at)) path.push(at);
    return path;
  }

  functionOf(node: Node): FunctionNode | undefined {
    return this.pathOf(node).slice(1).find(isFunction);
  }

  /** The nodes of a function, without those inside nested functions. */
  nodesIn(owner: FunctionNode | undefined): readonly Node[] {
    return this.#owned.get(owner) ?? [];
  }

  /** The expressions that a function returns. */
  resultsOf(owner: FunctionNode): Node[] {
    if (owner.body.type !== "BlockStatement") return [owner.body];
    return this.nodesIn(owner).flatMap((node) =>
      node.type === "ReturnStatement" && node.argument ? [node.argument] : []
    );
  }

  /** A node as the user has written it, on one line. */
  textOf({ loc, start, end }: Node): string {
    return (this.#texts.get(loc?.filename) ?? "").slice(start ?? 0, end ?? 0).replace(/\s+/g, " ");
  }

  /** The module that an `import` or `export ... from` statement names. */
  importedBy(statement: Node | undefined): ast.Program | undefined {
    return this.#programs.get(this.#imports.get(statement));
  }

  variableOf(node: Node | undefined): Variable | undefined {
    if (node?.type !== "Identifier") return undefined;
    return this.#variables.getOrInsertComputed(
      node,
      () => this.pathOf(node).map((at) => this.#scopes.get(at)?.get(node.name)).find(Boolean),
    );
  }

  #parse(file: string, modules: ModuleReader): void {
    try {
      const text = modules.read(file);
      const { program } = parseScript(file, text);
      this.#texts.set(file, text);
      this.#add(program, undefined);
      this.#programs.set(file, program);
    } catch (error) {
      this.unread.set(file, error);
    }
  }

  #add(parent: Node, owner: FunctionNode | undefined): void {
    this.nodes.push(parent);
    this.#owned.getOrInsert(owner, []).push(parent);
    for (const [role, child] of childrenOf(parent)) {
      this.#places.set(child, { parent, role });
      this.#add(child, isFunction(parent) ? parent : owner);
    }
  }

  /** The outermost pattern that binds a name, or the name itself. */
  #patternOf(node: Node): Node {
    const parent = this.parentOf(node);
    if (parent === undefined || ["key", "right"].includes(this.roleOf(node))) return node;
    const isPart = /Pattern$|^RestElement$|^TSParameterProperty$/.test(parent.type) ||
      this.parentOf(parent)?.type === "ObjectPattern";
    return isPart ? this.#patternOf(parent) : node;
  }

  /** Adds a variable if this name declares one, and returns whether it does. */
  #declare(name: ast.Identifier): boolean {
    const scope = this.#scopeFor(this.#patternOf(name));
    if (scope === undefined) return false;
    const variable = this.#scopes.getOrInsert(scope, new Map())
      .getOrInsert(name.name, { declaration: name, scope, reads: [], writes: [] });
    if (variable.declaration !== name) variable.writes.push(name);
    return true;
  }

  #scopeFor(pattern: Node): Node | undefined {
    const role = this.roleOf(pattern);
    if (!["id", "local", "param", "params"].includes(role)) return undefined;
    const [, parent, ...above] = this.pathOf(pattern);
    if (parent === undefined) return undefined;
    if (role.startsWith("param") || parent.type.endsWith("Expression")) return parent;
    if (!/^(?:Import|Variable|Function|Class|TSTypeAlias|TSModule)/.test(parent.type)) return;
    const isHoisted = above[0]?.type === "VariableDeclaration" && above[0].kind === "var";
    return isHoisted ? above.find(isFunction) ?? above.at(-1) : above.find(isScope);
  }

  #noteUse(name: ast.Identifier): void {
    const parent = this.parentOf(name);
    const isLabel = /^(?:key|property|label|id|imported|exported)$/.test(this.roleOf(name));
    if (isLabel && !(parent && "computed" in parent && parent.computed)) return;
    const pattern = this.#patternOf(name);
    const isWrite = this.roleOf(pattern) === "left" &&
      /^(?:Assignment|For)/.test(this.parentOf(pattern)?.type ?? "");
    this.variableOf(name)?.[isWrite ? "writes" : "reads"].push(name);
  }
}
