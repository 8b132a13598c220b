// Up to 0.4.0, standard decorators could run beside a tsconfig.json with `experimentalDecorators`.
// Such programs must keep working, so this file finds the functions that a file applies as
// decorators, and tells whether one of them is written as a standard decorator. It is frozen: new
// programs say their kind in their tsconfig.json.

import { type Decorator, isClass, type Outline, outlineOf, type SourceReader } from "../outline.ts";
import {
  childrenOf,
  dottedName,
  type FunctionNode,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
  nodesBelow,
} from "../syntax.ts";
import { exportsOf } from "../type_exports.ts";
import { isScript } from "../../own_files.ts";
import { isInstalled } from "../../project.ts";

/** What the context of a standard decorator has, and the key of an experimental one does not. */
const contextFields = ["kind", "name", "addInitializer", "access", "static", "private", "metadata"];

/** How many calls deep a function is looked for. */
const callsMax = 4;

interface Found {
  readonly code: FunctionNode;
  readonly module: string;
}

export function hasStandardDecorators(file: string, own: Outline, reader: SourceReader): boolean {
  const functions = new Functions(reader);
  return own.syntax.has("ClassAccessorProperty") ||
    own.decorators.some((decorator) =>
      functions.of(decorator.expression, file).some((found) =>
        isStandard(found, decorator, functions)
      )
    );
}

function isStandard(found: Found, { target }: Decorator, functions: Functions): boolean {
  const [, second, third] = found.code.params;
  if (third !== undefined) return false;
  // An experimental decorator of a member returns a descriptor or nothing.
  const replacesMember = !isClass(target) && hasOneResult(found.code) &&
    functions.of(found.code, found.module, 1).length > 0;
  if (replacesMember) return true;
  const uses = usesOf(second, found.code);
  // A package may serve both kinds, and then also uses its second parameter as a key.
  if (isInstalled(found.module)) {
    return second?.type === "ObjectPattern" || (uses.length > 0 && uses.every(readsContext));
  }
  return takesContext(found, 1, functions) || (!isClass(target) && callsFirst(found.code)) ||
    passesOnAsContext(found.code, target);
}

/** Whether a parameter has the type or the fields of a context, here or in a function that gets it. */
function takesContext(found: Found, index: number, functions: Functions, depth = 0): boolean {
  const { code, module } = found;
  const parameter = code.params[index];
  if (parameter?.type !== "Identifier") return parameter?.type === "ObjectPattern";
  const isPassedToOne = (call: Node) =>
    isCall(call) && depth < callsMax && functions.of(call.callee, module).some((callee) => {
      const at = call.arguments.findIndex((each) => dottedName(each) === parameter.name);
      return !isInstalled(callee.module) && takesContext(callee, at, functions, depth + 1);
    });
  return nodesBelow(parameter).some((node) => nameOf(node)?.endsWith("DecoratorContext")) ||
    usesOf(parameter, code).some((use) => readsContext(use) || isPassedToOne(use));
}

function readsContext(use: Node): boolean {
  if (use.type === "VariableDeclarator") return use.id.type === "ObjectPattern";
  return isMember(use) && contextFields.includes(nameOf(use) ?? "");
}

/** Whether a function calls its first parameter, which is then a method, and no prototype. */
function callsFirst(code: FunctionNode): boolean {
  const [first] = code.params;
  return usesOf(first, code).some((use) =>
    isCall(use) ? dottedName(use.callee) === (first && nameOf(first)) : isMember(use) &&
      /^(?:call|apply|bind)$/.test(nameOf(use) ?? "")
  );
}

/**
 * Whether a function only hands its first parameter to other code, and calls its second one a
 * context. Nothing else tells the kind of `(method, ctx) => wrap(method)`.
 */
function passesOnAsContext(code: FunctionNode, target: Node): boolean {
  const [first, second] = code.params;
  if (second === undefined || !/^_?(?:context|ctx)$/.test(nameOf(second) ?? "")) return false;
  const isKey = nodesBelow(second).some((node) =>
    /^TS(?:String|Symbol)Keyword$/.test(node.type) || nameOf(node) === "PropertyKey"
  );
  const values = usesOf(first, code);
  const contexts = usesOf(second, code);
  if (isKey || contexts.some((use) => !isCall(use)) || values.some(isMember)) return false;
  // The standard decorator of a field gets no value.
  if (!isClass(target) && !isFunction(target)) {
    return contexts.length > 0 && contexts.every((use) => values.includes(use));
  }
  return values.length > 0 || contexts.length === 0;
}

