// Tells the two kinds of decorators apart. They look the same where they are applied, and standard
// ones must keep working beside a tsconfig.json with `experimentalDecorators`.

import { isScript, ownFiles } from "../own_files.ts";
import { isInstalled } from "../project.ts";
import { codeIn, declarationOf, type SourceReader } from "./scan.ts";

/** What gives away the kind of a decorator in its declaration. The first sign that fits decides. */
const signs: readonly (readonly [RegExp, "standard" | "experimental"])[] = [
  [/DecoratorContext|addInitializer/, "standard"],
  [
    /\b(?:Class|Method|Parameter|Property)Decorator\b|[dD]escriptor|\.value\s*=[^=]/,
    "experimental",
  ],
  // It takes a target and a key.
  [/\(\s*_?(?:target|object|proto\w*)\b[^,()]*,\s*_?(?:key|prop|name)/, "experimental"],
  // A library makes it.
  [/^[^=(]*=\s*(?!function|async)[\w.]+\(/, "experimental"],
  // Its second parameter is named as a context, or is destructured or read as one.
  [/\(\s*\w[^,()]*,\s*_?(?:context|ctx)\b/, "standard"],
  [/,\s*\{\s*(?:kind|name)\b[\w\s,]*\}\s*(?::|\)\s*[{=])/, "standard"],
  [/\(\s*\w[^,()]*,\s*(\w+)\b[^,()]*\)[^]*\b\1\.(?:kind|name)\b/, "standard"],
  // It calls its only parameter, which is then a method.
  [
    /^[^(]*\(\s*(\w+)\b[^,()]*\)[^]*(?<!\.|new )\b\1(?:\.apply\(this|\.call\(this|\((?:\)|\.\.\.))/,
    "standard",
  ],
];

/** The names of the decorators that a text applies. */
export function decoratorsIn(text: string): string[] {
  if (!text.includes("@") || !/\bclass\b/.test(text)) return [];
  const uses = codeIn(text).matchAll(/(?<![^\s(){},;])@\(?(?:[\w$]+\.)*([\w$]+)/g);
  return [...new Set(uses.map(([, name = ""]) => name))];
}

/** Whether a text has a decorator between braces, and so not only on its top-level classes. */
export function decoratesMembers(text: string): boolean {
  let depth = 0;
  for (const [sign] of codeIn(text).matchAll(/[{}@]/g)) {
    if (sign !== "@") depth += sign === "{" ? 1 : -1;
    else if (depth > 0) return true;
  }
  return false;
}

/** Whether a file decorates an `accessor`, or applies a standard decorator of its project. */
export function hasStandardDecorators(file: string, { read, follow }: SourceReader): boolean {
  const text = read(file) ?? "";
  if (/\baccessor +[#\w]/.test(codeIn(text))) return true;
  // A declaration is taken to end before the next line that begins a statement without indentation.
  const names = decoratorsIn(text).map(declarationOf).join("|");
  const declarations = new RegExp(`(?:${names})[^]*?(?=\\n[\\w@]|@|$)`, "g");
  const readOwn = (path: string) => isScript(path) && !isInstalled(path) ? read(path) : undefined;
  return ownFiles(file, follow, readOwn).values()
    .flatMap(({ text }) =>
      text.search(declarations) < 0 ? [] : codeIn(text).match(declarations) ?? []
    )
    .some((code) => signs.find(([sign]) => sign.test(code))?.[1] === "standard");
}
