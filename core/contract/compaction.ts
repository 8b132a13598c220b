// What `ovid compact` asks of the agents of a box, before the box rewrites its files. All boxes end a phase before any
// begins the next. A box repeats its passes over the agents until none of them waits.

/**
 * - `expire`: agents drop, by records, what they need not keep any longer.
 * - `mark`: replicas tell their positions. The highest in a group covers all that was acknowledged.
 * - `catchUp`: replicas reach that position, so that none needs the entries that the others drop next.
 * - `truncate`: replicas drop their logs up to it, and stores delete their forgotten rows.
 */
export const compactionPhases = ["expire", "mark", "catchUp", "truncate"] as const;

/**
 * What a compaction does with an activity that has given up. It keeps all but the first kind.
 *
 * - `erased`: an earlier step than the deletion of its entity began it, and the entity is gone.
 * - `outlives`: a deleting step began it, or a handler of work that went on after a deletion.
 * - `inUse`: its entity was deleted, and is stored again.
 * - `unknown`: its entity is gone, and the release that began it did not record in which step.
 * - `notAbandoned`: no deletion has followed it.
 */
export const verdicts = ["erased", "outlives", "inUse", "unknown", "notAbandoned"] as const;

export type CompactionVerdict = typeof verdicts[number];

/** How many given-up activities of one name have one verdict, in one shard of an agent. */
export interface FailureCount {
  readonly agent: string;
  readonly name: string;
  readonly verdict: CompactionVerdict;
  readonly count: number;
}

/**
 * One pass over the agents of a box. The texts name their agent, and are for the operator.
 *
 * @internal
 */
export interface CompactionPass {
  /** The id of one `ovid compact`, which all of its passes share. */
  readonly id: string;
  readonly phase: typeof compactionPhases[number];
  /** The operator's time of day. No answer expires by the clock of a box alone. */
  readonly at: number;
  /**
   * The log position of each replica. The phase `mark` fills it, and later phases get the positions
   * from all boxes.
   */
  readonly positions: Map<string, number>;
  /** Asks for another pass. The box gives up if neither the text nor `progress` changes for long. */
  waits(text: string, progress?: string | number): void;
  /** Names data that have to stay, and may have deleted text; `until` is the time of day at which they expire. */
  keeps(text: string, until?: number): void;
  /** Reports a total of this compaction so far. Each pass reports all totals again. */
  counts(failures: FailureCount): void;
}
