// Finds places for labels so that none covers another. A label that finds no place is left out: what it names still has
// its tooltip, and its line in the list of events.

import { columnsOf } from "../../sim/report/diagram/mermaid.ts";

/** The upper left corner of something, in pixels. */
export interface Spot {
  readonly x: number;
  readonly y: number;
}

export interface Area extends Spot {
  readonly width: number;
  readonly height: number;
}

/** The height of a label; page.css gives labels a fixed-width font of 11 pixels. */
export const labelHeight = 14;

/** The width of a label, with room to breathe, in the widest of the fonts. */
export const widthOf = (text: string): number => Math.ceil(6.7 * columnsOf(text)) + 6;

const overlap = (a: Area, b: Area) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

const contains = (outer: Area, { x, y, width, height }: Area) =>
  x >= outer.x && y >= outer.y && x + width <= outer.x + outer.width &&
  y + height <= outer.y + outer.height;

/** The free space in a picture. The label that is placed first has the best choice. */
export class Room {
  readonly #bounds: Area;
  readonly #taken: Area[];

  /** @param taken What no label may cover. */
  constructor(bounds: Area, taken: readonly Area[] = []) {
    this.#bounds = bounds;
    this.#taken = [...taken];
  }

  /** Takes the first of these spots that has room for a label of this width. */
  take(width: number, spots: readonly Spot[]): Area | undefined {
    const free = spots.map(({ x, y }) => ({ x, y, width, height: labelHeight })).find((area) =>
      contains(this.#bounds, area) && !this.#taken.some((other) => overlap(area, other))
    );
    if (free !== undefined) this.#taken.push(free);
    return free;
  }
}
