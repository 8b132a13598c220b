// Tells operators which limit keeps the attempts of an activity from starting.

import { optionOf } from "../../contract/activity.ts";
import type { ActivityLimit } from "../../messages/inspection.ts";
import type { Step } from "../step.ts";
import { runningCountOf } from "./activities.ts";
import { isActivityStopped, pendingCountOf } from "./activity_holds.ts";
import { paceOf, perSecondOf } from "./rate_limit.ts";

/** The limit that an activity has reached, if some of its work waits. */
export function limitOf(step: Step, name: string): ActivityLimit | undefined {
  const running = runningCountOf(step, name);
  const waiting = pendingCountOf(step, name) - running;
  if (waiting <= 0 || isActivityStopped(step, name)) return undefined;
  const concurrency = optionOf(step.instance.definition, name, "concurrency");
  if (running >= concurrency) return { name, option: "concurrency", value: concurrency, waiting };
  if (!paceOf(step, name)?.isWaiting) return undefined;
  return { name, option: "perSecond", value: perSecondOf(step, name), waiting };
}

/** The limits that the activities of this agent or shard have reached. */
export function limitsIn(step: Step): ActivityLimit[] {
  const names = Object.keys(step.instance.definition.activities ?? {});
  return names.flatMap((name) => limitOf(step, name) ?? []);
}

/** Combines the limits of several shards into one for each activity and option. */
export function mergeLimits(limits: readonly ActivityLimit[]): ActivityLimit[] {
  const groups = Map.groupBy(limits, ({ name, option }) => `${name} ${option}`);
  return Array.from(
    groups.values(),
    (parts) => parts.reduce((sum, { waiting }) => ({ ...sum, waiting: sum.waiting + waiting })),
  );
}
