// The state that a group replicates for Gobby's servers.

import type { Sessions } from "../machine/sessions.ts";
import type { GobbyState } from "./machine/state.ts";

export interface ServiceState {
  readonly clients: Sessions;
  /** How many seats were given to clients. */
  seats: number;
  /** How many operations were carried out that may have changed something. */
  place: number;
  readonly gobby: GobbyState;
  /** Only while a log with entries of format 1 has no version; see legacy/readings.ts. */
  readings?: FormatReadings;
}

/** The formats of logs that have no version. */
export type Format = 1 | 2;

export interface FormatReadings {
  /** The format by whose rules the state was computed. */
  readonly format: Format;
  /** The format that the master of the present term writes. */
  readonly writer: Format | "later";
  /** What the rules of the other format make of the same log, if that is known. */
  readonly other?: ServiceState;
}
