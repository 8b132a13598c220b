// How a master with a full disk refuses puts. It cannot just say no, since an earlier copy of the request may have taken
// effect under another master. So it logs a short operation that always fails, under the request's number. The client table
// then gives every copy the same outcome.

import type { DeepReadonly } from "../../core/data/data.ts";
import type { GobbyOperation } from "./machine/operation.ts";
import type { GobbyResult } from "./machine/result.ts";

/** What is logged in place of a put. No lock is ever held under this token. */
export const refusedPut = {
  kind: "release",
  key: "ovid.diskFull",
  token: Number.MAX_SAFE_INTEGER,
} as const;

/** Whether an operation may store a value. Sessions and locks go on, since their number is limited. */
export function mayPut(operation: DeepReadonly<GobbyOperation>): boolean {
  if (operation.kind !== "transaction") return operation.kind === "put";
  return [...operation.then, ...operation.else].some(({ kind }) => kind === "put");
}

/** Whether a result is that of {@linkcode refusedPut}. */
export function isRefusedPut(result: DeepReadonly<GobbyResult>): boolean {
  return result.kind === "refused" && result.why === "notHeld" &&
    result.key === refusedPut.key && result.token === refusedPut.token;
}
