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
  /** By replica. The phase `mark` fills it, and later phases get that of all boxes. */
  readonly positions: Map<string, number>;
  /** Asks for another pass. The box gives up if neither the text nor `progress` changes for long. */
  waits(text: string, progress?: string | number): void;
  /** Names data that have to stay, and may have deleted text; `until` is the time of day at which they expire. */
  keeps(text: string, until?: number): void;
}
