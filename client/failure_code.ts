// Gives a failed outcome of `vr_client` or `gobby_client` its code. These outcomes are also messages within a grid,
// whose form the releases have fixed, so they carry a reason and no code. No other file may read that reason.

import type { OperationError } from "../core/messages/operation_error.ts";

/** The whole reason, since one that only quotes these words, such as a machine's refusal, is no timeout. */
const timeout = /^(?:no answer within \S+ ms|there was no answer in time)$/;

/** The code for the reason of a failed outcome; undefined if it has none. */
export function failureCodeOf(why: string): OperationError["code"] {
  return timeout.test(why) ? "timeout" : undefined;
}
