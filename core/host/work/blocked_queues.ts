// Tells operators how much work waits behind failing or held activities. With the option `queue`,
// such an activity keeps its place. The activities behind it have no error, so no list of failing
// work shows them. No counter is stored for each queue value, so the search has limits.

import { declarationOf } from "../../contract/activity.ts";
import type { BlockedWork } from "../../messages/inspection.ts";
import { keysIn } from "../../store.ts";
import type { Step } from "../step.ts";
import type { AgentData } from "../store/overlay.ts";
import {
  activityQueues,
  afterValue,
  behindQueue,
  heldQueue,
  parsePlaceKey,
  placePrefixOf,
  postponedQueue,
  queueKeysIn,
} from "../rows/queues.ts";
import { firstIn } from "./agenda.ts";
import { windowOf } from "./value_queues.ts";

/**
 * For each activity name: how many queues are examined, how many waiting activities are counted,
 * and how many queues are named.
 */
export const blockedLimits = { examined: 200, counted: 10_000, named: 3 } as const;

/** The blocked work of this agent or shard. */
export function blockedIn(
  { instance: { definition, data } }: Pick<Step, "instance">,
): BlockedWork[] {
  return Object.keys(definition.activities ?? {}).flatMap((name) => {
    const queue = declarationOf(definition, name)?.queue;
    return queue && data?.ledger.queues.has(behindQueue(name))
      ? blockedOf(data, name, queue.concurrency ?? 1)
      : [];
  });
}

function blockedOf(data: AgentData, name: string, concurrency: number): BlockedWork[] {
  const { values, isComplete } = suspectsOf(data, name);
  const found: BlockedWork[] = [];
  let left: number = blockedLimits.counted;
  for (const queue of values) {
    const obstacle = left > 0 ? obstacleOf(data, name, queue, concurrency) : undefined;
    if (obstacle === undefined) continue;
    const { behind, id } = obstacle;
    const waiting = countWaiting(data, placePrefixOf("waiting", name, queue), left);
    left -= waiting;
    if (waiting > 0) found.push({ name, behind, waiting, queues: [{ queue, waiting, id }] });
  }
  return mergeBlocked(found).map((each) =>
    isComplete && left > 0 ? each : { ...each, isLowerBound: true }
  );
}

/**
 * The values whose queues may be blocked. A blocked queue has both a failing or held activity and
 * a waiting one, so a complete list of either kind is enough.
 */
function suspectsOf(
  data: AgentData,
  name: string,
): { readonly values: ReadonlySet<string>; readonly isComplete: boolean } {
  const { examined } = blockedLimits;
  const queues = [activityQueues(name)[1], postponedQueue, heldQueue];
  const values = new Set(
    queues.flatMap((queue) => firstIn(data, queue, examined)).flatMap((work) =>
      work.kind === "activity" && work.name === name ? work.queue?.value ?? [] : []
    ),
  );
  if (queues.every((queue) => (data.ledger.queues.get(queue) ?? 0) <= examined)) {
    return { values, isComplete: true };
  }
  const prefix = placePrefixOf("waiting", name);
  const waiting = new Set<string>();
  for (let from = prefix; waiting.size < examined;) {
    const [key] = queueKeysIn(data.rows, prefix, 1, from);
    if (key === undefined) return { values: waiting, isComplete: true };
    waiting.add(parsePlaceKey(key).value);
    from = afterValue(key);
  }
  return { values: values.union(waiting), isComplete: false };
}

/** What takes up all places of a queue; undefined if one is free, or has work that advances. */
function obstacleOf(
  data: AgentData,
  name: string,
  value: string,
  concurrency: number,
): { readonly behind: BlockedWork["behind"]; readonly id: string } | undefined {
  if (concurrency === Infinity) return undefined;
  const failing: string[] = [];
  const held: string[] = [];
  for (const id of windowOf(data, name, value).take(concurrency)) {
    const work = data.ledger.findWork(id);
    if (work?.isHeld) held.push(id);
    else if (work?.error !== undefined) failing.push(id);
    else return undefined;
  }
  const id = failing.at(-1) ?? held.at(-1);
  if (id === undefined || failing.length + held.length < concurrency) return undefined;
  return { behind: failing.length > 0 ? "failing" : "held", id };
}

const countWaiting = ({ rows }: AgentData, prefix: string, limit: number): number =>
  keysIn(rows, "queue", prefix).take(limit).reduce((count) => count + 1, 0);

/** Combines the blocked work of several queues or shards into one for each activity and cause. */
export function mergeBlocked(all: readonly BlockedWork[]): BlockedWork[] {
  const groups = Map.groupBy(all, ({ name, behind }) => `${name} ${behind}`);
  return Array.from(groups.values(), (parts) => {
    const byValue = Map.groupBy(parts.flatMap(({ queues }) => queues), ({ queue }) => queue);
    const queues = Array.from(byValue.values(), sumOf)
      .sort((a, b) => b.waiting - a.waiting || (a.queue < b.queue ? -1 : 1))
      .slice(0, blockedLimits.named);
    return { ...sumOf(parts), queues };
  });
}

/** Adds up `waiting`, and keeps the other fields of all parts. */
const sumOf = <Part extends { readonly waiting: number }>(parts: readonly Part[]): Part =>
  parts.reduce((sum, part) => ({ ...part, ...sum, waiting: sum.waiting + part.waiting }));
