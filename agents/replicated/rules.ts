// The rules of an executor that depend only on their arguments.

/** The rules of an executor. A test can break one to check that the error is noticed. */
export type ExecutorRules = typeof executorRules;

/** The rules that an executor uses outside tests. */
export const executorRules = {
  /**
   * A step's messages may be sent only after the group has committed the step, even if the step
   * appended no records.
   */
  mayLeave: (isCommitted: boolean, _appends: number) => isCommitted,
  /**
   * A read of committed writes may be answered without a commit of its own only under the leader's
   * lease.
   */
  mayRead: (holdsLease: boolean) => holdsLease,
  /**
   * A read may use a round that began before it ran only if it had arrived by then. Both arguments
   * are numbers in the box's order of arrival.
   */
  hadArrived: (read: number, lastBeforeRound: number) => read <= lastBeforeRound,
  /**
   * How many of its writes a box must fsync before a read may reveal a commit: all up to and
   * including its own vote for that commit.
   */
  writesBeforeRead: (untilVote: number) => untilVote,
  /**
   * A message may be returned for a retry only if it is certain that none of its effects were
   * committed.
   */
  mayReturn: (isCertain: boolean) => isCertain,
  /**
   * Fencing: an executor may run the agent and append records only while its own term is the
   * group's latest.
   */
  isLatest: (own: number, latest: number | undefined) => own === latest,
  /**
   * A message that the agent sends to its own name must leave the sending shard if it belongs to
   * another shard.
   */
  leavesShard: (own: number, target: number) => own !== target,
  /**
   * An executor keeps the agent's subscribers only between consecutive terms. In a term between,
   * another executor may have published events.
   */
  keepsFeeds: (last: number, next: number) => next === last + 1,
  /**
   * The target of a handover may treat its copy of a source as complete only once that source has
   * closed.
   */
  mayOpen: (isClosed: boolean) => isClosed,
  /** A group may run its agent and accept records only until a handover closes its journal. */
  mayWrite: (isClosed: boolean) => !isClosed,
};
