// Follows an expression back to where its values are made: through variables, imports, members,
// arguments and results. An expression that cannot be followed is its own origin, so callers can
// tell "always" from "sometimes".

import type { Program } from "@babel/types";
import {
  type CallNode,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
} from "../plugins/compile/syntax.ts";
import type { Syntax } from "./syntax.ts";

/**
 * An expression with more origins than this counts as unknown, which keeps the cost linear for
 * much-used functions.
 */
const originsMax = 100;

export class Origins {
  readonly #syntax: Syntax;
  readonly #known = new Map<Node, readonly Node[]>();
  /** The known calls of each function, with their arguments. */
  readonly #calls = new Map<Node, Map<CallNode, readonly Node[]>>();

  constructor(syntax: Syntax) {
    this.#syntax = syntax;
    const calls = syntax.nodes.filter(isCall);
    // Repeat until nothing changes: each call found binds parameters, which may be functions that
    // are called in turn.
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      this.#known.clear();
      for (const call of calls) {
        const { callees, given } = this.#invoked(call);
        for (const callee of callees.filter(isFunction)) {
          const known = this.#calls.getOrInsert(callee, new Map());
          hasGrown ||= !known.has(call);
          known.set(call, given);
        }
      }
    }
  }

  of(node: Node): readonly Node[] {
    const known = this.#known.get(node);
    if (known !== undefined) return known;
    // Mark the node first, so that a cycle adds no origin.
    this.#known.set(node, []);
    const sources = this.sourcesOf(node);
    const found = new Set(sources.length === 0 ? [node] : sources.flatMap((each) => this.of(each)));
    const origins = found.size > originsMax ? [node] : [...found];
    this.#known.set(node, origins);
    return origins;
  }

  /** The origins of the member `name` of an object, class or module. */
  membersOf(object: Node, name: string): Node[] {
    return this.#members(object, name).flatMap((member) => this.of(member));
  }

  /** The object and the name that a member expression, or a property of a pattern, reads. */
  accessOf(node: Node): { object: Node; name: string | undefined } | undefined {
    if (isMember(node)) return { object: node.object, name: nameOf(node) };
    const object = this.#syntax.parentOf(node);
    const isProperty = node.type === "ObjectProperty" && object?.type === "ObjectPattern";
    return isProperty ? { object, name: nameOf(node) } : undefined;
  }

  /** The nodes from which a node takes its value directly. */
  sourcesOf(node: Node): readonly Node[] {
    const syntax = this.#syntax;
    const access = this.accessOf(node);
    if (access !== undefined) return this.#members(access.object, access.name);
    if (isCast(node)) return [node.expression];
    switch (node.type) {
      case "Identifier": {
        const variable = syntax.variableOf(node);
        if (variable === undefined || variable.writes.length > 0) return [];
        return variable.declaration === node ? this.#boundTo(node) : [variable.declaration];
      }
      case "ObjectPattern":
        return this.#boundTo(node);
      case "ConditionalExpression":
        return [node.consequent, node.alternate];
      case "LogicalExpression":
        return [node.left, node.right];
      case "NewExpression":
        return [node.callee];
      case "TSTypeReference":
        return [node.typeName];
      case "ThisExpression": {
        const member = syntax.pathOf(node).find(({ type }) =>
          /^Function|Method$|^Class\w*Property$/.test(type)
        );
        const owner = syntax.parentOf(member);
        const self = owner?.type === "ClassBody" ? syntax.parentOf(owner) : owner;
        return self === undefined || member?.type.startsWith("Function") ? [] : [self];
      }
      case "CallExpression": {
        if (isMember(node.callee) && nameOf(node.callee) === "bind") {
          // Give up on `bind` with arguments, which would shift the parameters.
          return node.arguments.length > 1 ? [] : [node.callee.object];
        }
        const callees = this.of(node.callee);
        const plain = callees.filter(isFunction).filter((each) => !each.generator && !each.async);
        return plain.length < callees.length ? [] : plain.flatMap((each) => syntax.resultsOf(each));
      }
      default:
        return [];
    }
  }

  /** The functions that a call may run, and their arguments. */
  #invoked(
    { type, callee, arguments: given }: CallNode,
  ): { callees: readonly Node[]; given: Node[] } {
    if (type === "NewExpression") return { callees: this.membersOf(callee, "constructor"), given };
    const isIndirect = isMember(callee) && nameOf(callee) === "call" &&
      this.of(callee.object).some(isFunction);
    return isIndirect
      ? { callees: this.of(callee.object), given: given.slice(1) }
      : { callees: this.of(callee), given };
  }

  /** The values that a declared name or pattern gets. */
  #boundTo(target: Node): readonly Node[] {
    const syntax = this.#syntax;
    const parent = syntax.parentOf(target);
    if (isFunction(parent) && syntax.roleOf(target) === "params") {
      const index = parent.params.findIndex((each) => each === target);
      return [...this.#calls.get(parent)?.values() ?? []].flatMap((given) => given[index] ?? []);
    }
    const module = syntax.importedBy(syntax.parentOf(parent));
    switch (parent?.type) {
      case "VariableDeclarator": {
        const loop = syntax.parentOf(syntax.parentOf(parent));
        if (loop?.type === "ForOfStatement") return this.elementsOf(loop.right);
        return parent.init ? [parent.init] : [];
      }
      case "AssignmentPattern":
        return [parent.right, ...this.#boundTo(parent)];
      case "TSParameterProperty":
        return this.#boundTo(parent);
      case "TSTypeAliasDeclaration":
        return [parent.typeAnnotation];
      case "ImportSpecifier":
        return module ? this.#exported(module, nameOf(parent.imported)) : [parent];
      case "ImportDefaultSpecifier":
        return this.#exported(module, "default");
      case "ImportNamespaceSpecifier":
        return module ? [module] : [];
      default:
        return parent ? [parent] : [];
    }
  }

  /** The elements of an array: those of its literal, and those added through its variable. */
  elementsOf(list: Node): Node[] {
    const syntax = this.#syntax;
    return this.of(list).flatMap((origin): Node[] => {
      if (isCall(origin) && isMember(origin.callee)) {
        const keepsElements = /^(?:reverse|toReversed|slice)$/.test(nameOf(origin.callee) ?? "");
        const isArray = this.of(origin.callee.object).every((each) => !isCall(each));
        return keepsElements && isArray ? this.elementsOf(origin.callee.object) : [];
      }
      if (origin.type !== "ArrayExpression") return [];
      const parent = syntax.parentOf(origin);
      const name = parent?.type === "VariableDeclarator" ? parent.id : undefined;
      const added = (syntax.variableOf(name)?.reads ?? []).flatMap((read) => {
        const call = syntax.parentOf(syntax.parentOf(read));
        return isCall(call) && arrayExtendedBy(call) === read ? call.arguments : [];
      });
      return [...origin.elements.filter((each) => each !== null), ...added];
    });
  }

  /**
   * The members `name` of an object. `name` is undefined for a computed key, which may mean any
   * property of an object literal.
   */
  #members(object: Node, name: string | undefined, seen = new Set<Node>()): Node[] {
    return this.of(object).flatMap((owner): Node[] => {
      if (seen.has(owner)) return [];
      seen.add(owner);
      if (owner.type === "Program") return this.#exported(owner, name);
      if (owner.type === "ObjectExpression") {
        const found = owner.properties.map((each): Node[] => {
          if (each.type === "SpreadElement") return this.#members(each.argument, name, seen);
          if (name !== undefined && nameOf(each) !== name) return [];
          return [each.type === "ObjectProperty" ? each.value : each];
        });
        return name === undefined ? found.flat() : found.findLast((each) => each.length > 0) ?? [];
      }
      if (owner.type !== "ClassDeclaration" && owner.type !== "ClassExpression") return [];
      if (name === undefined) return [];
      const own = owner.body.body.flatMap((member) => this.#definedBy(member, name));
      return own.length > 0 || !owner.superClass
        ? own
        : this.#members(owner.superClass, name, seen);
    });
  }

  /** The values that a member of a class gives to `this[name]`. */
  #definedBy(member: Node, name: string): Node[] {
    if (member.type === "ClassProperty" || member.type === "ClassPrivateProperty") {
      return nameOf(member) === name && member.value ? [member.value] : [];
    }
    if (!isFunction(member)) return [];
    if (nameOf(member) === name) return [member];
    if (nameOf(member) !== "constructor") return [];
    return this.#syntax.nodesIn(member).flatMap((node): Node[] => {
      if (node.type === "TSParameterProperty") {
        return nameOf(node.parameter) === name ? [node.parameter] : [];
      }
      const isSet = node.type === "AssignmentExpression" && isMember(node.left) &&
        node.left.object.type === "ThisExpression" && nameOf(node.left) === name;
      return isSet ? [node.right] : [];
    });
  }

  #exported(module: Program | undefined, name: string | undefined, seen = new Set<Node>()): Node[] {
    if (module === undefined || name === undefined || seen.has(module)) return [];
    seen.add(module);
    const own = module.body.flatMap((statement): Node[] => {
      if (statement.type === "ExportDefaultDeclaration") {
        return name === "default" ? [statement.declaration] : [];
      }
      if (statement.type !== "ExportNamedDeclaration") return [];
      const { declaration, specifiers, source } = statement;
      if (declaration) {
        const all = "declarations" in declaration ? declaration.declarations : [declaration];
        return all.flatMap((each) =>
          "id" in each && each.id && nameOf(each.id) === name ? [each.id] : []
        );
      }
      const found = specifiers.find(({ exported }) => nameOf(exported) === name);
      const from = this.#syntax.importedBy(statement);
      if (found?.type !== "ExportSpecifier") return found && from ? [from] : [];
      return source ? this.#exported(from, nameOf(found.local), seen) : [found.local];
    });
    if (own.length > 0) return own;
    return module.body.filter(({ type }) => type === "ExportAllDeclaration")
      .flatMap((statement) => this.#exported(this.#syntax.importedBy(statement), name, seen));
  }
}

/** The array to which a call of `push` or `unshift` adds. */
export function arrayExtendedBy({ callee }: CallNode): Node | undefined {
  const adds = isMember(callee) && ["push", "unshift"].includes(nameOf(callee) ?? "");
  return adds ? callee.object : undefined;
}
