// Makes esbuild bundle a user's files with their packages, for code that cannot read files: a sandbox, or
// a page. Its own resolution knows no deno.json, and would bundle an installed copy of Ovid.

import { dirname, resolve } from "@std/path";
import type {
  BuildOptions,
  BuildResult,
  Location,
  OnLoadResult,
  OnResolveArgs,
  OnResolveResult,
  PluginBuild,
  TransformFailure,
} from "esbuild";
import { messageOf } from "../../core/error.ts";
import { edited } from "./compile/edits.ts";
import { isTypeScript } from "./compiler_options.ts";
import { inputOf, loaderOf } from "./compile/script.ts";
import { cachedText } from "./deno_cache.ts";
import { withEsbuild } from "./esbuild.ts";
import { isRemote, type Resolved, type Resolver, urlOf } from "./resolver.ts";

/** Bundles into memory. Each file gets the options of its tsconfig.json from {@linkcode loadScript}. */
export function runBundler(options: BuildOptions): Promise<BuildResult> {
  const common = { format: "esm", platform: "neutral", logLevel: "silent" } as const;
  return withEsbuild((esbuild) =>
    esbuild.build({ ...common, bundle: true, write: false, tsconfigRaw: {}, ...options })
  );
}

/** In compiled code, the name of a `require` whose specifier is written out. */
const staticRequire = /\bovid\$require(?=\("([^"]*)"\))/g;

/** The text of each script that has been compiled for a bundle. The bundler's errors point into its code. */
const compiled = new WeakMap<PluginBuild, Map<string, string>>();

/**
 * Loads a script for the bundler, which takes over its source map, and follows what it requires.
 *
 * @param hasPlace Whether it gets its own `import.meta` and the variables of CommonJS.
 */
export async function loadScript(
  build: PluginBuild,
  file: string,
  resolver: Resolver,
  hasPlace: boolean,
): Promise<OnLoadResult> {
  const text = resolver.requireText(file);
  const isOwn = !resolver.isPackaged(file);
  const variables = hasPlace ? variablesOf(file, text, isOwn) : [];
  if (variables.length === 0 && (!isOwn || (!/x$/.test(file) && !/\bclass\b/.test(text)))) {
    return { contents: text, loader: loaderOf(file) };
  }
  const { edits, options } = inputOf(file, text, resolver);
  const nameOf = (variable: string) => `ovid$${variable.replace(".", "_")}`;
  compiled.get(build)?.set(file, text);
  return await build.esbuild.transform(edited(text, edits), {
    ...options,
    sourcemap: "inline",
    define: Object.fromEntries(variables.map(([name]) => [name, nameOf(name)])),
    banner: variables.map(([name, value]) => `var ${nameOf(name)} = ${value};`).join(""),
  }).then(
    ({ code }) => ({
      contents: code.replaceAll(staticRequire, (name) => "require".padEnd(name.length)),
      // In TypeScript, the bundler lets a re-exported name be a type.
      loader: isTypeScript(file) ? "ts" : "js",
    }),
    (error: TransformFailure) => error.errors ? { errors: error.errors } : Promise.reject(error),
  );
}

/** The variables that a script names, each with the expression of its value. All files of a bundle run under one URL. */
function variablesOf(file: string, text: string, isOwn: boolean): [name: string, value: string][] {
  const [path, folder, url] = [file, dirname(file), urlOf(file)].map((it) => JSON.stringify(it));
  const locate = `resolve: (path) => new URL(path, ${url}).href`;
  const meta = `{ url: ${url}, filename: ${path}, dirname: ${folder}, main: false, ${locate} }`;
  const ofCommonJs = {
    __dirname: folder,
    __filename: path,
    require: `globalThis.process?.getBuiltinModule?.("node:module").createRequire(${path})`,
    // An ES module may test `require.main === module`.
    ...text.includes("require.main") && !/\bexports\b/.test(text) && { module: "{}" },
  };
  return Object.entries({ "import.meta": meta, ...isOwn && ofCommonJs })
    .flatMap(([name, value = ""]) => new RegExp(`\\b${name}\\b`).test(text) ? [[name, value]] : []);
}

