// Refuses a decorator that is not of the kind that tsconfig.json selects, as tsc does. It would get
// other arguments than it expects, and might not notice.

import { isScript } from "../own_files.ts";
import type { Resolver } from "../resolver.ts";
import { atEnd, atStart, type Edit } from "./edits.ts";
import {
  dottedName,
  isCall,
  isFunction,
  nameOf,
  type Node,
  nodesBelow,
  nodesOf,
} from "./syntax.ts";

/**
 * Checks the types of a file's decorators now, and returns the edits that check experimental ones
 * as they are applied.
 *
 * @param config The tsconfig.json that gives the file experimental decorators, if one does.
 */
export function checkDecorators(
  file: string,
  nodes: readonly Node[],
  config: string | undefined,
  resolver: Resolver,
): Edit[] {
  const edits = nodes.flatMap((target) =>
    ("decorators" in target && target.decorators || []).flatMap(({ expression }) => {
      const name = dottedName(isCall(expression) ? expression.callee : expression);
      const code = functionNamed(name, file, nodes, resolver);
      const kind = kindOf(isCall(expression) ? resultOf(code) : code);
      const { line, column } = expression.loc?.start ?? {};
      const found = `@${name} at ${file}:${line}:${column}`;
      if (config === undefined) {
        const step = 'set "experimentalDecorators": true in a tsconfig.json that includes the file';
        if (kind !== "experimental") return [];
        throw new TypeError(`${found} is an experimental decorator; ${step}`);
      }
      const step = `remove "experimentalDecorators" from ${config}`;
      if (kind === "standard") throw new TypeError(`${found} is a standard decorator; ${step}`);
      const advice = JSON.stringify(`If @${name} is a standard decorator, ${step}`);
      const rest = `, ${!("key" in target)}, ${advice}))`;
      return [atStart(expression, "(ovid$checked("), atEnd(expression, rest)];
    })
  );
  return edits.length > 0 && nodes[0] ? [...edits, atEnd(nodes[0], `\n${checkedDecorator}`)] : [];
}

/** The code behind a name that a file declares, or imports from another of the user's files. */
function functionNamed(
  name: string,
  file: string,
  nodes: readonly Node[],
  resolver?: Resolver,
): Node | null | undefined {
  for (const node of nodes) {
    if (node.type === "FunctionDeclaration" && node.id?.name === name) return node;
    if (node.type === "VariableDeclarator" && nameOf(node.id) === name) return node.init;
    if (node.type !== "ImportDeclaration" || resolver === undefined) continue;
    const taken = node.specifiers.find(({ local }) => local.name === name);
    const home = taken?.type === "ImportSpecifier" && resolver.follow(node.source.value, file);
    if (!home || !isScript(home) || resolver.isPackaged(home)) continue;
    return functionNamed(nameOf(taken.imported) ?? "", home, nodesOf(home, resolver.read(home)));
  }
}

/** The expression that a function returns, if it has only one. */
function resultOf(code: Node | null | undefined): Node | null | undefined {
  if (!code || !isFunction(code)) return undefined;
  if (code.body.type !== "BlockStatement") return code.body;
  const returns = nodesBelow(code.body, (node) => !isFunction(node))
    .filter((node) => node.type === "ReturnStatement");
  return returns.length === 1 ? returns[0]?.argument : undefined;
}

/** The kind of a decorator. A standard one's second parameter is a context, and an experimental one's is a key. */
function kindOf(code: Node | null | undefined): "standard" | "experimental" | undefined {
  const second = code && isFunction(code) ? code.params[1] : undefined;
  const annotation = second && "typeAnnotation" in second ? second.typeAnnotation : undefined;
  if (annotation?.type !== "TSTypeAnnotation") return undefined;
  const { typeAnnotation: written } = annotation;
  const names = (written.type === "TSUnionType" ? written.types : [written])
    .map((each) => each.type === "TSTypeReference" ? nameOf(each.typeName) ?? "" : each.type);
  if (names.every((name) => /^(?:Class\w*)?DecoratorContext$/.test(name))) return "standard";
  const isKey = names.every((name) => /^(?:TS(?:String|Symbol)Keyword|PropertyKey)$/.test(name));
  return isKey ? "experimental" : undefined;
}

// An experimental decorator gets a key. A standard one would throw, read only a context's fields from
// that key, or return a function that is then ignored.
const checkedDecorator = String
  .raw`function ovid$checked(decorator: any, mayReturnAny: boolean, advice: string) {
  const [, pattern, name, body] = /^[^(=]*\(\s*\w+\s*,\s*(?:(\{)|(\w+)\s*\))(.*)/s.exec("" + decorator) ?? [];
  const uses = name ? body.split(new globalThis.RegExp("(?<![\\w.])" + name + "\\b")).slice(1) : [];
  const field = /^\??\.(?:kind|name|addInitializer|access|static|private|metadata)\b/;
  if (pattern || (uses.length > 0 && uses.every((rest) => field.test(rest)))) {
    throw new TypeError("A decorator expects a context, and would get a key. " + advice);
  }
  return decorator && ((...args: unknown[]) => {
    let result;
    try {
      result = decorator(...args);
    } catch (error) {
      if (error instanceof TypeError) error.message += ". " + advice;
      throw error;
    }
    if (mayReturnAny || typeof result !== "function" || result === args[0]) return result;
    throw new TypeError("A decorator has returned a function, and no descriptor. " + advice);
  });
}`;
