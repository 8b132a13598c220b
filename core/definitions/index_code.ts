// Decides which fields of the index a deploy may change, so that lists of the other fields need not
// wait. The text of `search` counts as one more field. The loader digests the code of each field
// (box/plugins/reach/). What that cannot see is found when the entities are compared with the index
// (../host/store/index_sweep.ts).

import { sortedNamesOf } from "../contract/sortable.ts";
import type { AgentDefinition, FieldCode, IndexSource } from "../contract/definition.ts";
import { isOwnIndex } from "../contract/index_fields.ts";
import { digestOf } from "../data/digest.ts";

/** Stands for all fields. */
export const anyField = "*";

type SourceDigests = Pick<IndexSource, "exact" | "locale">;

/** What a store remembers of the code that has made its index. */
export interface IndexCode {
  readonly version: number;
  readonly sortable: readonly string[];
  /** The `digest` of each of {@linkcode IndexSource.fields}. They count only beside `source`. */
  readonly fields: ReadonlyMap<string, number>;
  readonly source?: SourceDigests | undefined;
  /** What a store of format 8 has in place of `source`, if its index used outer names. */
  readonly surroundings?: SourceDigests | undefined;
  /** For each field of the state, a digest of its default and of those within it. */
  readonly defaults?: ReadonlyMap<string, number>;
}

export interface IndexChange {
  /** What the store remembers from now on. */
  readonly code: IndexCode;
  /** The fields that may have other values than under the code before. */
  readonly fields: readonly string[];
}

/** @param isSameText Whether `index` and `search` have the same text as before, and the agent the same version. */
export function indexChangeOf(
  before: IndexCode | undefined,
  definition: AgentDefinition,
  isSameText: boolean,
): IndexChange {
  const { version, derived: { indexSource, updates, upgradeSteps } = {} } = definition;
  const sortable = sortedNamesOf(definition);
  const defaults = new Map(
    Array.from(updates?.defaults() ?? [], ([name, all]) => [name, digestOf(all)]),
  );
  const redefaulted = [...defaults.keys(), ...before?.defaults?.keys() ?? []]
    .filter((name) => (before?.defaults ?? defaults).get(name) !== defaults.get(name));
  const isSame = isSameText && redefaulted.length === 0;
  const own = { version, sortable, defaults };
  if (indexSource === undefined) {
    // The fields that every workflow has do not change with its version.
    const isKept = isSame ||
      (isOwnIndex(definition) && before?.sortable.join() === sortable.join());
    return { code: { ...own, fields: new Map() }, fields: isKept ? [] : [anyField] };
  }
  const source = { exact: indexSource.exact, locale: indexSource.locale };
  const isSameSource = (known?: SourceDigests) =>
    known?.exact === source.exact && known.locale === source.locale;
  if (before !== undefined && isSame && isSameSource(before.source)) {
    return { code: before, fields: [] };
  }

  const codes = indexSource.fields();
  const code = {
    ...own,
    source,
    fields: new Map(Array.from(codes, ([field, { digest }]) => [field, digest])),
  };
  if (before === undefined) return { code, fields: isSameText ? [] : [anyField] };
  const isNewVersion = before.version !== version;
  // A step may write any field. The `upgrade` of a workflow is Ovid's own, and has no steps.
  if (upgradeSteps?.some((to) => to > before.version)) return { code, fields: [anyField] };
  const isKept = (
    field: string,
    { digest, reads, usesOuterNames, isSelfContained }: FieldCode,
  ): boolean => {
    if (redefaulted.some((name) => reads?.includes(name) ?? true)) return false;
    // An author raises the version if something has changed that the code does not show, such as a file.
    if (isNewVersion && usesOuterNames) return false;
    if (before.source !== undefined) return before.fields.get(field) === digest;
    return isSameText && (isSelfContained || isSameSource(before.surroundings));
  };
  const fields = [...new Set([...codes.keys(), ...before.fields.keys()])].filter((field) => {
    const now = codes.get(field);
    return now === undefined || !isKept(field, now);
  });
  return { code, fields };
}
