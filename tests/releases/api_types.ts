// The names of Ovid's entry points with their types, as the compiler sees them.

import { join } from "@std/path";
import ts from "typescript";
import { packageFolders } from "../../tools/binary/packages.ts";
import { newNode, type Node } from "./api_graph.ts";

/** @param root The folder of a source tree. */
export async function describeTypes(root: string): Promise<Node> {
  const exports: Record<string, string> =
    JSON.parse(await Deno.readTextFile(join(root, "deno.json"))).exports;
  const zod = (await packageFolders(["core/schema/schema_test.ts"])).get("zod") ?? "";
  const program = ts.createProgram(Object.values(exports).map((path) => join(root, path)), {
    ...{ target: ts.ScriptTarget.ESNext, moduleResolution: ts.ModuleResolutionKind.Bundler },
    ...{ lib: ["lib.esnext.d.ts", "lib.dom.d.ts"], types: [], paths: { zod: [zod] }, strict: true },
  });
  const walk = new Walk(program.getTypeChecker(), root);
  const all = newNode();
  for (const [name, path] of Object.entries(exports)) {
    all.parts.set(`ovid${name.slice(1)} `, walk.module(program.getSourceFile(join(root, path))));
  }
  return all;
}

class Walk {
  readonly #nodes = new Map<string, Node>();
  readonly #ids = new Map<ts.Type, number>();

  constructor(readonly checker: ts.TypeChecker, readonly root: string) {}

  module(file: ts.SourceFile | undefined): Node {
    const { checker } = this;
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`Cannot read an entry point of ${this.root}`);
    const node = newNode();
    for (const alias of checker.getExportsOfModule(module)) {
      const symbol = checker.getAliasedSymbol(alias);
      const isTypeOnly = alias.declarations?.some(ts.isTypeOnlyExportDeclaration);
      if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly) {
        node.parts.set(alias.name, this.#node([checker.getTypeOfSymbol(symbol)], false));
      }
      if (symbol.flags & ts.SymbolFlags.Type) {
        const type = checker.getDeclaredTypeOfSymbol(symbol);
        node.parts.set(`type ${alias.name}`, this.#node([type], false));
      }
    }
    return node;
  }

  /** @param isGiven Whether programs make such values, so that a new field must be optional. */
  #node(types: readonly ts.Type[], isGiven: boolean): Node {
    const members = [...new Set(types.flatMap((type) => this.#members(type)))];
    const ids = members.map((type) => this.#ids.getOrInsert(type, this.#ids.size));
    const key = `${isGiven} ${ids.sort()}`;
    const known = this.#nodes.get(key);
    if (known !== undefined) return known;
    const node = newNode();
    this.#nodes.set(key, node);
    const parts = new Map<string, { types: ts.Type[]; isGiven: boolean }>();
    const add: Add = (name, type, given = isGiven) =>
      parts.getOrInsert(name, { types: [], isGiven: given }).types.push(type);
    for (const type of members) this.#describe(type, node, add, isGiven, members.length > 1);
    for (const [name, part] of parts) node.parts.set(name, this.#node(part.types, part.isGiven));
    return node;
  }

  /** The members of a union. A generic type of Ovid's stands for all its uses, which might have no end. */
  #members(type: ts.Type): ts.Type[] {
    const symbol = type.aliasTypeArguments === undefined ? type.getSymbol() : type.aliasSymbol;
    const isGeneric = symbol?.declarations?.some((each) =>
      (ts.isInterfaceDeclaration(each) || ts.isClassDeclaration(each)) && each.typeParameters
    );
    const isInstance = symbol !== undefined && type.getConstructSignatures().length === 0;
    if (isGeneric && isInstance && this.#isOwn(symbol)) {
      return [this.checker.getDeclaredTypeOfSymbol(symbol)];
    }
    return type.isUnion() ? type.types : [type];
  }

  #isOwn(symbol: ts.Symbol | undefined): boolean {
    return symbol?.declarations?.[0]?.getSourceFile().fileName.startsWith(this.root) === true;
  }

  #describe(type: ts.Type, { words }: Node, add: Add, isGiven: boolean, isOneOf: boolean): void {
    const { checker } = this;
    const primitive = (type.isIntersection() ? type.types : [type]).find(({ flags }) =>
      !(flags & ts.TypeFlags.Object)
    );
    if (primitive !== undefined) {
      const isOpen = primitive.flags & (ts.TypeFlags.Instantiable | ts.TypeFlags.Any);
      const word = checker.typeToString(primitive).replace(/^void$/, "undefined");
      return void words.add(isOpen ? "unknown" : word);
    }
    const symbol = type.getSymbol();
    const isList = checker.isArrayLikeType(type);
    if (isList || (symbol && !symbol.name.startsWith("__") && !this.#isOwn(symbol))) {
      const name = isList ? "Array" : symbol?.name.replace(/^Readonly/, "") ?? "";
      if (/^\$?Zod/.test(name)) return void words.add("schema");
      words.add(name);
      return checker.getTypeArguments(type as ts.TypeReference).forEach((each, index) =>
        add(`${name}[${isList ? 0 : index}]`, each)
      );
    }
    const fields = type.getProperties().filter(isPublic);
    const tags = fields.map((field) => checker.getTypeOfSymbol(field))
      .flatMap((each) => isOneOf && each.isStringLiteral() ? [each.value] : []);
    const variant = tags.length === 0 ? "" : `<${tags.sort().join(" ")}>`;
    const isMade = isGiven && !(symbol && symbol.flags & ts.SymbolFlags.Class);
    if (isMade) words.add(`${variant}given`);
    for (const field of fields) {
      add(`${variant}.${field.name}`, checker.getTypeOfSymbol(field), isMade);
      const isNeeded = isMade && !(field.flags & ts.SymbolFlags.Optional);
      if (isNeeded) words.add(`${variant}needs ${field.name}`);
    }
    for (const { type: value } of checker.getIndexInfosOfType(type)) add("[]", value);
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      const { parameters, declaration } = signature;
      if (declaration !== undefined && !isOpenToAll(declaration)) continue;
      const isOptional = ({ valueDeclaration: each }: ts.Symbol) =>
        each !== undefined && ts.isParameter(each) &&
        (checker.isOptionalParameter(each) || each.dotDotDotToken !== undefined);
      // Ovid may call a program's function with more arguments, but not with fewer.
      const least = isGiven ? 0 : parameters.filter((each) => !isOptional(each)).length;
      for (let count = least; count <= parameters.length; count++) words.add(`takes ${count}`);
      parameters.forEach((each, index) =>
        add(`(${index})`, checker.getTypeOfSymbol(each), !isGiven)
      );
      add("()", signature.getReturnType());
    }
  }
}

type Add = (name: string, type: ts.Type, isGiven?: boolean) => void;

function isPublic({ name, declarations = [] }: ts.Symbol): boolean {
  return !/^(#|~|__@|prototype$)/.test(name) && declarations.every(isOpenToAll);
}

function isOpenToAll(declaration: ts.Declaration): boolean {
  const isInternal = ts.getJSDocTags(declaration).some(({ tagName }) =>
    tagName.text === "internal"
  );
  const hidden = ts.ModifierFlags.NonPublicAccessibilityModifier;
  return !isInternal && !(ts.getCombinedModifierFlags(declaration) & hidden);
}
