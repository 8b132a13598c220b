// What code says when it does not go with the version of the stored data.

import type { AgentDefinition } from "../../contract/definition.ts";
import { OvidError } from "../../error.ts";

/** What to do about a field that `upgrade` omits. */
export const omissionAdvice = "Return it too, as with ...old, or set it to undefined to reset it";

/** What to do when code is older than its data, which have `version`. */
export function wayBack(version: number): string {
  return `To go back without losing writes, give the old code version ${version + 1}, and an ` +
    `upgrade() that converts from version ${version}. Read "Go back" in docs/changes/schemas_and_code.md`;
}

/** The error for code without `upgrade`, while entities are left that earlier code has begun to convert. */
export function unfinishedUpgrade(from: number, to: number): OvidError {
  return new OvidError(
    "agent.no_upgrade",
    `the upgrade of its entities from version ${from} to ${to} has not ended, and its code has no upgrade(). ` +
      "Put that back, and keep it until ovid status shows no upgrade on any box",
  );
}

/** The warning with the text of {@linkcode describeRename}. It is no refusal, since the two fields may be unrelated. */
export const renameEvent = "state.likely_rename";

/** How many entities are searched for a likely rename. */
export const renameSampleSize = 10_000;

/**
 * Why a state looks as if an `upgrade` is missing: one of its objects has a field that the schema
 * lacks, and lacks a field of the same kind, whose default would take the place of the value.
 */
export function likelyRenames(
  { derived: { updates } = {} }: AgentDefinition,
  state: unknown,
): { readonly from: string; readonly to: string }[] {
  if (updates === undefined) return [];
  const differences = updates.differencesOf(updates.recorded(state));
  const unknown = new Set(
    differences.filter(({ kind }) => kind === "unknown").map(({ path }) => path),
  );
  return (unknown.size === 0 ? [] : differences).flatMap(({ gap, path }) => {
    if (gap === undefined) return [];
    const parent = path.slice(0, -gap.name.length);
    return Object.keys(gap.object)
      .filter((name) => unknown.has(parent + name) && typeof gap.object[name] === typeof gap.value)
      .map((name) => ({ from: parent + name, to: path }));
  });
}

/** The first of the {@linkcode likelyRenames} of a state, in words. */
export function describeRename(definition: AgentDefinition, state: unknown): string | undefined {
  const [first] = likelyRenames(definition, state);
  return first && `a stored state has "${first.from}" and no "${first.to}"`;
}

/** Whether an agent could not read its durable state, since that has another version and the agent no `upgrade`. */
export function lacksUpgrade(error: unknown): boolean {
  if (error instanceof OvidError && error.code === "agent.no_upgrade") return true;
  return error instanceof Error && lacksUpgrade(error.cause);
}
