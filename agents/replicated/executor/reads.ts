// Lease reads, which need not wait for the commit in flight. A read is a step that has only
// answered a query, a list or a count. core/host/handlers/queries.ts says which writes the answer
// depends on. The answer is sent on three conditions:
//
// 1. The group has committed those writes. After an upgrade, they include the rows that make the
//    replicas' entities equal (core/host/store/group_version.ts).
// 2. This box has fsynced its own vote for those writes. A leader counts its vote before the fsync,
//    so until then only a minority may have the entry, and a crash of the leader can lose it.
// 3. After the query has run, the local replica holds its lease (../../group/lease.ts), and its
//    journal is open and has this executor's term. So no other executor has acknowledged a write,
//    and neither has the target of a handover, which starts only once this journal is closed.
//
// Otherwise the read stays among the held steps. If the lease is lost, it is therefore confirmed
// with the next commit, or returned to its proxy, like any other step.

import { internalsOf } from "../../../core/host/handlers/context.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { assert } from "../../../core/error.ts";
import type { Batch, Outgoing } from "../../../core/messages/envelope.ts";
import { type ExecutorStep, type Held, type Reads, replicaOf } from "./executor_state.ts";

/**
 * How many commits `Reads.commits` keeps. A read of older writes waits for the oldest kept commit,
 * whose fsync is usually done.
 */
const commitsMax = 8;

/**
 * Creates the read state for a new term. The agent starts from entries that the local replica may
 * not have fsynced yet, so even the first reads wait for the box's writes so far.
 */
export function beginReads({ ctx }: ExecutorStep): Reads {
  const commits = [{ writes: 0, boxWrites: internalsOf(ctx).instance.writes }];
  return { commits, settlingWrites: 0, examined: 0 };
}

/**
 * Returns how many of the agent's writes must be committed before this step's answer is sent.
 * Undefined if the step has done more than answer a query.
 */
export function writesOfRead(
  { settlingWrites }: Reads,
  { appends, sends, outputs }: Batch,
  entityWrites: number | undefined,
): number | undefined {
  if (entityWrites === undefined || appends.length + sends.length + outputs.length > 1) return;
  return Math.max(entityWrites, settlingWrites);
}

/**
 * Records that the group has committed these steps. The result came after the local replica's vote,
 * so the box's current write count covers that vote.
 */
export function recordCommit(
  { ctx, rules }: ExecutorStep,
  { commits }: Reads,
  steps: readonly Held[],
): void {
  const writes = steps.findLast((held) => held.writes !== undefined)?.writes;
  const latest = commits.at(-1)?.writes;
  assert(latest !== undefined, "the latest commit is always kept");
  if (writes === undefined || writes === latest) return;
  assert(writes > latest, "the steps of a term are committed in order");
  commits.push({ writes, boxWrites: rules.writesBeforeRead(internalsOf(ctx).instance.writes) });
  if (commits.length > commitsMax) commits.shift();
}

/**
 * Removes the reads that may be answered now from the held steps. Returns their answers, keyed by
 * how many writes this box must fsync first; undefined if no read is ready.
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
  assert(uncommitted.mail >= 0 && uncommitted.timers >= 0, "a read's load is subtracted once");
  // Without a commit in flight, the next commit is about to remove steps from the front of `held`,
  // which would invalidate the index.
  reads.examined = committing === undefined ? 0 : held.length;
  return answers;
}

/**
 * Whether the local replica holds its lease, and its journal is open and in this executor's term
 * (condition 3 at the top of this file).
 */
function holdsLease(step: ExecutorStep): boolean {
  const { state, ctx, rules } = step;
  const result = internalsOf(ctx).readByLease(replicaOf(step), { kind: "confirm" });
  const { term, closed } = fieldsOf(result);
  return term === state.term && rules.mayWrite(closed === true);
}
