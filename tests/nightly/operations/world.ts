// What operations act on, and what they are.

import type { Random } from "../../../core/random.ts";
import type { Grid } from "./grid.ts";
import type { Call, Load } from "./load.ts";
import type { Machines } from "./machines.ts";

/** A point of the continuous backup, with all that the model needs to go back to it. */
export interface Point {
  readonly time: number;
  readonly step: number;
  /** Includes every call that had begun by then. */
  readonly history: readonly Call[];
}

export interface World {
  readonly machines: Machines;
  readonly load: Load;
  /** One point from each step so far. */
  readonly points: Point[];
  /** Draws the choices of operations. The load has its own, since its draws depend on time. */
  readonly random: Random;
  readonly report: (line: string) => void;
}

export interface Operation {
  /** Whether it can be drawn now. Without this function, it always can. */
  readonly isPossible?: (grid: Grid, points: readonly Point[]) => boolean;
  /** The load is on before and after it. */
  readonly run: (world: World) => Promise<unknown>;
}

export type Operations = Readonly<Record<string, Operation>>;
