// The advice of `ovid send` when a box refuses a request or a query because of `fromClients`.

import { describeClosed } from "../../core/messages/operator.ts";

/** An extra line of advice for the error; empty if the box refused for another reason. */
export function adviceIfClosed(type: string, reason: unknown): string {
  return reason === describeClosed(type) ? "\nAn operator can send it with --operator" : "";
}
