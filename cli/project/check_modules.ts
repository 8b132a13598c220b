// Warns of the places in a grid's plugins and activities that behave differently under tsx.

import { relative, resolve } from "@std/path";
import { needsHooks } from "../../box/plugins/import.ts";
import type { Problem } from "../../core/config/problem.ts";
import { printable } from "../../core/text/escape.ts";

/** @param modules The files of the plugins and the activities. */
export async function checkModules(modules: readonly string[]): Promise<Problem[]> {
  const files = [...new Set(modules.map((module) => resolve(module)))];
  const needs = await Promise.all(files.map(needsHooks));
  // Most grids have only plain files, and need not wait for the parser to load.
  if (!needs.includes(true)) return [];
  const { differencesFromTsx } = await import("../../box/plugins/tsx_differences.ts");
  return differencesFromTsx(files).map(({ file, found, ...rest }) => ({
    ...rest,
    file: printable(relative(Deno.cwd(), file)),
    path: "",
    severity: "warning",
    found: printable(found),
    wanted: "",
  }));
}
