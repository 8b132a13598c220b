// Real boxes of a grid file that is in the test's own folder.

import { RealBoxes } from "./real_boxes.ts";

export class ThreeBoxes extends RealBoxes {
  readonly start = this.startBox;
  readonly ovid = this.fine;

  constructor(grid: string, addresses?: readonly string[]) {
    super({ grid, boxes: addresses ?? 3 });
  }
}
