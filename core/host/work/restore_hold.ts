// The hold that a restore puts on all activities of an agent, so that a copy of a grid touches
// nothing real. Requests, alarms and durable questions go on.
//
// Each box knows which restore its data come from. The hold lasts until the shard's ledger has a
// marker with the id of that restore. So a restore changes no ledger, a release lasts through
// restarts and failovers, and a backup of released data is held again by its own restore.

import { releaseName } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { hasMarker, markersIn, removeMarker, setMarker } from "./markers.ts";

export function isHeldByRestore(step: Pick<Step, "instance" | "restore">): boolean {
  const { restore } = step;
  return restore !== undefined && !hasMarker(step, releaseName, restore);
}

/** Ends the hold. Returns whether there was one. */
export function releaseRestored(step: Step): boolean {
  const { restore } = step;
  if (restore === undefined || !isHeldByRestore(step)) return false;
  for (const earlier of markersIn(step, releaseName).keys()) {
    removeMarker(step, releaseName, earlier);
  }
  setMarker(step, releaseName, restore, step.wallNow);
  return true;
}
