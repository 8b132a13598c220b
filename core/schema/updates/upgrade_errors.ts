// What code says when it does not go with the version of the stored data.

import { OvidError } from "../../error.ts";

/** What to do about a field that `upgrade` omits. */
export const omissionAdvice = "Return it too, as with ...old, or set it to undefined to reset it";

/** What to do about a field that the last step returns, and that the schema lacks. */
export const leftoverAdvice = "In that step, move its value to a new field, or drop it";

/** What to do when code is older than its data, which have `version`. */
export function wayBack(version: number): string {
  const next = version + 1;
  return `To go back without losing writes, give the old code version ${next}, and a step of ` +
    `upgrade that converts back from version ${version}. Read "Go back" in docs/changes/schemas_and_code.md`;
}

/** The error for code without `upgrade`, while entities are left that earlier code has begun to convert. */
export function unfinishedUpgrade(from: number, to: number): OvidError {
  return new OvidError(
    "agent.no_upgrade",
    `the upgrade of its entities from version ${from} to ${to} has not ended, and its code has no step for that. ` +
      "Put that back, and keep it until ovid status shows no upgrade on any box",
  );
}

/** Whether an agent could not read its durable state, since that has another version and the agent no `upgrade`. */
export function lacksUpgrade(error: unknown): boolean {
  if (error instanceof OvidError && error.code === "agent.no_upgrade") return true;
  return error instanceof Error && lacksUpgrade(error.cause);
}
