// The advice of `ovid send` when a box refuses a request or a query because of `fromClients`.

import { describeClosed } from "../../core/messages/operator.ts";

/** An extra line of advice for the error; empty if the box refused for another reason. */
export function adviceIfClosed(type: string, reason: unknown, sendsAll = false): string {
  if (reason !== describeClosed(type)) return "";
  return sendsAll
    ? "\nThe box runs a release of Ovid that does not know --operator; upgrade it"
    : "\nAn operator can send it with --operator";
}
