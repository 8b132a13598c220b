// The order of ballots in the agreement on a change.

import type { ChangeBallot } from "./protocol.ts";

/** Positive if the first ballot is the higher one. */
export const compareBallots = (
  [roundA, boxA]: ChangeBallot,
  [roundB, boxB]: ChangeBallot,
): number => roundA - roundB || (boxA < boxB ? -1 : Number(boxA > boxB));
