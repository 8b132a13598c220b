// The mutants that harmless.txt explains, which no test can be expected to notice.

import type { Mutant } from "./instrument.ts";

/** The names of the mutants in harmless.txt. */
export async function readHarmless(): Promise<ReadonlySet<string>> {
  const text = await Deno.readTextFile(new URL("harmless.txt", import.meta.url));
  return new Set(text.split("\n").filter((line) => line !== "" && !/^[ #]/.test(line)));
}

/** The file in the name of a mutant. */
export const fileOf = (name: string): string => name.slice(0, name.indexOf(":"));

/** The names in `harmless` that none of `mutants` has. */
export function staleAmong(harmless: ReadonlySet<string>, mutants: readonly Mutant[]): string[] {
  return [...harmless.difference(new Set(mutants.map(({ name }) => name)))];
}
