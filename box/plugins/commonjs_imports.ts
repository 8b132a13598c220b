// Decides what an ES module gets when it imports a CommonJS file, from the statements that name the
// file. commonjs_modules.ts has the modules that stand for it.

import { createRequire } from "node:module";
import { isAbsolute } from "@std/path";
import {
  inBetweenCode,
  lexedNamesOf,
  namesOf,
  namespaceName,
  ownModuleCode,
} from "./commonjs_modules.ts";
import { withoutTypes } from "./compiler.ts";
import { edited } from "./compile/edits.ts";
import { isTypeScript } from "./compile/plain.ts";
import { type ImportStatement, importStatementsIn, wantedBy } from "./es_imports.ts";
import { compilerOfFile, compilerOfUrl, isCommonJsUrl, moduleAt, textAt } from "./module_urls.ts";
import { isRemote } from "./resolver.ts";

// The runtime has one list of modules for the whole process, so this state is global too.
/** The imports of each ES module, by its URL. Those that the hooks do not serve are read when they are needed. */
const statements = new Map<string, readonly ImportStatement[]>();
/** The names that each file's own module exports, by its URL. */
const ownNames = new Map<string, readonly string[]>();

/** An import whose specifier has led to a CommonJS file. */
export interface CommonJsImport {
  readonly specifier: string;
  readonly parentUrl: string;
  /** The URL of the file's own module. */
  readonly url: string;
  place(): string;
  /** Runs the file now, and returns its exports. */
  runEarly(): unknown;
}

/** The code of the module at `url`, which stands for a CommonJS or JSON file. */
export function codeOfCommonJs(url: string): string {
  const file = moduleAt(url);
  // Reading JSON runs nothing.
  const isJson = file.endsWith(".json");
  return ownModuleCode(file, isJson ? namesOf(createRequire(file)(file)) : ownNamesOf(url));
}

function ownNamesOf(url: string): readonly string[] {
  return ownNames.getOrInsertComputed(url, () => lexedNamesOf(moduleAt(url), javaScriptOf));
}

function javaScriptOf(file: string): string | undefined {
  const compiler = compilerOfFile(file);
  if (!isAbsolute(file) || !compiler.resolver.isCommonJs(file)) return undefined;
  return compiler.serves(file) ? compiler.codeOf(file) : compiler.resolver.read(file);
}

/** The code of the module that the importer gets. */
export function codeForImporter(found: CommonJsImport): string {
  const { specifier, parentUrl, url } = found;
  const file = moduleAt(url);
  const { names, namespaces, isReexported } = wantedBy(
    statementsOf(parentUrl).filter((each) => each.specifier === specifier),
  );
  const isPackage = isPackageUrl(parentUrl);
  const own = new Set(ownNamesOf(url));
  const codeWith = (wanted: readonly string[], isSeenWhole: boolean, isChecked: boolean) => {
    const names = [...new Set(wanted)].filter((name) => !own.has(name));
    const asked = isChecked && names.length > 0 ? { specifier, place: found.place() } : undefined;
    return inBetweenCode(url, { file, names, asked }, isSeenWhole);
  };
  if (isPackage) {
    const used = namespaces.flatMap(({ name }) => membersUsedIn(parentUrl, name));
    return codeWith([...names, ...used], isReexported || namespaces.length > 0, used.length === 0);
  }
  const whole = namespaces.length > 0 ? [namespaceName] : [];
  // `export *` needs every name, and the lexer misses even those of `module.exports = { a: 1, b: 2 }`.
  const all = isReexported ? namesOf(found.runEarly()) : [];
  return codeWith([...all, ...names, ...whole], isReexported, !isReexported);
}

/** The code of a module with all exports of a CommonJS file, under the name that `import * as` becomes. */
export const namespaceCode = (url: string): string =>
  inBetweenCode(url, { file: moduleAt(url), names: [namespaceName] }, true);

/**
 * Takes note of a served ES module, and lets each `* as NAME` of a CommonJS file have all its exports.
 *
 * @param urlOf Resolves one of its specifiers; undefined if that fails.
 */
export function withWholeNamespaces(
  url: string,
  code: string,
  urlOf: (specifier: string) => string | undefined,
): string {
  const all = importStatementsIn(code);
  statements.set(url, all);
  const stars = all.filter(({ text, specifier }) =>
    text.includes("*") && !/^import\s+defer\b/.test(text) && isCommonJsUrl(urlOf(specifier) ?? "")
  );
  const edits = wantedBy(stars).namespaces.map(({ name, start, end }) => (
    { start, end, text: `{ "${namespaceName}" as ${name} }` }
  ));
  return edits.length === 0 ? code : edited(code, edits);
}

export function isPackageUrl(url: string): boolean {
  return compilerOfUrl(url).resolver.isPackaged(moduleAt(url));
}

export function statementsOf(url: string): readonly ImportStatement[] {
  return statements.getOrInsertComputed(url, () => {
    const file = moduleAt(url);
    const text = textAt(url);
    return importStatementsIn(isTypeScript(file) ? withoutTypes(urlPath(file), text).code : text);
  });
}

const urlPath = (module: string): string => isRemote(module) ? new URL(module).pathname : module;

/** The names that a package seems to take from a namespace. One that was built for bundlers may need more than Node finds. */
function membersUsedIn(url: string, namespace: string): string[] {
  const text = textAt(url);
  const escaped = RegExp.escape(namespace);
  const member = new RegExp(`(?<![\\w$.])${escaped}\\.([\\w$]+)`, "g");
  const pattern = new RegExp(`\\{([^{}]*)\\}\\s*=\\s*${escaped}(?![\\w$.])`, "g");
  const destructured = text.matchAll(pattern)
    .flatMap(([, fields = ""]) => fields.matchAll(/(?:^|,)\s*([\w$]+)/g));
  return [...text.matchAll(member), ...destructured].map(([, name = ""]) => name)
    .filter((name) => name !== "default");
}
