// The identity of a run that a `start` begins. It follows from the grid, the agent, the key and the
// input, so a start that is sent again after a restore gives the run's effects their first keys.
//
// A key may have another run after a deletion, whose effects must get other keys. So the identity
// also has the key's generation, which a deletion raises. Many keys share one counter: that bounds
// the storage, and keeps nothing of a deleted key. The price is that the deletion of a run changes
// the identities of later runs with the same counter, even that of a start which is sent again.

import type { StartIdentity } from "../../contract/is_workflow.ts";
import { keyIdentityFormat } from "../../contract/stored_format.ts";
import type { Json } from "../../data/data.ts";
import { wideHashOf } from "../../data/wide_hash.ts";
import { hashText } from "../../data/digest.ts";
import { assert } from "../../error.ts";
import { generationName } from "../records/ledger.ts";
import { generationQueue } from "../rows/queues.ts";
import type { Step } from "../step.ts";
import { derivedIdentity, newIdentity } from "./identity.ts";
import { findMarker, setMarker } from "./markers.ts";

/** How many counters an agent has at most. Stored counters depend on it, so it must not change. */
const counterCount = 2 ** 14;

function counterOf({ scope }: Step): string {
  assert(scope?.key !== undefined, "only an entity has a generation");
  return String((hashText(0, scope.key) >>> 0) % counterCount);
}

function generationOf(step: Step): number {
  if (!step.instance.data?.ledger.queues.has(generationQueue)) return 0;
  return findMarker(step, generationName, counterOf(step)) ?? 0;
}

/** Implements `RunContext.startIdentity`. */
export function startIdentity(step: Step, content: Json, prefersCause: boolean): StartIdentity {
  const derived = prefersCause ? derivedIdentity(step, content) : undefined;
  if (derived !== undefined) return { identity: derived };
  const { gridId, self, scope, format } = step;
  // A replica of an earlier release would delete the run without raising the generation.
  if (gridId === undefined || format < keyIdentityFormat) {
    return { identity: newIdentity(step, content) };
  }
  const generation = generationOf(step);
  const identity = wideHashOf([`${gridId} ${self} ${generation} ${scope?.key}`, content]);
  return { identity, generation };
}

/** Ensures that the current entity's key never has this generation again. */
export function endGeneration(step: Step, generation: number): void {
  if (generationOf(step) > generation) return;
  setMarker(step, generationName, counterOf(step), generation + 1);
}