/** The nodes in a function that have a parameter as their direct operand. */
function usesOf(parameter: Node | undefined, { body }: FunctionNode): Node[] {
  if (parameter?.type !== "Identifier") return [];
  const isOperand = ([role, child]: [string, Node], parent: Node) =>
    dottedName(child) === parameter.name &&
    (!/^(?:key|property)$/.test(role) || ("computed" in parent && parent.computed));
  return nodesBelow(body)
    .filter((node) => !isCast(node) && childrenOf(node).some((child) => isOperand(child, node)));
}

const ownNodes = ({ body }: FunctionNode): Node[] => nodesBelow(body, (node) => !isFunction(node));

/** A decorator with several results may also be its own factory. */
function hasOneResult(code: FunctionNode): boolean {
  const last = code.body.type === "BlockStatement" ? code.body.body.at(-1) : undefined;
  return ownNodes(code).every((node) => node.type !== "ReturnStatement" || node === last);
}

function resultsOf(code: FunctionNode): Node[] {
  if (code.body.type !== "BlockStatement") return [code.body];
  const nodes = ownNodes(code);
  const declarationOf = (name: string) =>
    nodes.find((node) => name !== "" && "id" in node && node.id && nameOf(node.id) === name);
  return nodes.flatMap((node) => node.type === "ReturnStatement" && node.argument || [])
    .map((result) => declarationOf(dottedName(result)) ?? result);
}

/** Finds the functions that an expression may give, through top-level names, imports and calls. */
class Functions {
  readonly #reader: SourceReader;
  readonly #byName = new Map<string, Found[]>();

  constructor(reader: SourceReader) {
    this.#reader = reader;
  }

  /** @param calls How often the value of the expression is called. */
  of(node: Node | null | undefined, module: string, calls = 0): Found[] {
    if (!node || calls > callsMax) return [];
    if (node.type === "VariableDeclarator") return this.of(node.init, module, calls);
    if (isCast(node)) return this.of(node.expression, module, calls);
    if (node.type === "CallExpression") return this.of(node.callee, module, calls + 1);
    if (!isFunction(node)) {
      return this.#named(dottedName(node).split("."), module, calls, "imports");
    }
    if (calls === 0) return [{ code: node, module }];
    return resultsOf(node).flatMap((result) => this.of(result, module, calls - 1));
  }

  #named(path: string[], module: string, calls: number, side: "imports" | "exports"): Found[] {
    const key = `${path} ${module} ${side} ${calls}`;
    if (!this.#byName.has(key)) {
      // The empty list ends a cycle of names.
      this.#byName.set(key, []).set(key, this.#lookUp(path, module, calls, side));
    }
    return this.#byName.get(key) ?? [];
  }

  #lookUp(path: string[], module: string, calls: number, side: "imports" | "exports"): Found[] {
    const [first = "", ...rest] = path;
    const outline = isScript(module) ? outlineOf(module, this.#reader.read(module)) : undefined;
    if (side === "exports" && outline?.isCommonJs) {
      return this.of(outline.assignedExports.get(first), module, calls);
    }
    const origin = outline?.[side].get(first) ?? { name: first };
    if (origin === "type") return [];
    if (!origin.from) {
      return this.of(rest.reduce(memberOf, outline?.declared.get(origin.name)), module, calls);
    }
    const next = origin.name === "*" ? rest : [origin.name, ...rest];
    const target = this.#reader.follow(origin.from, module) ?? "";
    const home = exportsOf(target, this.#reader).values.get(next[0] ?? "") ?? target;
    return this.#named(next, home, calls, "exports");
  }
}

/** The value of a member of an object literal, or of a class. */
function memberOf(node: Node | null | undefined, name: string): Node | null | undefined {
  if (node?.type === "VariableDeclarator") return memberOf(node.init, name);
  if (node && isCast(node)) return memberOf(node.expression, name);
  const members: Node[] = node?.type === "ObjectExpression"
    ? node.properties
    : node && isClass(node)
    ? node.body.body
    : [];
  const member = members.find((each) => nameOf(each) === name);
  return member && "value" in member ? member.value as Node : member;
}
