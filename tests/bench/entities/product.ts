// What `bench entities` needs of Ovid and of its peer.

import type { DatedOrder } from "../lists/orders.ts";

export interface ThreadComment {
  readonly number: number;
  readonly author: string;
  readonly text: string;
}

export interface EntitiesProduct {
  createOrder(order: DatedOrder): Promise<unknown>;
  removeOrder(key: string): Promise<unknown>;
  createAccount(key: string, email: string): Promise<unknown>;
  count(kind: "orders" | "accounts"): Promise<number>;
  /** Waits for the background writes that are part of the cost of so many calls. */
  awaitWrites?(calls: number): Promise<void>;
  createThread(key: string, comments: ThreadComment[]): Promise<unknown>;
  /** Replaces a thread's oldest comment in the simplest way that the product has. */
  addByUpdate(key: string, comment: ThreadComment): Promise<unknown>;
  /** The same, in the way that the product's manual advises for long lists. */
  addByRecord(key: string, comment: ThreadComment): Promise<unknown>;
  like(key: string): Promise<unknown>;
  readThread(key: string): Promise<readonly ThreadComment[]>;
}
