// Explores a subject without pauses.

import {
  type Exploration,
  type ExplorationBounds,
  exploring,
  type Subject,
} from "../../sim/explore/explore.ts";

/** Runs {@linkcode exploring} to its end. */
export function explore(subject: Subject, changes: Partial<ExplorationBounds> = {}): Exploration {
  const search = exploring(subject, changes);
  for (;;) {
    const { done, value } = search.next(false);
    if (done === true) return value;
  }
}
