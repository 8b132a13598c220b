// Refuses unknown options, for every public function. An ignored option is a silent bug: a misspelt
// filter lists everybody's rows, and a misspelt timeout waits for ever. The compiler notices one
// only in a typed literal, and plugins are not type-checked when they load.

import { oneOf, perhaps, quote, show } from "./wording.ts";

/**
 * Names each option of a type, so the compiler asks for an entry when an option is added. An option
 * that is an object of further options has their table in place of `true`. Names that begin with `~`
 * are no options.
 */
export type OptionTable<Options> = {
  readonly [Name in Exclude<keyof Options, `~${string}`>]:
    | true
    | OptionTable<NonNullable<Options[Name]>>;
};

type AnyTable = { readonly [name: string]: unknown };

/**
 * Describes the first unknown option; undefined if all are known, or `options` is undefined. A name
 * is unknown whatever its value, so that a mistake shows on the first call.
 *
 * @param path The place of nested options, such as `queue`.
 */
export function validateOptions(options: unknown, table: AnyTable, path = ""): string | undefined {
  if (options === undefined) return undefined;
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    return `${path || "options"} is ${show(options)}, expected an object`;
  }
  // This loop allocates nothing, and also sees the inherited fields of a misplaced AbortSignal.
  for (const name in options) {
    const entry = table[name];
    if (entry === true) continue;
    const place = path === "" ? name : `${path}.${name}`;
    const problem = Object.hasOwn(table, name)
      ? validateOptions(Reflect.get(options, name), entry as AnyTable, place)
      : `unknown option ${quote(place)}${adviceOn(name, Object.keys(table))}`;
    if (problem !== undefined) return problem;
  }
}

/**
 * @param act What the caller does, to follow "Cannot".
 * @throws {TypeError} if {@linkcode validateOptions} finds a problem.
 */
export function requireOptions(act: string, options: unknown, table: AnyTable): void {
  const problem = validateOptions(options, table);
  if (problem !== undefined) throw new TypeError(`Cannot ${act}: ${problem}`);
}

/** The end of an error about an unknown name: a similar name if there is one, or else all. */
export function adviceOn(name: string, known: readonly string[]): string {
  const meant = perhaps(name, known);
  return meant === undefined ? `, expected ${oneOf(known)}` : `. ${meant}`;
}
