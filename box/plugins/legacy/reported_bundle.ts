// `LoadedPlugin.bundle`, for programs of the releases up to 0.4.0. Those ran a bundle wherever a plugin was read again.

/** Tells which files a plugin was read from. Its `code` has their texts, and so changes with each edit. */
export function reportedBundle(
  file: string,
  files: ReadonlyMap<string, { readonly text: string }>,
): { file: string; inputs: string[]; code: string; map: string } {
  return {
    file,
    inputs: [...files.keys()],
    code: Array.from(files.values(), ({ text }) => text).join("\n"),
    map: JSON.stringify({ version: 3, sources: [], names: [], mappings: "" }),
  };
}
