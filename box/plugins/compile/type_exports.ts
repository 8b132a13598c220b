// Lets a file re-export a type without the word `type`. A compiler that sees one file at a time keeps
// such a name, and the runtime then refuses to link it. So the name is read from the other module's
// namespace, where a type is undefined. A value that is mistaken for a type is still exported.

import { isScript } from "../own_files.ts";
import { isInstalled } from "../project.ts";
import { essentialNames } from "../shortcut.ts";
import { blank, codeIn, declarationOf, type SourceReader, withoutComments } from "./scan.ts";

const list = /\b(import|export)(?:\s+[\w$]+\s*,)?\s*\{[\w$\s,]*\}(?:\s*from\s*["'](.*?)["'])?/g;
const item = /(?<=[{,]\s*)([\w$]+)(?:\s+as\s+([\w$]+))?\s*(?:,|(?=\}))/g;
const exportAll =
  /(?:\bexport\s*(?:type\s*)?\*\s*from\s*|(?:exportStar\(|exports\s*=\s*|\.\.\.)require\()["'](.*?)["']/g;

/** The text of a TypeScript file, with its re-exported types rewritten. No other code moves. */
export function withTypeExports(file: string, text: string, reader: SourceReader): string {
  if (!/\bexport\s*\{/.test(text)) return text;
  const code = codeIn(text);
  const items = withoutComments(text).matchAll(list).filter(({ index }) => code[index] !== " ")
    .flatMap(({ 0: statement, 1: keyword, 2: from, index: start }) =>
      statement.matchAll(item).map(({ 0: written, 1: name = "", 2: alias = name, index }) => (
        { isExport: keyword === "export", from, name, alias, written, at: start + index }
      ))
    ).toArray();
  for (const exported of items.filter(({ isExport }) => isExport)) {
    const { from, name } = exported.from !== undefined
      ? exported
      : items.find(({ isExport, alias }) => !isExport && alias === exported.name) ?? exported;
    if (from === undefined || !isType(name, from, file, reader)) continue;
    const { at, written, alias } = exported;
    text = `${text.slice(0, at)}${blank(written)}${text.slice(at + written.length)}
import * as ovidModule${at} from ${JSON.stringify(from)};
const ovidType${at} = ovidModule${at}.${name}; export { ovidType${at} as ${alias} };`;
  }
  return text;
}

function isType(name: string, specifier: string, importer: string, reader: SourceReader): boolean {
  const first = reader.follow(specifier, importer);
  if (first === undefined) {
    if (!/^[A-Z]/.test(name)) return false;
    // Node lacks this function before 20.16.
    const builtIn = globalThis.process.getBuiltinModule?.(specifier);
    if (builtIn !== undefined) return !(name in builtIn);
    // Of Ovid's modules and its zod, users re-export hardly any classes but errors.
    return /^(?:ovid|zod)$/.test(specifier) && !name.endsWith("Error") &&
      !essentialNames.includes(name);
  }
  const word = `\\b${RegExp.escape(name)}\\b`;
  const asType = name === "default"
    ? /\bdefault\s+interface\b/
    : new RegExp(`\\b(?:(?:interface|type)\\s+|type\\s*\\{[^}]*)${word}`);
  const modules = new Set([first]);
  let isFound = false;
  for (const module of modules) {
    const code = withoutComments((isScript(module) && reader.read(module)) || "");
    // The JavaScript of a package does not mention its types.
    const isCompiled = isInstalled(module) && module.endsWith("js");
    if (new RegExp(isCompiled ? word : declarationOf(name)).test(code)) return false;
    isFound ||= isCompiled ? /^[A-Z]/.test(name) : asType.test(code);
    for (const [, next = ""] of code.matchAll(exportAll)) {
      modules.add(reader.follow(next, module) ?? module);
    }
  }
  return isFound;
}
