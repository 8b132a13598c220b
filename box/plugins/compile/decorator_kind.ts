// Refuses a decorator whose types say that it is not of the kind that tsconfig.json selects. tsc
// refuses it too. It would get other arguments than it expects, and might not notice.

import { isScript } from "../own_files.ts";
import { type Outline, outlineOf, type SourceReader } from "./outline.ts";
import { dottedName, isFunction, nameOf, type Node, nodesBelow } from "./syntax.ts";
import { exportsOf } from "./type_exports.ts";

/** @param config The tsconfig.json that gives the file experimental decorators, if one does. */
export function requireDecoratorKind(
  file: string,
  outline: Outline,
  config: string | undefined,
  reader: SourceReader,
): void {
  const declarationOf = (name: string): Node | undefined => {
    const origin = outline.imports.get(name);
    if (origin?.from === undefined) return outline.declared.get(name);
    const home = exportsOf(reader.follow(origin.from, file), reader).values.get(origin.name);
    return home !== undefined && isScript(home)
      ? outlineOf(home, reader.read(home))?.declared.get(origin.name)
      : undefined;
  };
  for (const { expression } of outline.decorators) {
    const isFactory = expression.type === "CallExpression";
    const name = dottedName(isFactory ? expression.callee : expression);
    const declared = declarationOf(name);
    const code = declared?.type === "VariableDeclarator" ? declared.init : declared;
    const kind = kindOf(isFactory ? resultOf(code) : code);
    const { line = 0, column = 0 } = expression.loc?.start ?? {};
    const found = `@${name} at ${file}:${line}:${column}`;
    if (kind === "standard" && config !== undefined) {
      throw new TypeError(
        `${found} is a standard decorator; remove "experimentalDecorators" from ${config}`,
      );
    }
    if (kind === "experimental" && config === undefined) {
      const step = 'set "experimentalDecorators": true in a tsconfig.json that includes the file';
      throw new TypeError(`${found} is an experimental decorator; ${step}`);
    }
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

/** A standard decorator's second parameter is a context, and an experimental one's is a key. */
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
