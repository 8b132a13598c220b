// What the meter and the probe in each measured process tell each other, as lines of JSON over TCP.

/** Amounts by name. */
export type Counts = Record<string, number>;

/** What has happened since the previous reading. */
export interface CostReading {
  readonly totals: Counts;
  /** The calls of each function. */
  readonly functions: Counts;
}

/** A tick sets the clock, and is answered with null. A read is answered with a {@linkcode CostReading}. */
export type ProbeCommand =
  | { readonly type: "tick"; readonly now: number; readonly wallNow: number }
  | { readonly type: "read" };

/** A probe finds these in the variable `OVID_COST`. */
export interface ProbeSettings {
  readonly meterPort: number;
  /** The URL of the program's main module. */
  readonly mainModule: string;
  /** The URL of the module that exports `CommitPath`. */
  readonly commitModule: string;
  /** Whether to measure processor time in place of counts. */
  readonly isTimed: boolean;
}

export function add(counts: Counts, name: string, amount: number): void {
  counts[name] = (counts[name] ?? 0) + amount;
}
