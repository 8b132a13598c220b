// Rewrites the calls of methods that Node 20 lacks to calls of ponyfills, and refuses every other use of what it lacks.
// Only the compiler can tell `map` of an iterator from `map` of an array. Syntax is left to the bundler.

import { relative } from "@std/path";
import ts from "typescript";
import { ROOT } from "../files.ts";
import * as ponyfills from "./node/ponyfills.ts";

/** The files that declare what came after ES2023: the compiler's, and our own for JSON. */
const newerLibrary = /\/lib\.(?:es202[4-9]|es20[3-9]\d|esnext)[\w.]*\.d\.ts$|\/tools\/std\.d\.ts$/;

/** What Node 20 has of these. */
const inNode20 = /^(?:String#(?:is|to)WellFormed|PromiseWithResolvers#\w+)$/;

/** What only the disks and sockets of a box need, which Node refuses anyway. */
const forBoxes =
  /^(?:(?:Async)?DisposableStack(?:#\w+)?|Uint8Array\w*#\w+Base64|PromiseConstructor#try)$/;
const ofBoxes = [
  "admin/backup/",
  "admin/offline/copy_store.ts",
  "admin/offline/image_store.ts",
  "admin/restore/",
  "admin/start/",
  "agents/misreading.ts",
  "agents/replicated/restore/",
  "box/operator/backup/",
  "box/journal/journal.ts",
  "box/journal/meanings.ts",
  "box/journal/reading.ts",
  "box/journal/reload.ts",
  "box/store/",
];

export const PONYFILLS = "tools/npm/node/ponyfills.ts";

/** Lowers the sources of a program. */
export class Lowering {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  /** All names that the newer libraries declare. Asking the compiler about others would take many times as long. */
  readonly #names = new Set<string>();

  constructor(program: ts.Program) {
    this.#program = program;
    // This also tells each node its parent.
    this.#checker = program.getTypeChecker();
    for (const source of program.getSourceFiles()) {
      if (!newerLibrary.test(source.fileName)) continue;
      visit(source, (node) => {
        const isNamed = ts.isMethodSignature(node) || ts.isPropertySignature(node) ||
          ts.isVariableDeclaration(node) || ts.isModuleDeclaration(node);
        if (isNamed) this.#names.add(node.name.getText(source));
      });
    }
  }

  /**
   * The text of a source for Node 20.
   *
   * @throws {Error} if it uses something that has no ponyfill.
   */
  lower(path: string): string {
    const source = this.#program.getSourceFile(path);
    if (source === undefined) throw new Error(`Cannot lower ${path}: the compiler has not read it`);
    const edits: [from: number, to: number, text: string][] = [];
    visit(source, (node) => {
      const name = ts.isIdentifier(node) ? this.#newerName(node) : undefined;
      if (name === undefined || inNode20.test(name)) return;
      const file = relative(ROOT, path);
      if (forBoxes.test(name) && ofBoxes.some((start) => file.startsWith(start))) return;
      // The bundler replaces static members by itself.
      if (name.includes("Constructor#") && name.replace("Constructor#", ".") in ponyfills) return;
      const { parent: access, parent: { parent: call } } = node;
      if (
        name in ponyfills && ts.isPropertyAccessExpression(access) && ts.isCallExpression(call) &&
        call.expression === access
      ) {
        const ponyfill = `ponyfills["${name}"]`;
        const [before, after] = ts.isOptionalChain(access)
          ? [`ponyfills.methodIfThere(${ponyfill}, `, ")?.("]
          : [`${ponyfill}(`, ", "];
        edits.push([call.getStart(), call.getStart(), before]);
        edits.push([access.expression.end, call.arguments.pos, after]);
        return;
      }
      const { line } = source.getLineAndCharacterOfPosition(node.getStart());
      const advice = name in ponyfills ? "call it where it is named" : `add it to ${PONYFILLS}`;
      throw new Error(`${file}:${line + 1} uses ${name}, which Node 20 lacks; ${advice}`);
    });
    if (edits.length === 0) return source.text;
    // From the end. Of calls that begin at one place, the inner one was visited first, and its start must end up last.
    const text = edits.toSorted(([a], [b]) => b - a)
      .reduce((text, [from, to, put]) => text.slice(0, from) + put + text.slice(to), source.text);
    return `${text}\nimport * as ponyfills from ${JSON.stringify(ROOT + PONYFILLS)};\n`;
  }

  /** Such as `Map#getOrInsert`, `MapConstructor#groupBy` or `Temporal`; undefined for all that ES2023 has. */
  #newerName(node: ts.Identifier): string | undefined {
    if (!this.#names.has(node.text) || ts.isPartOfTypeNode(node)) return undefined;
    const checker = this.#checker;
    const { parent } = node;
    const symbol = ts.isBindingElement(parent) && ts.isObjectBindingPattern(parent.parent)
      ? checker.getTypeAtLocation(parent.parent).getProperty(node.text)
      : checker.getSymbolAtLocation(node);
    const { declarations = [] } = symbol ?? {};
    const [first] = declarations;
    const isNewer = (each: ts.Node) => newerLibrary.test(each.getSourceFile().fileName);
    if (first === undefined || !declarations.every(isNewer)) return undefined;
    if (ts.isInterfaceDeclaration(first.parent) && isLibrary(first)) {
      return `${first.parent.name.text.replace(/^Readonly/, "")}#${node.text}`;
    }
    return isLibrary(first) ? node.text : undefined;
  }
}

/** Whether a declaration is of the language, and not of a module. */
function isLibrary(declaration: ts.Node): boolean {
  return !ts.findAncestor(
    declaration,
    (node) => ts.isModuleDeclaration(node) && ts.isStringLiteral(node.name),
  );
}

function visit(node: ts.Node, act: (node: ts.Node) => void): void {
  act(node);
  ts.forEachChild(node, (child) => visit(child, act));
}
