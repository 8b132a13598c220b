// What the driver needs of a product whose servers run.

import type { Shop } from "../../peers/program/orders.ts";

export interface Service {
  readonly shop: Shop;
  /** Finishes the background work that the creation of all orders has left. */
  settle(): Promise<void>;
  /** Starts all servers again, after a crash. */
  restart(): void;
  /** How many leaders were elected since the servers started, if the product elects any. */
  countElections?(): Promise<number>;
}
