// Reports the places in a grid's plugins and activities that behave differently under tsx.

import { relative, resolve } from "@std/path";
import type { Problem } from "../../core/config/problem.ts";
import { printable } from "../../core/text/escape.ts";
import { needsHooks } from "./import.ts";
import { isScript } from "./own_files.ts";
import { readSources } from "./sources.ts";

/** Each difference that is an error needs CommonJS in one of the user's files. */
const commonJs = /\brequire\s*\(|\bexports\s*[.[]/;

/**
 * @param modules The files of the plugins and the activities.
 * @param warns Whether warnings are wanted too. Without them, few grids wait for the parser to load.
 */
export async function checkModules(modules: readonly string[], warns: boolean): Promise<Problem[]> {
  const files = [...new Set(modules.map((module) => resolve(module)))];
  const needs = await Promise.all(files.map(needsHooks));
  if (!needs.includes(true)) return [];
  const sources = await Promise.all(files.map(readSources));
  const texts = new Map(sources.flatMap((each) => [...each.files]));
  const hasCommonJs = texts.entries().some(([file, { text }]) =>
    isScript(file) && commonJs.test(text)
  );
  if (!warns && !hasCommonJs) return [];
  const { differencesFromTsx } = await import("./tsx_differences.ts");
  return differencesFromTsx(files, texts).map(({ file, found, ...rest }) => ({
    ...rest,
    file: printable(relative(Deno.cwd(), file)),
    path: "",
    found: printable(found),
    wanted: "",
  }));
}
