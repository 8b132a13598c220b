// Rewritten copies of the user's modules, for `simulate` in Deno. The originals cannot be rewritten there: the test may
// have imported them already, and to the test runner a load hook looks like a leak. A copy stands in for its original
// only if the test cannot tell them apart.

import { registerHooks, type ResolveHookSync, stripTypeScriptTypes } from "node:module";
import { parse } from "@babel/parser";
import { basename, fromFileUrl, toFileUrl } from "@std/path";
import { importBlob } from "../../../box/plugins/import_blob.ts";
import { importsIn } from "../../../box/plugins/own_files.ts";
import { type Resolved, Resolver, urlOf } from "../../../box/plugins/resolver.ts";
import type { Rewriter, Script } from "../../../box/plugins/rewriter.ts";
import { scriptOf } from "../../../box/plugins/rewriting.ts";
import { messageOf, unlessThrown } from "../../../core/error.ts";
import { keepsState } from "./module_state.ts";

type Module = { default?: unknown };

/** For a `blob:` module, Deno asks the hooks only about URLs whose scheme it does not know. */
const scheme = "ovid-import:";

/** How deep the exports of a copy are compared with those of its original. */
const depthMax = 4;

/** The copies of one search. Agents share them as they share the originals. */
export class ModuleCopies implements Disposable {
  readonly #rewriter: Rewriter;
  readonly #resolver = new Resolver();
  /** The URL of each copy, by that of its original, and the reverse. */
  readonly #copies = new Map<string, string>();
  readonly #originals = new Map<string, string>();
  /** The files whose copies are not rewritten. */
  readonly #others = new Set<string>();
  /** Hooks are those of the whole process, so imports take turns. */
  #imports: Promise<unknown> = Promise.resolve();

  constructor(rewriter: Rewriter) {
    this.#rewriter = rewriter;
  }

  /** The rewritten copy of an agent's file, which has been imported. If it can have none, the rewriter is told why. */
  ofAgent(file: string): Promise<Module | undefined> {
    return this.#inTurn(file).catch((error) => {
      const [why] = messageOf(error).replace(/^(?:Type)?Error: /, "").split("\n", 1);
      return void this.#rewriter.skip(file, `${why}; ovid sim counts them`);
    });
  }

  /**
   * The copy of another file, such as an invariant, if it imports one of the copies. The functions that only it calls
   * are then known to be no part of a handler.
   */
  async ofOther(file: string): Promise<Module | undefined> {
    const isCopied = (specifier: string) =>
      this.#copies.has(urlOf(this.#resolve(specifier, file).module ?? file));
    if (!importsIn(Deno.readTextFileSync(file)).some(isCopied)) return undefined;
    this.#others.add(file);
    return await this.#inTurn(file).catch(() => undefined);
  }

  [Symbol.dispose](): void {
    for (const url of this.#originals.keys()) URL.revokeObjectURL(url);
  }

  #inTurn(file: string): Promise<Module> {
    const imported = this.#imports.then(() => this.#import(file));
    this.#imports = imported.catch(() => {});
    return imported;
  }

  #resolve(specifier: string, importer: string): Partial<Resolved> {
    return unlessThrown(() => this.#resolver.resolve(specifier, importer, ["node", "import"])) ??
      {};
  }

  async #import(file: string): Promise<Module> {
    const needed = new Set([toFileUrl(file).href]);
    const copy = this.#copyOf(toFileUrl(file).href);
    const resolve: ResolveHookSync = (marked, context, next) => {
      const parentURL = this.#originals.get(context.parentURL ?? "");
      if (parentURL === undefined || !marked.startsWith(scheme)) return next(marked, context);
      const specifier = decodeURIComponent(marked.slice(scheme.length));
      const { module, external } = this.#resolve(specifier, fromFileUrl(parentURL));
      if (
        module !== undefined && (this.#rewriter.wants(module) || this.#copies.has(urlOf(module)))
      ) {
        needed.add(urlOf(module));
        return { url: this.#copyOf(urlOf(module)), shortCircuit: true };
      }
      try {
        return next(specifier, { ...context, parentURL });
      } catch (error) {
        // Other hooks take the place of the original, but the runtime keeps that of the copy.
        const url = module === undefined
          ? external && import.meta.resolve(external)
          : urlOf(module);
        if (!url) throw error;
        return { url, shortCircuit: true };
      }
    };
    const hooks = registerHooks({ resolve });
    const module = await importBlob(copy).finally(() => hooks.deregister());
    for (const url of needed) {
      if (isAlike(await importBlob(url), await importBlob(this.#copyOf(url)), depthMax)) continue;
      throw new Error(`the test has changed what ${basename(fromFileUrl(url))} exports`);
    }
    return module;
  }

  #copyOf(url: string): string {
    return this.#copies.getOrInsertComputed(url, () => {
      const code = this.#rewritten(fromFileUrl(url));
      const copy = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
      this.#originals.set(copy, url);
      return copy;
    });
  }

  #rewritten(file: string): string {
    const name = basename(file);
    if (!/\.m?[jt]s$/.test(file)) throw new Error(`${name} is no plain ES module`);
    const text = Deno.readTextFileSync(file);
    const script = file.endsWith("js") ? { file, code: text } : compiled(file, text);
    if (script.code.includes("import.meta")) throw new Error(`${name} uses import.meta`);
    if (keepsState(script.code)) throw new Error(`${name} has variables that the test may share`);
    const rewritten = this.#others.has(file) ? script : this.#rewriter.rewrite(script);
    if (rewritten === undefined) throw new Error(`${name} cannot be read`);
    return withMarkedImports(rewritten.code);
  }
}

function withMarkedImports(code: string): string {
  const { body } = parse(code, { sourceType: "module", attachComment: false }).program;
  return body.flatMap((each) => "source" in each && each.source ? [each.source] : [])
    .reduceRight(
      (text, { start, end, value }) =>
        `${text.slice(0, start ?? 0)}"${scheme}${encodeURIComponent(value)}"${
          text.slice(end ?? 0)
        }`,
      code,
    );
}

function compiled(file: string, text: string): Script {
  const script = scriptOf(file, stripTypeScriptTypes(text, { mode: "transform", sourceMap: true }));
  const sources = [toFileUrl(file).href];
  return { ...script, map: JSON.stringify({ ...JSON.parse(script.map ?? "{}"), sources }) };
}

/** Whether two values have the same plain data, and functions of the same names. Instances of classes are alike. */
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
