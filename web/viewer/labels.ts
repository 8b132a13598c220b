// Finds places for labels so that none covers another. A label that does not fit is omitted; its
// event still has a tooltip, and a line in the list of events.

import { columnsOf } from "../../sim/report/diagram/mermaid.ts";

/** A position in pixels: the upper left corner of a shape. */
export interface Spot {
  readonly x: number;
  readonly y: number;
}

export interface LabelArea extends Spot {
  readonly width: number;
  readonly height: number;
}

/** The height of a label; page.css gives labels a fixed-width font of 11 pixels. */
export const labelHeight = 14;

/** The width of a label in the widest of the fonts, with some padding. */
export const widthOf = (text: string): number => Math.ceil(6.7 * columnsOf(text)) + 6;

const overlap = (a: LabelArea, b: LabelArea) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

const contains = (outer: LabelArea, { x, y, width, height }: LabelArea) =>
  x >= outer.x && y >= outer.y && x + width <= outer.x + outer.width &&
  y + height <= outer.y + outer.height;

/** Tracks the free space in a picture. Labels are placed first come, first served. */
export class Room {
  readonly #bounds: LabelArea;
  readonly #taken: LabelArea[];

  /** @param taken The areas that no label may cover. */
  constructor(bounds: LabelArea, taken: readonly LabelArea[] = []) {
    this.#bounds = bounds;
    this.#taken = [...taken];
  }

  /** Reserves the first of these spots that has room for a label of this width. */
  take(width: number, spots: readonly Spot[]): LabelArea | undefined {
    const free = spots.map(({ x, y }) => ({ x, y, width, height: labelHeight })).find((area) =>
      contains(this.#bounds, area) && !this.#taken.some((other) => overlap(area, other))
    );
    if (free !== undefined) this.#taken.push(free);
    return free;
  }
}
