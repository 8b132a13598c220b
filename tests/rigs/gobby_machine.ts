// Gobby's machine by itself, without the service that replicates it.

import { type GobbyLimits, gobbyLimits } from "../../agents/gobby/machine/limits.ts";
import { applyGobby, isRead } from "../../agents/gobby/machine/machine.ts";
import { type GobbyOperation, gobbyOperation } from "../../agents/gobby/machine/operation.ts";
import { type GobbyResult, gobbyResult } from "../../agents/gobby/machine/result.ts";
import { type GobbyState, initialState } from "../../agents/gobby/machine/state.ts";
import { defineMachine } from "../../agents/machine/machine.ts";

/** Makes Gobby's machine with custom limits. Every replica must have the same. */
export function makeGobby(limits: GobbyLimits) {
  return defineMachine<GobbyState, GobbyOperation, GobbyResult>({
    name: "gobby",
    doc: "Keys with revisions, sessions, locks with fencing tokens, transactions, and events.",
    operation: gobbyOperation,
    result: gobbyResult,
    initial: initialState,
    apply: (state, operation) => applyGobby(state, operation, limits),
    isRead,
    // No `key`: results contain the revision of the whole store, so no operation concerns one key alone.
  });
}

/** Gobby's machine. A group keeps it as a part of gobby_service, see service.ts. */
export const gobby = makeGobby(gobbyLimits);
