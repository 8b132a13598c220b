// Finds the code that runs while a user's modules are loaded, and what it may change: it can fill a
// table that `index` reads, though `index` never names it. Handlers do not count, since an index
// that depends on which of them have run is already wrong after a restart.

import {
  childrenOf,
  dottedName,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
} from "../compile/syntax.ts";
import type { Module, ModuleCode, Modules, ModuleVariable, NameReferent } from "./modules.ts";
import { isErased, type OuterName, outlineOf, withoutCasts } from "./outline.ts";

/** What an effect may change: the value of a variable, the state of packages, built-in objects, or any variable. */
export type EffectTarget = ModuleVariable | "packages" | "globals" | "variables";

export interface Effect extends ModuleCode {
  readonly targets: ReadonlySet<EffectTarget>;
}

/** One use of an outer name. */
export interface Use extends OuterName {
  readonly referent: NameReferent;
}

/** Syntax that runs code, or changes a value. */
const active =
  /^((Optional)?Call|New|TaggedTemplate|Assignment|Update|Await|Import)Expression$|^(?!Expression)\w+Statement$|^JSX|^Decorator|^TSImportEquals/;

/** Syntax that evaluates all of its parts once, and only passes their values on. */
const passive =
  /^(Export\w+|Variable\w+|ExpressionStatement|(Object|Array|Member)Expression|ObjectProperty|SpreadElement)$/;

/** The syntax whose meaning the text of the modules does not settle. */
const opaque = /^(Import(Expression)?|JSX\w+|Decorator|TSExternalModuleReference|WithStatement)$/;

/** The methods of zod that run a user's code, or return something other than a schema. */
const runningMethod = /parse|code|validate|apply|regist|JSONSchema|implement/i;

export class LoadEffects {
  readonly #modules: Modules;
  readonly #uses = new Map<Node, readonly Use[]>();
  readonly #schemas = new Map<ModuleVariable, boolean>();
  /** The effects, in the order of their modules. */
  readonly all: readonly Effect[];

