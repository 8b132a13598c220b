// The moments at which the power is cut. Their commands are those of site/steps.sh.

export interface Phase {
  readonly name: string;
  readonly cuts: number;
  /** The command that brings the phase about. */
  readonly begin?: string;
  /** The condition that holds only within the phase. */
  readonly condition: string;
  /** The longest time from the start of the phase to its cut, by the guest's slow clock. */
  readonly delayMsMax: number;
  /** The folder that `begin` reports as saved. It must have the writes from before `begin`, or those of `source`. */
  readonly saves?: { readonly folder: string; readonly source?: string };
}

export const writing: Phase = { name: "writes", cuts: 2, condition: "is_writing", delayMsMax: 100 };

const flush = "repeat pause_writes";
const compact = "repeat ovid compact grid.json";

/** These come in any order. */
export const phases: readonly Phase[] = [
  writing,
  { name: "writes, sync", cuts: 3, condition: "is_syncing_journal", delayMsMax: 2 },
  {
    name: "flush, transaction",
    cuts: 3,
    begin: flush,
    condition: "has_lock '120 120'",
    delayMsMax: 30,
  },
  {
    name: "flush, between commit and sync",
    cuts: 2,
    begin: flush,
    condition: "is_pacing committed",
    delayMsMax: 30,
  },
  {
    name: "flush, between copy and sync",
    cuts: 2,
    begin: flush,
    condition: "is_pacing copied",
    delayMsMax: 30,
  },
  {
    name: "flush, checkpoint",
    cuts: 2,
    begin: flush,
    condition: "has_lock '12[01] 121'",
    delayMsMax: 20,
  },
  {
    name: "compaction, snapshot",
    cuts: 2,
    begin: compact,
    condition: 'has_file "$journal/snapshot-*.tmp"',
    delayMsMax: 100,
  },
  {
    name: "compaction, rewrite",
    cuts: 3,
    begin: compact,
    condition: 'has_file "$journal/*-draft.sqlite"',
    delayMsMax: 400,
  },
  {
    name: "backup, continuous",
    cuts: 4,
    begin: "back_up_continuously",
    condition: "has_file 'continuous/*/*.gz.tmp'",
    delayMsMax: 10,
    saves: { folder: "continuous" },
  },
  {
    name: "backup, single",
    cuts: 1,
    begin: "repeat back_up_once",
    condition: "has_file 'single-*/draft/*/journal/*'",
    delayMsMax: 100,
  },
];

/** A command that has ended must have synced its result. These come last, in this order. */
export const endings: readonly Phase[] = [
  {
    name: "end of a backup",
    cuts: 1,
    begin: "back_up_once",
    condition: "has_file single",
    delayMsMax: 0,
    saves: { folder: "single" },
  },
  {
    name: "end of a restore",
    cuts: 1,
    begin: "restore_elsewhere",
    condition: "has_file 'elsewhere/.ovid/grid/*'",
    delayMsMax: 0,
    saves: { folder: "elsewhere/.ovid/grid", source: "single" },
  },
];
