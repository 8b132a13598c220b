// Reads, which need not wait for the commit in flight. A read is a step that has only
// answered a query, a list or a count. core/host/handlers/queries.ts says which writes the answer
// depends on. The answer is sent on three conditions:
//
// 1. The group has committed those writes. After an upgrade, they include the rows that make the
//    replicas' entities equal (core/host/store/group_version.ts).
// 2. This box has fsynced its own vote for those writes. A leader counts its vote before the fsync,
//    so until then only a minority may have the entry, and a crash of the leader can lose it.
// 3. After the query has arrived at this box, the local replica has confirmed that it leads, by a
//    round of heartbeats (../../group/read_rounds.ts) or by its lease (../../group/lease.ts), and
//    that its journal is open and has this executor's term. So no other executor had acknowledged a
//    write when the query arrived, and neither had the target of a handover, which starts only once
//    this journal is closed. The round may begin before the query runs: see early_round.ts.
//
// Until then the read keeps its place among the other steps. So a commit may confirm it first, or it
// returns to its proxy in order.

import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { assert } from "../../../core/error.ts";
import type { Batch, Outgoing } from "../../../core/messages/envelope.ts";
import {
  type ExecutorStep,
  type Reads,
  replicaOf,
  type UncommittedStep,
} from "./executor_state.ts";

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
  const commits = [{ writes: 0, boxWrites: ctx.system.instance.writes }];
  return {
    commits,
    settlingWrites: 0,
    examined: 0,
    unconfirmed: 0,
    wantedAfter: -1,
    asked: undefined,
    ended: 0,
    confirmed: 0,
    early: undefined,
  };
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

/** Returns `UncommittedStep.arrivedAfter` for the step that has just run. */
export function requestAtArrival(
  { state, ctx, rules }: ExecutorStep,
  reads: Reads | undefined,
): number {
  const early = reads?.early;
  // A read may use only a round that began after the read had arrived at this box. It then sees every
  // write that was acknowledged before it was sent:
  //
  // 1. No item after `early.last` has left the host's queue yet. So this read, like every message
  //    that the agent has got, was in the box when the executor made `early.request`.
  // 2. The replica answers a request only by a round that begins after it. If that confirms the term,
  //    then no later term had begun when the read arrived.
  // 3. The agent's state has all writes of this term and of earlier ones, whenever the read runs. A
  //    write that is newer than the round was concurrent with the read, and may show once committed.
  const wasWaiting = early !== undefined && rules.hadArrived(ctx.system.dequeued, early.last);
  return wasWaiting ? early.request - 1 : state.request;
}

/**
 * Records that the group has committed these steps. The result came after the local replica's vote,
 * so the box's current write count covers that vote.
 */
export function recordCommit(
  { ctx, rules }: ExecutorStep,
  reads: Reads,
  steps: readonly UncommittedStep[],
): void {
  const { commits } = reads;
  reexamine(reads);
  const writes = steps.findLast((held) => held.writes !== undefined)?.writes;
  const latest = commits.at(-1)?.writes;
  assert(latest !== undefined, "the latest commit is always kept");
  if (writes === undefined || writes === latest) return;
  assert(writes > latest, "the steps of a term are committed in order");
  commits.push({ writes, boxWrites: rules.writesBeforeRead(ctx.system.instance.writes) });
  if (commits.length > commitsMax) commits.shift();
}

/** How many of the agent's writes a read can show without a wait for a commit or a sync. */
export function durableWritesOf({ state: { phase }, ctx }: ExecutorStep): number {
  const commits = "reads" in phase ? phase.reads?.commits : undefined;
  return commits?.findLast(({ boxWrites }) => boxWrites <= ctx.system.syncedWrites)?.writes ?? 0;
}

/** Makes the next `takeReads` look at all held steps, since they or their conditions have changed. */
export function reexamine(reads: Reads): void {
  reads.examined = 0;
  reads.unconfirmed = 0;
}

/** The answers of reads, keyed by how many writes this box must fsync first. */
export type PendingReadAnswers = Map<number, Outgoing[]>;

/** The commit that has the writes on which a step depends, if it is a read and there is one. */
function commitOf(
  { commits }: Reads,
  { readWrites }: UncommittedStep,
): Reads["commits"][number] | undefined {
  return readWrites === undefined ? undefined : commits.find(({ writes }) => writes >= readWrites);
}

/**
 * Removes the reads that may be answered now from the held steps. Returns their answers; undefined
 * if no read is ready.
 */
export function takeReads(step: ExecutorStep, reads: Reads): PendingReadAnswers | undefined {
  const { held, uncommitted } = step.state;
  let answers: PendingReadAnswers | undefined;
  let isLeased: boolean | undefined;
  for (const each of held.splice(reads.examined)) {
    const { arrivedAfter = Infinity, load, sends } = each;
    const commit = commitOf(reads, each);
    if (commit === undefined) held.push(each);
    else if (
      arrivedAfter < reads.confirmed || (isLeased ??= step.rules.mayRead(holdsLease(step)))
    ) {
      (answers ??= new Map()).getOrInsert(commit.boxWrites, []).push(...sends);
      if (load) uncommitted[load.cause] -= load.length;
    } else {
      held.push(each);
      // A read whose confirmation has failed is left to the next commit.
      if (arrivedAfter < reads.ended) continue;
      reads.unconfirmed++;
      reads.wantedAfter = Math.max(reads.wantedAfter, arrivedAfter);
    }
  }
  assert(uncommitted.mail >= 0 && uncommitted.timers >= 0, "a read's load is subtracted once");
  reads.examined = held.length;
  return answers;
}

/**
 * Takes the replica's answer to the request `id` for a confirmation. Removes the reads that it
 * confirms from the commit in flight, and returns their answers.
 */
export function takeConfirmation(
  step: ExecutorStep,
  reads: Reads,
  id: number,
  result: Json | undefined,
): PendingReadAnswers {
  const { committing } = step.state;
  const answers: PendingReadAnswers = new Map();
  reads.asked = undefined;
  reads.ended = id;
  reexamine(reads);
  if (!isOwnTerm(step, result)) return answers;
  reads.confirmed = id;
  if (committing === undefined) return answers;
  committing.steps = committing.steps.filter((each) => {
    const commit = (each.arrivedAfter ?? Infinity) < id ? commitOf(reads, each) : undefined;
    if (commit !== undefined) answers.getOrInsert(commit.boxWrites, []).push(...each.sends);
    return commit === undefined;
  });
  return answers;
}

/** Whether the local replica confirms this executor's term at once, without a round of heartbeats. */
export function holdsLease(step: ExecutorStep): boolean {
  return isOwnTerm(step, step.ctx.system.readAlone(replicaOf(step), { kind: "confirm" }));
}

/** Whether the result of `confirm` shows an open journal in this executor's term. */
function isOwnTerm({ state, rules }: ExecutorStep, result: Json | undefined): boolean {
  const { term, closed } = fieldsOf(result);
  return term === state.term && rules.mayWrite(closed === true);
}
