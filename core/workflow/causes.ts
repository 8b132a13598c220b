// The causes from which a run's activities, questions and children get their identities: see
// ../host/work/identity.ts. A step's number would not do. A repair gives it to another step, and
// parallel tasks may begin their steps in another order after a restore.

import type { Json } from "../data/data.ts";
import { weakField } from "../data/weak_field.ts";
import { assert } from "../error.ts";
import type { Execution } from "./execution.ts";
import type { Run, RunStep } from "./run.ts";
import { listedSteps, wasStarted } from "./set_aside.ts";

/** For each call, how many steps a run has started with it. Counted once for each execution. */
const startedCounts = weakField<Map<string, number>>();

type Call = Pick<RunStep, "name" | "digest" | "startedDigest">;

const callOf = ({ name, digest, startedDigest = digest }: Call): string =>
  `${name} ${startedDigest}`;

/** The identity of a run since its start or latest restart. Before format 8, it has only a seed. */
export function identityOf({ beginning }: Run): Json {
  assert(beginning !== undefined, "only a run that has begun has an identity");
  return beginning.identity ?? beginning.seed;
}

/**
 * The cause of a step that is about to start: its run, and how many steps with its name and arguments have
 * started before. A step that a repair has set aside still counts, so a redo is another effect.
 */
export function nextCause(run: Run, execution: Execution, step: Call): Json {
  const counts = startedCounts.get(execution) ?? countStarted(run);
  startedCounts.set(execution, counts);
  const count = counts.get(callOf(step)) ?? 0;
  counts.set(callOf(step), count + 1);
  return [identityOf(run), count];
}

function countStarted(run: Run): Map<string, number> {
  const counts = new Map<string, number>();
  for (const call of listedSteps(run).filter(wasStarted).map(callOf)) {
    counts.set(call, (counts.get(call) ?? 0) + 1);
  }
  return counts;
}
