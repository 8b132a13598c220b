// Gives a plugin's files `ovid` without its deprecated names, unless they ask for one. These names bring in the
// scenarios and every built-in agent, which would add a tenth of a second to the start of each box.
//
// A resolve hook of the runtime makes the choice. The import map of the executable leads to essentials.ts, so there the
// hook is only installed for a plugin that may need more.

import { unlessThrown } from "../../core/error.ts";

/** The URL of `ovid` with all its names. */
export const whole: string = new URL("../../mod.ts", import.meta.url).href;
/** The URL of `ovid` without its deprecated names. */
export const essentials: string = new URL("../../entry/essentials.ts", import.meta.url).href;

/** The values that essentials.ts exports. */
export const essentialNames: readonly string[] = [
  "agentId",
  "Box",
  "CancelledError",
  "defineAgent",
  "defineWorkflow",
  "historyOf",
  "NonRetryableError",
  "plainGrid",
  "randomInteger",
  "RetryAfterError",
  "rig",
  "StepFailedError",
  "text",
  "virtualId",
  "World",
];

const namedImport = /^import\s*(type\s*)?\{([\w\s,$]*)\}\s*from\s*(["'])ovid\3/gm;

/** Whether a module's text surely takes no deprecated value from `ovid`. Any mention but a named import may. */
export function needsOnlyEssentials(text: string): boolean {
  const rest = text.replaceAll(namedImport, (statement, onlyTypes: unknown, list: string) => {
    const names = list.split(",").map((item) => item.trim().split(/\s/, 1)[0] ?? "");
    const isEssential = (name: string) => ["", "type", ...essentialNames].includes(name);
    return onlyTypes !== undefined || names.every(isEssential) ? "" : statement;
  });
  return !/["'`]ovid["'`]|\bimport\s*\(/.test(rest);
}

/**
 * The URL of what the file `importer` gets for `specifier`; undefined to leave that to the runtime.
 *
 * @param read Gives the text that the importer runs.
 */
export function shortcut(
  specifier: string,
  importer: string | undefined,
  read: typeof textOf = textOf,
): string | undefined {
  if (specifier !== "ovid" || mapped() === undefined) return undefined;
  const text = importer === undefined ? undefined : read(importer);
  return text !== undefined && needsOnlyEssentials(text) ? essentials : whole;
}

/** What the import map makes of `ovid`; undefined in a program that has another one, or does not have it. */
export function mapped(): string | undefined {
  const url = unlessThrown(() => import.meta.resolve("ovid"));
  return [whole, essentials].find((own) => own === url);
}

/** The text of a file; undefined if it cannot be read, which the runtime reports with the place of its import. */
export function textOf(file: string): string | undefined {
  return unlessThrown(() => Deno.readTextFileSync(file));
}