/** Moves the place of an error from a script's compiled code to the same words in its text. */
function inOwnText(place: Location, text: string): Location {
  const words = place.lineText.substr(place.column, place.length).replaceAll('"', "");
  const lines = text.split(/\r?\n/);
  const at = lines.findIndex((line) =>
    line.includes(words) && /\b(?:from|import|require)\b/.test(line)
  );
  const lineText = lines[at];
  if (lineText === undefined) return place;
  const column = lineText.indexOf(words) - Number(words.length < place.length);
  return { ...place, line: at + 1, column, lineText };
}

/** Where code runs, as packages name it in their `exports`. */
export type Platform = "node" | "browser";

/**
 * Resolves an import for the bundler.
 *
 * @throws {Error} that says what is missing.
 */
export function resolveImport(resolver: Resolver, args: OnResolveArgs, on: Platform): Resolved {
  const how = args.kind === "require-call" ? "require" : "import";
  return resolver.resolve(args.path, args.importer, [on, how]);
}

/** The bundler's answer for an import that was not found. */
export function notFound({ kind }: OnResolveArgs, error: unknown): OnResolveResult {
  // Packages try optional dependencies with `require`, so that fails only when it runs.
  if (kind === "require-call") return { path: messageOf(error), namespace: "missing" };
  return { errors: [{ text: messageOf(error), detail: error }] };
}

/** The bundler's answer for a module that goes into the bundle. */
export function included(resolver: Resolver, args: OnResolveArgs, path: string): OnResolveResult {
  if (isRemote(path)) return { path, namespace: "remote" };
  const isImported = args.kind !== "require-call" && args.kind !== "entry-point";
  if (isImported && resolver.isCommonJs(path)) return { path, namespace: "commonjs" };
  if (!resolver.isPackaged(path)) return { path };
  const [manifest = ""] = resolver.projects.above(path, "package.json");
  return { path, sideEffects: resolver.projects.read(manifest)?.sideEffects !== false };
}

/** The bundler's answer for a module of the runtime. A bundle has no `require`, so it imports what is required. */
export function leftOut({ kind }: OnResolveArgs, path: string): OnResolveResult {
  return kind === "require-call" ? { path, namespace: "required" } : { path, external: true };
}

/** Registers the loaders for the namespaces that the answers above use. Call it first. */
export function loadModules(build: PluginBuild): void {
  const all = /.*/;
  const texts = compiled.getOrInsert(build, new Map());
  build.onEnd(({ errors }) => {
    for (const error of errors) {
      const text = texts.get(
        resolve(build.initialOptions.absWorkingDir ?? "", error.location?.file ?? ""),
      );
      if (error.location && text !== undefined) error.location = inOwnText(error.location, text);
    }
  });
  build.onResolve({ filter: all, namespace: "commonjs" }, ({ path }) => ({ path }));
  // As in Node, the default export is all of `module.exports`. The bundler would follow Babel's rule.
  build.onLoad({ filter: all, namespace: "commonjs" }, ({ path }) => ({
    contents: `const all = require(${JSON.stringify(path)});
module.exports = all?.__esModule && typeof all === "object" ? { ...all, __esModule: false } : all;`,
  }));
  build.onResolve({ filter: all, namespace: "required" }, ({ path }) => ({ path, external: true }));
  build.onLoad({ filter: all, namespace: "required" }, ({ path }) => ({
    contents: path.startsWith("node:")
      ? `module.exports = globalThis.process.getBuiltinModule(${JSON.stringify(path)});`
      : `export * from ${JSON.stringify(path)};`,
  }));
  build.onLoad({ filter: all, namespace: "remote" }, ({ path }) => ({
    contents: cachedText(path) ?? "",
    loader: path.endsWith(".json") ? "json" : /\.m?js$/.test(path) ? "js" : "ts",
  }));
  build.onLoad({ filter: all, namespace: "missing" }, ({ path }) => ({
    contents: `throw Object.assign(new Error(${
      JSON.stringify(path)
    }), { code: "MODULE_NOT_FOUND" });
module.exports = {};`,
  }));
}
