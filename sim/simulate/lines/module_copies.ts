// Rewritten copies of the user's modules, for `simulate` in Deno. The originals cannot be rewritten
// there: the test may have imported them already, and to the test runner a load hook looks like a
// leak. A copy stands in for its original only if the test cannot tell them apart.

import { registerHooks, type ResolveHookSync, stripTypeScriptTypes } from "node:module";
import { parse } from "@babel/parser";
import type { StringLiteral } from "@babel/types";
import { basename, toFileUrl } from "@std/path";
import { firstGeneration } from "../../../box/plugins/generation.ts";
import { runnerOf } from "../../../box/plugins/import.ts";
import { importBlob } from "../../../box/plugins/import_blob.ts";
import { importsIn } from "../../../box/plugins/own_files.ts";
import { type Resolved, Resolver, urlOf } from "../../../box/plugins/resolver.ts";
import { realPath } from "../../../box/plugins/project.ts";
import type { Rewriter, Script } from "../../../box/plugins/rewriter.ts";
import { scriptOf } from "../../../box/plugins/rewriting.ts";
import type { Runner } from "../../../box/plugins/runner.ts";
import { messageOf, unlessThrown } from "../../../core/error.ts";
import { keepsState } from "./module_state.ts";

type Module = { default?: unknown };

interface Copy {
  /** The file of the original module. */
  readonly file: string;
  readonly url: string;
  readonly specifiers: readonly string[];
}

/**
 * A private URL scheme for imports. In a `blob:` module, Deno calls the hooks only for schemes that
 * it does not know.
 */
const scheme = "ovid-import:";

/** How deep the exports of a copy are compared with those of its original. */
const depthMax = 4;

/** The copies of one search. Agents share them as they share the originals. */
export class ModuleCopies implements Disposable {
  readonly #rewriter: Rewriter;
  readonly #resolver = new Resolver();
  /** The copies, by the paths of their originals. */
  readonly #copies = new Map<string, Copy>();
  /** The files that are copied without probes, such as invariants. */
  readonly #others = new Set<string>();
  /** Runs the copies of files that a runner has run. They are compiled as their originals are. */
  #runner: Runner | undefined;
  /** The files of which that runner has copies. */
  readonly #compiled = new Set<string>();
  /** Serializes the imports, since module hooks are global to the process. */
  #imports: Promise<unknown> = Promise.resolve();

  constructor(rewriter: Rewriter) {
    this.#rewriter = rewriter;
  }

