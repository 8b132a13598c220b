// Compiles the files of one generation for the runtime's module hooks. The runtime's own compiler
// removes the types, as it does for a plain import. esbuild gets only the files that need lowering.

import { stripTypeScriptTypes } from "node:module";
import { encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import { dirname, toFileUrl } from "@std/path";
import type { TransformOptions } from "esbuild";
import { messageOf } from "../../core/error.ts";
import { describeBuildError, withEsbuild } from "./bundled_imports.ts";
import type { Generation } from "./generation.ts";
import { isScript } from "./own_files.ts";
import { realPath } from "./project.ts";
import { Resolver } from "./resolver.ts";
import type { Script } from "./rewriter.ts";
import { scriptOf, withInlineMap } from "./rewriting.ts";
import { edited } from "./compile/edits.ts";
import { isTypeScript } from "./compile/plain.ts";
import { changesImport, type Plan } from "./compile/plan.ts";
import { transformOptions } from "./compile/transform.ts";

const computedImport = /\b(?:import|require)\((?!\s*["'][^"']*["']\s*[,)])/;

const namespaceImport = /\*\s*as\s[^;]{1,200}?\bfrom\s*(["'])(.*?)\1/g;

/** Starts a process for each call. It is undefined until esbuild has been loaded. */
let lowerNow: ((plan: Plan) => string) | undefined;

export class Compiler {
  readonly generation: Generation;
  resolver: Resolver;
  /** By path. Like the runtime, the compiler reads each file only once. */
  readonly #plans = new Map<string, Plan | undefined>();
  readonly #lowered = new Map<string, string>();
  readonly #wholeImporters = new Map<string, boolean>();
  /** By real path. */
  readonly #firstPaths = new Map<string, string>();
  /** Why esbuild could not start. */
  #esbuildError: string | undefined;

  constructor(generation: Generation) {
    this.generation = generation;
    this.resolver = new Resolver(generation.files);
  }

  /**
   * Lowers the files whose imports are written out. Hooks are synchronous, and could only start
   * esbuild once for each file.
   *
   * @returns The paths of the user's scripts that `first` imports, itself included.
   */
  async prepare(first: string): Promise<string[]> {
    // A package may have been installed, or the generation may have taken another tsconfig.json.
    const resolver = this.resolver = new Resolver(this.generation.files);
    const files = resolver.ownFiles(first);
    const plans = [...files.keys()].flatMap((file) => this.#planFor(file) ?? []);
    const open = plans.filter((plan) => plan.needsLowering && !this.#lowered.has(plan.file));
    const mayNeedMore = !lowerNow && files.values().some(({ text }) => computedImport.test(text));
    if (open.length > 0 || mayNeedMore) await this.#lower(open);
    return [...files.keys()].filter(isScript);
  }

  /** If esbuild cannot run, each file that needs it fails when it is imported. */
  async #lower(plans: readonly Plan[]): Promise<void> {
    if (Deno.permissions.querySync({ name: "run" }).state !== "granted") {
      return void (this.#esbuildError = "this program lacks the permission to run it");
    }
    await withEsbuild(async ({ transform, transformSync }) => {
      await Promise.all(plans.map((plan) =>
        transform(...inputOf(plan)).then(
          ({ code }) => this.#lowered.set(plan.file, code),
          // `codeOf` reports a file that does not compile, if that file is ever imported.
          (error) => error.errors ?? Promise.reject(error),
        )
      ));
      lowerNow = (plan) => transformSync(...inputOf(plan)).code;
    }).catch((error) => {
      this.#esbuildError = messageOf(error);
    });
  }

  /** The path by which a user's file was first found. Links may give it others, and it runs only once. */
  firstPathOf(file: string): string {
    if (this.resolver.isPackaged(file)) return file;
    return this.#firstPaths.getOrInsert(realPath(file), file);
  }

  /** Whether the hooks give the runtime a file's contents. Otherwise it reads them, to the same effect. */
  serves(file: string): boolean {
    if (this.resolver.isPackaged(file) || /\.(?:node|wasm)$/.test(file)) return false;
    if (!this.generation.isOnDisk(file)) return true;
    const plan = this.#planFor(file);
    if (plan === undefined) return this.#importsWholeCommonJs(file);
    return !plan.needsLowering || (lowerNow ?? this.#esbuildError) !== undefined;
  }

  /** The hooks change such an import (commonjs_imports.ts), and see only the files that they serve. */
  #importsWholeCommonJs(file: string): boolean {
    const { resolver } = this;
    return this.#wholeImporters.getOrInsertComputed(file, () => {
      const text = isScript(file) && resolver.read(file) || "";
      return text.matchAll(namespaceImport).some(([, , specifier = ""]) =>
        resolver.isCommonJs(resolver.follow(specifier, file) ?? "")
      );
    });
  }

  /**
   * The JavaScript of a script, with its source map.
   *
   * @throws {Error} with the position, if the file does not compile.
   */
  codeOf(file: string): string {
    const plan = this.#planFor(file);
    const { code, map } = this.#compile(file, plan);
    const url = toFileUrl(file).href;
    // An ES module runs under another URL than its file's, which it must not show.
    const head = this.resolver.isCommonJs(file) ? [] : [
      `globalThis.Object.assign(import.meta, ${JSON.stringify({ url, filename: file })});`,
      ...plan?.variables.map(([name, value]) => `var ${name} = ${value};`) ?? [],
    ];
    const { mappings = identityMappings(code), names = [] } = JSON.parse(map ?? "{}");
    const lines = Math.min(head.length, 1);
    return withInlineMap({
      code: head.join("") + "\n".repeat(lines) + code.replace(/^#!/, "//"),
      map: JSON.stringify({
        version: 3,
        sources: [url],
        sourcesContent: [this.resolver.read(file)],
        names,
        mappings: ";".repeat(lines) + mappings,
      }),
    });
  }

  #compile(file: string, plan: Plan | undefined): Script {
    const text = plan === undefined
      ? this.resolver.read(file) ?? Deno.readTextFileSync(file)
      : edited(plan.text, plan.linkEdits);
    if (plan?.needsLowering && !lowerNow && this.#esbuildError !== undefined) {
      // The runtime's compiler knows no tsconfig.json, and would give the file another meaning.
      throw new Error(`${file} needs esbuild, which cannot start: ${this.#esbuildError}`);
    }
    try {
      if (plan?.needsLowering && lowerNow) {
        return scriptOf(file, this.#lowered.get(file) ?? lowerNow(plan));
      }
      return isTypeScript(file) ? withoutTypes(file, text) : { file, code: text };
    } catch (error) {
      throw new Error(describeBuildError(error, dirname(file)));
    }
  }

  #planFor(file: string): Plan | undefined {
    return this.#plans.getOrInsertComputed(file, () => {
      const plan = this.resolver.planFor(file);
      return changesImport(plan) ? plan : undefined;
    });
  }
}

function inputOf(plan: Plan): [text: string, options: TransformOptions] {
  const text = edited(plan.text, [...plan.linkEdits, ...plan.loweringEdits]);
  return [text, transformOptions({ ...plan, variables: [] })];
}

/** Compiles TypeScript as the runtime does when it imports a file itself. */
export function withoutTypes(file: string, text: string): Script {
  const url = toFileUrl(file).href;
  try {
    const script = scriptOf(
      file,
      stripTypeScriptTypes(text, { mode: "transform", sourceMap: true }),
    );
    return {
      ...script,
      map: JSON.stringify({ ...JSON.parse(script.map ?? "{}"), sources: [url] }),
    };
  } catch (error) {
    throw new Error(messageOf(error).replace("file:///stripTypeScriptTypes.ts", () => url));
  }
}

/** The mappings of a source map in which each token stays where it is. */
function identityMappings(text: string): string {
  return encode(
    text.split("\n").map((line, row) =>
      Array.from(line.matchAll(/\w+|\S/g), ({ index }): SourceMapSegment => [index, 0, row, index])
    ),
  );
}
