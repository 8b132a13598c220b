// Carries out the plan for a file with esbuild.

import { extname, fromFileUrl, resolve, toFileUrl } from "@std/path";
import type {
  Location,
  OnLoadResult,
  PluginBuild,
  TransformFailure,
  TransformOptions,
} from "esbuild";
import { SourceMap } from "node:module";
import { scriptOf } from "../rewriting.ts";
import type { Plan } from "./plan.ts";
import { type Edit, edited } from "./edits.ts";
import { isTypeScript } from "./plain.ts";

/** How esbuild reads each kind of script. */
export const scripts: Readonly<Record<string, "ts" | "tsx" | "js" | "jsx">> = {
  ".ts": "ts",
  ".mts": "ts",
  ".cts": "ts",
  ".tsx": "tsx",
  ".js": "js",
  ".mjs": "js",
  ".cjs": "js",
  ".jsx": "jsx",
};

/** Begins the names that the variables of CommonJS have in compiled code. */
const prefix = "ovid$";

/** In compiled code, the name of a `require` whose specifier is written out. */
const staticRequire = /\bovid\$require(?=\("([^"]*)"\))/g;

export function transformOptions(plan: Plan): TransformOptions {
  const { file, isCommonJs, compilerOptions, variables } = plan;
  // A directive counts only before the first statement.
  const strict = plan.isStrict ? '"use strict";' : "";
  return {
    loader: scripts[extname(file)] ?? "js",
    sourcefile: toFileUrl(file).href,
    sourcemap: "inline",
    logLevel: "silent",
    ...isCommonJs && { format: "cjs" },
    tsconfigRaw: JSON.stringify({ compilerOptions }),
    // As in Deno, fields get their values after parameter properties.
    supported: { decorators: false, "class-field": !plan.hasParameterProperties },
    // Libraries name tables and schemas after decorated classes.
    keepNames: compilerOptions.experimentalDecorators === true,
    define: Object.fromEntries(variables.map(([name]) => [name, prefix + name])),
    banner: strict + variables.map(([name, value]) => `var ${prefix}${name} = ${value};`).join(""),
  };
}

/** The latest compilation of each file for a bundle. The bundler's errors point into its code. */
const bundled = new Map<string, { readonly text: string; readonly code: string }>();

/**
 * Compiles a file for a bundle, which takes over its source map, and follows what it requires.
 *
 * @param edits Those that the file needs beside the plan's `loweringEdits`.
 */
export function loadCompiled(
  { esbuild }: PluginBuild,
  plan: Plan,
  edits: readonly Edit[] = [],
): Promise<OnLoadResult> {
  const text = edited(plan.text, [...plan.loweringEdits, ...edits]);
  return esbuild.transform(text, transformOptions(plan)).then(
    (result) => {
      const code = result.code.replaceAll(staticRequire, (name) => "require".padEnd(name.length));
      bundled.set(plan.file, { text: plan.text, code });
      // In TypeScript, the bundler lets a re-exported name be a type.
      return { contents: code, loader: isTypeScript(plan.file) ? "ts" : "js" };
    },
    (error: TransformFailure) => error.errors ? { errors: error.errors } : Promise.reject(error),
  );
}

/** The place of an error in the user's own text, with an absolute path. */
export function originalLocation(location: Location, folder: string): Location {
  if (location.file.startsWith("file:")) return { ...location, file: fromFileUrl(location.file) };
  const { line, column, lineText } = location;
  const file = resolve(folder, location.file);
  const { text = "", code = "" } = bundled.get(file) ?? {};
  const { map } = scriptOf(file, code);
  // Since its latest compilation, the file may have changed into one that needs none.
  const isCompiled = map !== undefined && code.split("\n")[line - 1] === lineText;
  const entry = isCompiled && new SourceMap(JSON.parse(map)).findEntry(line - 1, column);
  if (!entry || !("originalLine" in entry)) return { ...location, file };
  return {
    ...location,
    file,
    line: entry.originalLine + 1,
    column: entry.originalColumn,
    lineText: text.split(/\r?\n/)[entry.originalLine] ?? "",
  };
}