  /**
   * Imports an instrumented copy of an agent's module, whose original is already imported. If no
   * copy is possible, tells the rewriter why.
   */
  ofAgent(file: string): Promise<Module | undefined> {
    return this.#inTurn(file).catch((error) => {
      const [why] = messageOf(error).split("\n", 1);
      return void this.#rewriter.skip(file, `${why}; ovid sim counts them`);
    });
  }

  /**
   * Imports a copy of another module, such as an invariant, if it imports a module that was copied.
   * Functions that only this module calls are then known not to be handler code.
   */
  async ofOther(file: string): Promise<Module | undefined> {
    const specifiers = importsIn(Deno.readTextFileSync(file));
    if (this.#copiedImports({ file, specifiers }).length === 0) return undefined;
    this.#others.add(file);
    return await this.#inTurn(file).catch(() => undefined);
  }

  [Symbol.dispose](): void {
    for (const { url } of this.#copies.values()) URL.revokeObjectURL(url);
  }

  #inTurn(file: string): Promise<Module> {
    const isCompiled = firstGeneration.loaders.get(realPath(file)) === "runner";
    const imported = this.#imports.then(() => isCompiled ? this.#run(file) : this.#import(file));
    this.#imports = imported.catch(() => {});
    return imported;
  }

  async #run(first: string): Promise<Module> {
    const originals = await runnerOf(firstGeneration);
    const runner = this.#runner ??= originals.copy((file) => {
      if (this.#compiled.has(file)) return true;
      if (!this.#rewriter.wants(file)) return false;
      this.#copiable(file);
      return this.#compiled.add(file).has(file);
    });
    this.#copiable(first);
    this.#compiled.add(first);
    const copy = await runner.import(first, this.#others.has(first) ? undefined : this.#rewriter);
    for (const file of this.#compiled) {
      requireAlike(file, await originals.import(file), await runner.import(file));
    }
    return copy;
  }

  async #import(first: string): Promise<Module> {
    const needed = new Set([this.#copyOf(first)]);
    for (const copy of needed) {
      for (const file of this.#copiedImports(copy)) needed.add(this.#copyOf(file));
    }
    // While a load hook is registered, Deno loads only the `blob:` modules that the import names,
    // so name them all.
    const all = Array.from(needed, ({ url }) => `import "${url}";`).join("");
    const hooks = registerHooks({ resolve: this.#resolveHook });
    await importBlob(`data:text/javascript,${all}`).finally(() => hooks.deregister());
    for (const { file, url } of needed) {
      requireAlike(file, await importBlob(urlOf(file)), await importBlob(url));
    }
    return await importBlob(this.#copyOf(first).url);
  }

  readonly #resolveHook: ResolveHookSync = (marked, context, next) => {
    const { file } = [...this.#copies.values()].find(({ url }) => url === context.parentURL) ?? {};
    if (file === undefined || !marked.startsWith(scheme)) return next(marked, context);
    const specifier = decodeURIComponent(marked.slice(scheme.length));
    const { module, external } = this.#resolve(specifier, file);
    const copy = this.#copies.get(module ?? "");
    if (copy !== undefined) return { url: copy.url, shortCircuit: true };
    try {
      return next(specifier, { ...context, parentURL: urlOf(file) });
    } catch (error) {
      // Other hooks accept the original's URL as the parent, but the runtime still resolves against
      // the copy's. So resolve the import here.
      const url = module === undefined ? external && import.meta.resolve(external) : urlOf(module);
      if (!url) throw error;
      return { url, shortCircuit: true };
    }
  };

  #resolve(specifier: string, importer: string): Partial<Resolved> {
    const resolve = () => this.#resolver.resolve(specifier, importer, ["node", "import"]);
    return unlessThrown(resolve) ?? {};
  }

  /** Those imports of a module that get copies too. */
  #copiedImports({ file, specifiers }: Omit<Copy, "url">): string[] {
    return specifiers.flatMap((specifier) => this.#resolve(specifier, file).module ?? [])
      .filter((each) => this.#rewriter.wants(each) || this.#copies.has(each));
  }

  #copyOf(file: string): Copy {
    return this.#copies.getOrInsertComputed(file, () => {
      const code = this.#rewritten(file);
      const { body } = parse(code, { sourceType: "module", attachComment: false }).program;
      const sources = body.flatMap((each) => "source" in each && each.source ? [each.source] : []);
      const blob = new Blob([sources.reduceRight(withScheme, code)], { type: "text/javascript" });
      return {
        file,
        url: URL.createObjectURL(blob),
        specifiers: sources.map(({ value }) => value),
      };
    });
  }

  #rewritten(file: string): string {
    const script = this.#copiable(file);
    if (script.code.includes("import.meta")) throw new Error(`${basename(file)} uses import.meta`);
    const rewritten = this.#others.has(file) ? script : this.#rewriter.rewrite(script);
    if (rewritten === undefined) throw new Error(`${basename(file)} cannot be read`);
    return rewritten.code;
  }

  /**
   * A file's JavaScript, as Deno compiles it.
   *
   * @throws {Error} if the test might tell a copy from the original.
   */
  #copiable(file: string): Script {
    const name = basename(file);
    if (!/\.m?[jt]s$/.test(file) || this.#resolver.isCommonJs(file)) {
      throw new Error(`${name} is no plain ES module`);
    }
    const text = Deno.readTextFileSync(file);
    const script = file.endsWith("js") ? { file, code: text } : withoutTypes(file, text);
    if (keepsState(script.code)) throw new Error(`${name} has variables that the test may share`);
    return script;
  }
}

function withoutTypes(file: string, text: string): Script {
  const script = scriptOf(file, stripTypeScriptTypes(text, { mode: "transform", sourceMap: true }));
  const map = { ...JSON.parse(script.map ?? "{}"), sources: [toFileUrl(file).href] };
  return { ...script, map: JSON.stringify(map) };
}

function requireAlike(file: string, original: Module, copy: Module): void {
  if (isAlike(original, copy, depthMax)) return;
  throw new Error(`the test has changed what ${basename(file)} exports`);
}

/** Prefixes one import specifier in `code` with the private scheme. */
function withScheme(code: string, { start, end, value }: StringLiteral): string {
  const marked = JSON.stringify(scheme + encodeURIComponent(value));
  return code.slice(0, start ?? 0) + marked + code.slice(end ?? 0);
}

/**
 * Whether two values have the same plain data, and functions of the same names. Instances of
 * classes are alike.
 */
function isAlike(a: unknown, b: unknown, depth: number): boolean {
  if (typeof a === "function" && typeof b === "function") return a.name === b.name;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) {
    return typeof a === "symbol" || Object.is(a, b);
  }
  const isPlain = [null, Object.prototype, Array.prototype].includes(Object.getPrototypeOf(a));
  if (depth === 0 || !isPlain) return true;
  return Object.keys({ ...a, ...b })
    .every((key) => isAlike(Reflect.get(a, key), Reflect.get(b, key), depth - 1));
}