  constructor(modules: Modules) {
    this.#modules = modules;
    this.all = modules.all.flatMap((module) =>
      module.statements.flatMap((node) => this.within({ node, module }))
        .map((node) => ({ node, module, targets: this.#targetsOf({ node, module }) }))
    );
  }

  /** The parts of some code that can change anything when it is evaluated. */
  within({ node, module }: ModuleCode): Node[] {
    if (isErased(node)) return [];
    if (node.type === "ImportDeclaration") {
      const isBare = node.specifiers.length === 0;
      return isBare && this.#modules.isPackage(module, node.source.value) ? [node] : [];
    }
    const isInert = this.isDefinition({ node, module }) || this.#isSchema({ node, module });
    const isDelete = node.type === "UnaryExpression" && node.operator === "delete";
    if (!isInert && (isDelete || active.test(node.type))) return [node];
    const inner = [...childrenOf(node)]
      .filter(([role]) => !isFunction(node) || role === "key")
      .flatMap(([, child]) => this.within({ node: child, module }));
    // Other syntax decides whether its parts run, as `&&` does.
    return inner.length === 0 || isInert || isCast(node) || passive.test(node.type)
      ? inner
      : [node];
  }

  /** The outer names of some code. One that is `unknown` stands for each piece of opaque syntax. */
  usesIn({ node, module }: ModuleCode): readonly Use[] {
    return this.#uses.getOrInsertComputed(node, () => {
      const { outerNames, types } = outlineOf(node);
      const uses = outerNames.map((each) => this.#useOf(each, module));
      const isOpaque = types.values().some((type) => opaque.test(type));
      return isOpaque ? [...uses, { name: "", path: [], referent: { kind: "unknown" } }] : uses;
    });
  }

  /** Whether some code is a call of `defineAgent` or `defineWorkflow`. */
  isDefinition({ node, module }: ModuleCode): boolean {
    if (node.type !== "CallExpression") return false;
    const callee = this.#modules.referentOf({ node: node.callee, module });
    return callee.kind === "ovid" && /^define(Agent|Workflow)$/.test(callee.name);
  }

  #useOf({ name, path }: OuterName, module: Module): Use {
    for (const [at, node] of path.entries()) {
      const referent = this.#modules.referentOf({ node, module });
      if (referent.kind !== "namespace") return { name, path: path.slice(at), referent };
    }
    return { name, path, referent: { kind: "unknown" } };
  }

  /** Whether some code is an import from zod, or a member of one. */
  #isZod({ node, module }: ModuleCode): boolean {
    return this.#modules.referentOf({ node, module }).kind === "zod" ||
      (isMember(node) && this.#isZod({ node: node.object, module }));
  }

  /** Whether some code is a schema of zod. Building one changes nothing, and runs no callback. */
  #isSchema({ node: written, module }: ModuleCode): boolean {
    const node = withoutCasts(written);
    if (node.type === "CallExpression") {
      const { callee } = node;
      if (runningMethod.test(nameOf(callee) ?? "parse")) return false;
      return this.#isZod({ node: callee, module }) ||
        (isMember(callee) && this.#isSchema({ node: callee.object, module }));
    }
    const referent = this.#modules.referentOf({ node, module });
    if (referent.kind !== "variable") return false;
    if (!this.#schemas.has(referent)) {
      // Declarations may refer to each other in a cycle.
      this.#schemas.set(referent, false);
      this.#schemas.set(
        referent,
        referent.isConstant && referent.declarations.every((each) => this.#isSchema(each)),
      );
    }
    return this.#schemas.get(referent) === true;
  }

  /** What an effect may change, by itself or through the functions and values that it names. */
  #targetsOf(effect: ModuleCode): Set<EffectTarget> {
    if (effect.node.type === "ImportDeclaration") return new Set(["packages"]);
    const targets = new Set<EffectTarget>();
    const codes = new Set([effect]);
    for (const code of codes) {
      for (const use of this.usesIn(code)) {
        if (this.#isInHandler(use, code.module)) continue;
        const { referent } = use;
        if (referent.kind === "unknown") targets.add("variables").add("packages");
        else if (referent.kind === "package") targets.add("packages");
        else if (referent.kind === "global" && changesGlobal(use)) targets.add("globals");
        if (referent.kind !== "variable") continue;
        if (this.#mayChange(use, referent)) targets.add(referent);
        for (const each of referent.declarations) codes.add(each);
      }
    }
    return targets;
  }

  /** Whether a name is in a function that a definition only keeps. */
  #isInHandler({ path }: Use, module: Module): boolean {
    const start = path.findLastIndex((node) => this.isDefinition({ node, module }));
    return start > 0 &&
      isFunction(path.slice(0, start).findLast(({ type }) => !passive.test(type)));
  }

  #mayChange(use: Use, { isConstant, declarations: [first] }: ModuleVariable): boolean {
    if (!isConstant || first === undefined || isWritten(use)) return true;
    const [name, parent, above] = use.path;
    if (isFunction(first.node)) return !isCall(parent) || withoutCasts(parent.callee) !== name;
    const isPrimitive = /^(?!RegExp)\w+Literal$|^(Binary|Unary)Expression$/.test(first.node.type);
    // A schema hands out parts that can be changed, such as `options`.
    const isPartRead = isMember(parent) && !(isCall(above) && above.callee === parent);
    return !isPrimitive && (isPartRead || !this.#isSchema(first));
  }
}

/** The longest expression such as `a.b[c]` that begins with a name, followed by its ancestors. */
function chainOf({ path }: Use): readonly Node[] {
  const isLast = (node: Node, at: number): boolean => {
    const parent = path[at + 1];
    return !isMember(parent) || withoutCasts(parent.object) !== node;
  };
  return path.slice(path.findIndex(isLast));
}

/** Whether a name, or a member below it, is assigned or deleted. */
function isWritten(use: Use): boolean {
  const [chain, parent, above] = chainOf(use);
  if (parent === undefined) return false;
  if (/^(Assignment|For(In|Of))/.test(parent.type)) {
    return withoutCasts(Reflect.get(parent, "left")) === chain;
  }
  return /^(UpdateExpression|ArrayPattern|RestElement)$/.test(parent.type) ||
    above?.type === "ObjectPattern" || Reflect.get(parent, "operator") === "delete";
}

/** Whether a global is written, or is passed on as an object that can be written. */
function changesGlobal(use: Use): boolean {
  // The values of environment variables are compared after the load.
  if (use.path.some((node) => isMember(node) && /^(process|Deno)\.env$/.test(dottedName(node)))) {
    return false;
  }
  const [chain, parent] = chainOf(use);
  if (chain === undefined || isWritten(use)) return true;
  if (/^(prototype|__proto__|globalThis|global|self|window)$/.test(nameOf(chain) ?? "")) {
    return true;
  }
  if (parent?.type === "VariableDeclarator") {
    return chain.type === "Identifier" && chain.name !== "undefined";
  }
  return isCall(parent) &&
    parent.arguments.some((each, at) => at === 0 && withoutCasts(each) === chain) &&
    /^(assign|set|define|delete)/.test(nameOf(parent.callee) ?? "");
}
