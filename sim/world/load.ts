// A cost model that makes steps and messages take time in proportion to their work. Without one,
// their work takes no time.

import type { Batch, Envelope } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";

/** The costs of work, in virtual microseconds. A run's small data set may stand for a large one. */
export interface Load {
  /** How long a box is busy with a step that handled `taken`, if any, and produced `batch`. */
  stepUs(box: BoxId, taken: Envelope | undefined, batch: Batch): number;
  /**
   * The cost of the running step's handlers so far. If this is defined when a box starts, its steps
   * have a time budget.
   */
  spentUs?(): number;
  /** How long a message occupies its link. */
  transmitUs(envelope: Envelope): number;
  /**
   * How long a link takes to send a full queue. Beyond that it drops new messages, like a real one.
   */
  readonly queueUsMax: number;
  /** The grid with which a box starts: limits that count data must be scaled like the data. */
  scale(grid: Grid): Grid;
}
