// What a comparison has measured, for each of its protocols at each point of its sweep.

import type { RunVerdict } from "../search/run.ts";
import type { Axis, SweepPoint } from "./axes.ts";
import type { Figure } from "./figures.ts";
import type { RunSample } from "./sample.ts";

/** The runs of one protocol at one point, in the order of their seeds. */
export interface Measurement {
  readonly protocol: string;
  readonly point: SweepPoint;
  readonly runs: readonly RunSample[];
}

export interface SweepResults {
  readonly axes: readonly Axis[];
  readonly figures: readonly Figure[];
  readonly measurements: readonly Measurement[];
}

export const failuresOf = ({ runs }: Measurement): RunSample[] =>
  runs.filter(({ verdict }) => verdict !== "fine");

/** The verdict of the first run that failed; `fine` if none did. */
export const verdictOf = (measurement: Measurement): RunVerdict =>
  failuresOf(measurement)[0]?.verdict ?? "fine";
