// What makes the steps and messages of a world take time in proportion to their work. Without it they take none.

import type { Batch, Envelope } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";

/** The costs of work, in virtual microseconds. The few data of a run may stand for many. */
export interface Load {
  /** How long a box is busy with a step that has taken this message, if any, and has just given this batch. */
  stepUs(box: BoxId, taken: Envelope | undefined, batch: Batch): number;
  /** What the handlers of the running step have cost so far. A box that starts with this keeps a budget of time. */
  spentUs?(): number;
  /** How long a message occupies its link. */
  transmitUs(envelope: Envelope): number;
  /** How long a link needs for a full queue. Like a real one, it then drops the newest message. */
  readonly queueUsMax: number;
  /** The grid with which a box starts: limits that count data must be scaled like the data. */
  scale(grid: Grid): Grid;
}
