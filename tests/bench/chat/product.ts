// What `bench chat` needs of Ovid and of its peer.

import type { MeasuredServer } from "../harness/turns.ts";
import type { ChatMessage, NumberedMessage } from "./messages.ts";

export interface ChatProduct extends MeasuredServer {
  join(channel: string, users: string[]): Promise<unknown>;
  /** Stores messages under their ids. It is safe to repeat. */
  load(channel: string, messages: NumberedMessage[]): Promise<unknown>;
  /** Stores a member's message once for its idempotency key, and returns its id. */
  post(
    channel: string,
    message: ChatMessage,
    options: { readonly idempotencyKey: string; readonly raisesCounters: boolean },
  ): Promise<number>;
  /** The page of messages below an id, the newest first. */
  history(channel: string, before: number): Promise<readonly NumberedMessage[]>;
  /** A page of history by the product's own lists, if `history` runs the application's code. */
  list?: ChatProduct["history"];
  /** The number of a channel's messages, and the sum of its members' counters. */
  totals(channel: string): Promise<{ readonly messages: number; readonly unread: number }>;
  /** Gathers the statistics that a planner needs. It is not timed. */
  analyze?(): Promise<unknown>;
  /** The size of the data, once the server is idle. */
  diskBytes(): Promise<number>;
}
