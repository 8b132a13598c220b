// Explores a subject without pauses.

import {
  type Bounds,
  type Exploration,
  exploring,
  type Subject,
} from "../../sim/explore/explore.ts";

/** Runs {@linkcode exploring} to its end. */
export function explore(subject: Subject, changes: Partial<Bounds> = {}): Exploration {
  const search = exploring(subject, changes);
  for (;;) {
    const { done, value } = search.next(false);
    if (done === true) return value;
  }
}
