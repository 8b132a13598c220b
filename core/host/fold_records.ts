// Replaces the journal by a snapshot when a box stops gracefully, if an agent has an author's `apply`. A start then gives
// that function no stored record, so the next deploy may change it. Real and simulated boxes share this code.

import type { AgentDefinition } from "../contract/definition.ts";
import type { CommitPath } from "./commit.ts";

/** The timeout of {@linkcode foldRecords}. Supervisors commonly kill a process 30 s after they have told it to stop. */
export const foldMsMax = 15_000;

const pollMs = 5;

/** Whether the records of these agents must be folded. */
export const needsFolding = (definitions: readonly (AgentDefinition | undefined)[]): boolean =>
  definitions.some((each) => each?.derived?.applyDigest !== undefined);

/**
 * Makes a snapshot, and waits until it has ended or the timeout. The caller lets no agent append meanwhile, if all records
 * must go. Each yielded value is a number of milliseconds to sleep.
 */
export function* foldRecords(
  commit: Pick<CommitPath, "compact" | "owesSnapshot">,
  now: () => number,
): Generator<number, void> {
  const until = now() + foldMsMax;
  commit.compact();
  while (commit.owesSnapshot && now() < until) yield pollMs;
}
