// `ovid check --data` for pending work: whether the current code can finish the work that an older
// version has started.

import { count } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import { nameOf, validateWork } from "../../core/host/work/stored_work.ts";

/**
 * Lists each kind of pending work that the code cannot finish, with its first example; undefined if
 * it can finish all.
 */
export function checkWork(
  agent: string,
  definition: AgentDefinition,
  pending: Iterable<Work>,
): string | undefined {
  const kinds = new Map<string, { total: number; readonly first: string }>();
  for (const work of pending) {
    const why = validateWork(definition, work);
    if (why === undefined) continue;
    const { entity } = work.origin;
    const where = entity === undefined ? "" : `, first for entity ${JSON.stringify(entity)}`;
    const first = `${where}: ${why}`;
    kinds.getOrInsert(`${work.kind} ${nameOf(work)}`, { total: 0, first }).total++;
  }
  if (kinds.size === 0) return undefined;
  const found = Array.from(
    kinds,
    ([kind, { total, first }]) => `${kind} is pending ${count(total, "time")}${first}`,
  );
  const advice = "Keep the old handlers, and accept the old inputs, until that work has ended";
  return `Cannot end the pending work of agent ${agent}: ${found.join("; ")}. ${advice}`;
}
