// A store sends functions to its threads as text, where Stryker's switches are not defined. So the
// switches in such a text are replaced by their present values.

/** A function's text without calls of Stryker, and the ids of the mutants in it. */
export function resolveSwitches(
  source: string,
  activeMutant: string | undefined,
): { readonly text: string; readonly ids: readonly string[] } {
  const switches = /stryMutAct_\w+\("(\d+)"\)/g;
  return {
    text: source.replaceAll(switches, (_, id) => String(id === activeMutant))
      .replaceAll(/stryCov_\w+\([^)]*\)/g, "undefined"),
    ids: Array.from(source.matchAll(switches), ([, id = ""]) => id),
  };
}
