// The rules of an executor that depend only on their arguments.

/** The rules of an executor. A test can break one to check that the error is noticed. */
export type ExecutorRules = typeof executorRules;

/** See {@linkcode ExecutorRules}. */
export const executorRules = {
  /** Whether the mail of a step may leave, by whether the group has committed the step, and how much it appended. */
  mayLeave: (isCommitted: boolean, _appends: number) => isCommitted,
  /** Whether a read of committed writes may leave without a commit of its own. */
  mayRead: (holdsLease: boolean) => holdsLease,
  /** How many writes a box syncs before a read shows a commit, given those up to its own vote. */
  writesBeforeRead: (untilVote: number) => untilVote,
  /** Whether another executor may have a message, by whether it is certain that nothing of it was committed. */
  mayReturn: (isCertain: boolean) => isCertain,
  /** Whether an executor may go on, and append records, by its own term and that of the group. */
  isLatest: (own: number, latest: number | undefined) => own === latest,
  /** Whether a message that the agent sends to its own name leaves its shard, by that shard and the message's. */
  leavesShard: (own: number, target: number) => own !== target,
  /** Whether an executor keeps the agent's subscribers, by its last term and the one that it begins. */
  keepsFeeds: (last: number, next: number) => next === last + 1,
  /** Whether the target of a handover may take what it has of a source for all of it, by whether that source has closed. */
  mayOpen: (isClosed: boolean) => isClosed,
  /** Whether a group may go on with its agent, by whether it has closed. */
  mayWrite: (isClosed: boolean) => !isClosed,
};
