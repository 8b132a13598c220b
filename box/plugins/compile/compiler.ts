// Compiles the scripts of one runner, each once.

import vm from "node:vm";
import { dirname } from "@std/path";
import type { TransformResult } from "esbuild";
import { fieldsOf } from "../../../core/data/record.ts";
import { messageOf } from "../../../core/error.ts";
import { wantsDebugger } from "../../debugger.ts";
import { describeBuildError, type Esbuild, withEsbuild } from "../esbuild.ts";
import { type Resolver, urlOf } from "../resolver.ts";
import type { Rewriter, Rewritten } from "../rewriter.ts";
import { withInlineMap } from "../rewriting.ts";
import type { Runtime } from "../runtime.ts";
import {
  commonJsFunction,
  esFunction,
  headAndBody,
  type ModuleFunction,
  transformOf,
} from "./module_function.ts";

/** The generator of a module, which stops at each static import. */
export type ModuleBody =
  | Generator<string, void, unknown>
  | AsyncGenerator<string, void, unknown>;

export interface CompiledScript extends Omit<ModuleFunction, "code"> {
  /** Creates the module's generator function from the variables of CommonJS, `import.meta` and `import()`. */
  readonly instantiate: (...scope: unknown[]) => (this: unknown) => ModuleBody;
}

/** esbuild's `transformSync`; undefined until esbuild has been loaded, which takes an asynchronous import. */
let transformSync: Esbuild["transformSync"] | undefined;

/** esbuild's output for a file. An error is thrown only if the file is really imported. */
type Compiled = readonly [file: string, result: TransformResult | Error];

/** The results of {@linkcode compileAhead}, with which each compiler begins. */
let compiledAhead: readonly Compiled[] = [];

/** Compiles files without running them, for a process that will not be allowed to start esbuild later. */
export async function compileAhead(
  files: readonly string[],
  resolver: Resolver,
  runtime: Runtime,
): Promise<void> {
  compiledAhead = await transformAll(files, resolver, runtime);
}

function transformAll(
  files: readonly string[],
  resolver: Resolver,
  { target }: Runtime,
): Promise<Compiled[]> {
  return withEsbuild((esbuild) => {
    transformSync = esbuild.transformSync;
    const transform = async (file: string): Promise<Compiled> => {
      const input = transformOf(file, resolver, target);
      try {
        return [file, await esbuild.transform(...input)];
      } catch (error) {
        return [file, errorOf(file, error)];
      }
    };
    const orError = (file: string) => transform(file).catch((error): Compiled => [file, error]);
    return Promise.all(files.map(orError));
  }).catch((error) => files.map((file) => [file, errorOf(file, error)]));
}

export class Compiler {
  readonly #runtime: Runtime;
  readonly #results = new Map(compiledAhead);
  readonly #scripts = new Map<string, CompiledScript>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  has(file: string): boolean {
    return this.#scripts.has(file);
  }

  forget(file: string): void {
    this.#results.delete(file);
    this.#scripts.delete(file);
  }

  /**
   * Compiles files all at once.
   *
   * @param files Importers come before what they import.
   * @param rewriter Changes the first file, and those that it then wants.
   */
  async prepare(files: readonly string[], resolver: Resolver, rewriter?: Rewriter): Promise<void> {
    const open = files.filter((file) => !this.#results.has(file) && !resolver.isCommonJs(file));
    if (open.length > 0 || transformSync === undefined) {
      for (const each of await transformAll(open, resolver, this.#runtime)) {
        this.#results.set(...each);
      }
    }
    const mapped: Promise<unknown>[] = [];
    for (const file of files) {
      if (resolver.isCommonJs(file)) this.scriptOf(file, resolver);
      const result = this.#results.get(file);
      // A later import may want a file that this rewriter does not.
      const isDue = rewriter === undefined || file === files[0] || rewriter.wants(file);
      if (result === undefined || result instanceof Error || this.has(file) || !isDue) continue;
      this.#scripts.set(file, this.#finish(file, result, resolver, mapped, rewriter));
    }
    await Promise.all(mapped);
  }

  /**
   * A file's script. If it is not prepared, as for a `require` with a computed name, esbuild runs for it alone.
   *
   * @throws {Error} with the position, if the file does not compile.
   */
  scriptOf(file: string, resolver: Resolver): CompiledScript {
    return this.#scripts.getOrInsertComputed(file, () => {
      if (resolver.isCommonJs(file)) {
        return evaluated(commonJsFunction(file, resolver.requireText(file)), urlOf(file));
      }
      const result = this.#results.get(file) ?? this.#transformNow(file, resolver);
      // The file may be fixed before it is imported again.
      this.#results.delete(file);
      if (result instanceof Error) throw result;
      return this.#finish(file, result, resolver, []);
    });
  }

  #transformNow(file: string, resolver: Resolver): TransformResult | Error {
    const input = transformOf(file, resolver, this.#runtime.target);
    try {
      return transformSync?.(...input) ?? errorOf(file, "it could not be loaded");
    } catch (error) {
      return errorOf(file, error);
    }
  }

  /** @param mapped Gets the promise after which stacks name the script's own lines. */
  #finish(
    file: string,
    result: TransformResult,
    resolver: Resolver,
    mapped: Promise<unknown>[],
    rewriter?: Rewriter,
  ): CompiledScript {
    const { code, map } = rewriter ? rewritten(file, result, resolver, rewriter) : result;
    const text = resolver.requireText(file);
    const made = esFunction(code, text);
    const { name, ready } = this.#runtime.nameScript(file, map);
    mapped.push(ready);
    if (!wantsDebugger()) return evaluated(made, name);
    // A debugger reads the map from the script itself, and shows the text that runs.
    const whole = JSON.stringify({ ...JSON.parse(map), sourcesContent: [text] });
    return evaluated({ ...made, code: withInlineMap({ code: made.code, map: whole }) }, name);
  }
}

/**
 * Applies a rewriter to esbuild's output. It gets empty lines in place of esbuild's own, which are not the user's code.
 */
function rewritten(
  file: string,
  { code, map }: Rewritten,
  resolver: Resolver,
  rewriter: Rewriter,
): Rewritten {
  const [head, body] = headAndBody(code);
  const blank = head.replaceAll(/./g, "");
  const imports = esFunction(code, resolver.requireText(file)).imports
    .flatMap(({ specifier }) => resolver.follow(specifier, file) ?? []);
  const made = rewriter.rewrite({ file, code: blank + body, map, imports });
  return made ? { ...made, code: head + made.code.slice(blank.length) } : { code, map };
}

function evaluated({ code, ...rest }: ModuleFunction, filename: string): CompiledScript {
  // For an `import()` within `eval`. Early versions of Node 20 lack the constants.
  const options = {
    filename,
    importModuleDynamically: vm.constants?.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  };
  return { ...rest, instantiate: (...scope) => vm.runInThisContext(code, options)(...scope) };
}

function errorOf(file: string, error: unknown): Error {
  return new Error(
    fieldsOf(error).errors
      ? describeBuildError(error, dirname(file))
      : `${file} needs esbuild, which must be installed and allowed to run: ${messageOf(error)}`,
  );
}
