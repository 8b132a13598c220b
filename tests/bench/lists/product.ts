// What `bench lists` needs of Ovid and of its peer.

import type { DatedOrder, OrderLists } from "./orders.ts";
import type { DeskTicket, TicketLists } from "./tickets.ts";

/**
 * Each method creates its entities one by one, with all indexes in place, and then waits for the
 * background work. The lists of an earlier call may no longer answer.
 */
export interface ListsProduct {
  storeOrders(orders: readonly DatedOrder[]): Promise<OrderLists>;
  storeTickets(tickets: readonly DeskTicket[]): Promise<TicketLists>;
}
