// Compiles users' files for the runtime's module hooks. Hooks are synchronous, and a synchronous call
// of esbuild starts a process. So the files whose imports are written out are compiled beforehand.

import { dirname, toFileUrl } from "@std/path";
import type { TransformOptions } from "esbuild";
import { assert, messageOf } from "../../core/error.ts";
import { describeBuildError, withEsbuild } from "./bundled_imports.ts";
import { isScript } from "./own_files.ts";
import type { Resolver } from "./resolver.ts";
import type { Plan } from "./compile/plan.ts";
import { isTypeScript } from "./compile/scan.ts";
import { staticRequire, transformOptions } from "./compile/transform.ts";

const computedImport = /\b(?:import|require)\((?!\s*["'][^"']*["']\s*[,)])/;

export class HookCompiler {
  readonly #resolver: Resolver;
  /** By path. Like the runtime, the compiler reads each file only once. */
  readonly #plans = new Map<string, Plan | undefined>();
  readonly #compiled = new Map<string, string>();
  #compileNow: ((plan: Plan) => string) | undefined;

  constructor(resolver: Resolver) {
    this.#resolver = resolver;
  }

  /** Compiles a file and its imports, and tells whether one of them requires a user's ES module. */
  async prepare(first: string): Promise<{ requiresModule: boolean }> {
    const resolver = this.#resolver;
    const files = resolver.ownFiles(first);
    const plans = [...files.keys()].filter((file) => !this.#compiled.has(file))
      .flatMap((file) => this.#planFor(file) ?? []);
    const mayNeedMore = files.values().some(({ text }) => computedImport.test(text));
    if (plans.length > 0 || (mayNeedMore && !this.#compileNow)) await this.#compile(plans);
    const requiresModule = files.keys().flatMap((file) =>
      [...this.#compiled.get(file)?.matchAll(staticRequire) ?? []]
        .flatMap(([, specifier = ""]) => resolver.follow(specifier, file) ?? [])
    ).some((file) => files.has(file) && isScript(file) && !resolver.isCommonJs(file));
    return { requiresModule };
  }

  /** Where esbuild cannot run, all files are left to the runtime, which suffices for many. */
  async #compile(plans: readonly Plan[]): Promise<void> {
    if (Deno.permissions.querySync({ name: "run" }).state !== "granted") return;
    await withEsbuild(async ({ transform, transformSync }) => {
      await Promise.all(plans.map((plan) =>
        transform(plan.text, optionsOf(plan)).then(
          ({ code }) => this.#compiled.set(plan.file, code),
          // `codeOf` reports a file that does not compile, if that file is ever imported.
          (error) => error.errors ?? Promise.reject(error),
        )
      ));
      this.#compileNow = (plan) => transformSync(plan.text, optionsOf(plan)).code;
    }).catch((error) => {
      console.warn(`Cannot start esbuild, so no tsconfig.json is applied: ${messageOf(error)}`);
    });
  }

  /** Whether a file runs as the code that {@linkcode codeOf} gives. */
  compiles(file: string): boolean {
    return this.#compileNow !== undefined && this.#planFor(file) !== undefined;
  }

  /**
   * The JavaScript of a file, with its source map.
   *
   * @throws {Error} with the position, if the file does not compile.
   */
  codeOf(file: string): string {
    const plan = this.#planFor(file);
    assert(plan !== undefined && this.#compileNow !== undefined, "the file is one that we compile");
    try {
      return this.#compiled.get(file) ?? this.#compileNow(plan);
    } catch (error) {
      throw new Error(describeBuildError(error, dirname(file)));
    }
  }

  #planFor(file: string): Plan | undefined {
    return this.#plans.getOrInsertComputed(file, () => {
      const plan = this.#resolver.planFor(file);
      // The runtime gives CommonJS its variables, so only its types need compiling.
      return plan?.isCommonJs && !isTypeScript(file) ? undefined : plan;
    });
  }
}

/** Compiled code runs under another URL than its file's, which `import.meta` must not show. */
function optionsOf(plan: Plan): TransformOptions {
  const options = transformOptions(plan);
  if (plan.isCommonJs) return options;
  const meta = JSON.stringify({ url: toFileUrl(plan.file), filename: plan.file });
  return { ...options, banner: `${options.banner}globalThis.Object.assign(import.meta, ${meta});` };
}
