// Reads that need not wait for the commit in flight. A read is a step that has only answered a
// query for one entity. core/host/handlers/recent_writes.ts says which writes it follows from.
// Its answer leaves on three conditions:
//
// 1. The group has committed those writes. After an upgrade, they include the rows that make the
//    replicas' entities equal (core/host/store/group_version.ts).
// 2. This box has synced its own vote for them. A leader counts that vote before its sync, so
//    until then a minority may have the entry, and a crash of the leader can lose it.
// 3. After the query has run, the replica on this box holds its lease (../../group/lease.ts), and
//    its journal is open and has this executor's term. So no other executor has acknowledged a
//    write, and neither has the agent's new place, which opens only once this journal is closed.
//
// Otherwise the read stays among the held steps. If the lease is lost, it is therefore confirmed
// with the next commit, or returned to its proxy, like any other step.

import { internalsOf } from "../../../core/host/handlers/context.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { assert } from "../../../core/error.ts";
import type { Batch, Outgoing } from "../../../core/messages/envelope.ts";
import { type ExecutorStep, type Held, type Reads, replicaOf } from "./executor_state.ts";

/** How many commits are remembered. The oldest stands for all before it, and is usually synced. */
const commitsMax = 8;

/** The agent starts from what the local replica has executed, which may not be synced yet. */
export function beginReads({ ctx }: ExecutorStep): Reads {
  const commits = [{ writes: 0, boxWrites: internalsOf(ctx).instance.writes }];
  return { commits, settlingWrites: 0, examined: 0 };
}

/** See `Held.readWrites`. Undefined if the step has done more than answer a query. */
export function writesOfRead(
  { settlingWrites }: Reads,
  { appends, sends, outputs }: Batch,
  entityWrites: number | undefined,
): number | undefined {
  if (entityWrites === undefined || appends.length + sends.length + outputs.length > 1) return;
  return Math.max(entityWrites, settlingWrites);
}

/** The group has committed these steps. The result has followed from the local replica's vote. */
export function recordCommit(
  { ctx, rules }: ExecutorStep,
  { commits }: Reads,
  steps: readonly Held[],
): void {
  const writes = steps.findLast((held) => held.writes !== undefined)?.writes;
  const latest = commits.at(-1)?.writes ?? 0;
  if (writes === undefined || writes === latest) return;
  assert(writes > latest, "the steps of a term are committed in order");
  commits.push({ writes, boxWrites: rules.writesBeforeRead(internalsOf(ctx).instance.writes) });
  if (commits.length > commitsMax) commits.shift();
}

/**
 * Removes the reads that may leave from the held steps. Returns their answers, by how many writes
 * this box must have synced first; undefined if no read may leave.
 */
export function takeReads(step: ExecutorStep, reads: Reads): Map<number, Outgoing[]> | undefined {
  const { held, uncommitted, committing } = step.state;
  let answers: Map<number, Outgoing[]> | undefined;
  let isLeased: boolean | undefined;
  for (const each of held.splice(committing === undefined ? 0 : reads.examined)) {
    const { readWrites, load, sends } = each;
    const commit = readWrites === undefined
      ? undefined
      : reads.commits.find(({ writes }) => writes >= readWrites);
    if (commit !== undefined && (isLeased ??= step.rules.mayRead(holdsLease(step)))) {
      (answers ??= new Map()).getOrInsert(commit.boxWrites, []).push(...sends);
      if (load) uncommitted[load.cause] -= load.length;
    } else held.push(each);
  }
  // Without a commit in flight, the next one is about to take steps from the front.
  reads.examined = committing === undefined ? 0 : held.length;
  return answers;
}

/** Condition 3. */
function holdsLease(step: ExecutorStep): boolean {
  const { state, ctx, rules } = step;
  const result = internalsOf(ctx).readByLease(replicaOf(step), { kind: "confirm" });
  const { term, closed } = fieldsOf(result);
  return term === state.term && rules.mayWrite(closed === true);
}
