// What main.ts tells the driver, and what the driver answers.

import type { Row } from "./rows.ts";

export interface Contender {
  readonly product: "Ovid" | "PostgreSQL";
  readonly copies: number;
}

export const contenders: ReadonlyMap<string, Contender> = new Map([
  ["ovid1", { product: "Ovid", copies: 1 }],
  ["pg1", { product: "PostgreSQL", copies: 1 }],
  ["ovid3", { product: "Ovid", copies: 3 }],
  ["pg3", { product: "PostgreSQL", copies: 3 }],
]);

/** What the flags say. All paths are absolute. */
export interface Settings {
  readonly rows: readonly Row[];
  readonly orders: number;
  /** Ovid's executable. */
  readonly ovid: string;
  /** The folder of PostgreSQL's programs. */
  readonly postgres: string;
  /** The folder whose node_modules has the package `pg`. */
  readonly packages: string;
}

/** The turn of one contender. */
export interface Plan extends Settings, Contender {
  /** The folder with client.mjs, order.ts and, if a row needs it, slow_sync.so. */
  readonly programs: string;
  /** An empty folder for the servers. */
  readonly folder: string;
  /** Two free ports for each copy. */
  readonly ports: readonly number[];
}

/** The measurements of one row, by the headings of their columns. */
export type Figures = Readonly<Record<string, number | undefined>>;

export interface Result extends Contender {
  /** One entry for each row. */
  readonly figures: readonly Figures[];
}
