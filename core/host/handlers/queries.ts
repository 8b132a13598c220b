// Decides which answers wait only for the fsync of the writes that can change them, instead of all
// of the agent's. recent_writes.ts says why that is safe for queries, and list_writes.ts for lists.

import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentId } from "../../id.ts";
import type { HostOptions } from "../options.ts";
import type { Caller } from "../records/ledger.ts";
import { answerCaller } from "../requests/requests.ts";
import type { Scope, Step } from "../step.ts";
import type { EffectRecorder } from "./effects.ts";
import type { AgentInstance } from "./instance.ts";
import { ListWrites } from "./list_writes.ts";

type HostedStep = Step & { readonly instance: AgentInstance };

/** Sends an answer from the handler of a query, a list or a count. */
export function answerQuery(
  step: HostedStep,
  effects: EffectRecorder,
  caller: Caller,
  answer: AnyMessage,
): void {
  const { instance, scope } = step;
  const { unsynced: { synced }, options: { grid } } = effects;
  if (scope?.listReads?.filter) {
    instance.listWrites ??= new ListWrites(
      instance,
      instance.writes,
      () => durableWritesOf(effects),
    );
  }
  // Fast path: if all writes are fsynced, an answer to a client leaves at once anyway. That is not
  // so for a local gateway. Its answer is queued, and would also wait for whatever the agent
  // appends before the delivery.
  if (synced !== Infinity && instance.writes <= synced && !grid.agents.has(caller.agent)) {
    return answerCaller(step, caller, answer);
  }
  // Only a direct query's first step may overtake other messages. Later steps, and the queries that
  // a list runs, have no request tag.
  const mayOvertake = scope?.tag !== undefined && !scope.hasSent && instance.hasEntities &&
    matchesByTag(caller.agent, effects.options);
  const latest = mayOvertake ? latestWriteOf(instance, scope) : undefined;
  if (latest === undefined) return answerCaller(step, caller, answer);
  // `recentWrites` may name a write that has not happened, as after a handler without records.
  const writes = Math.min(latest, instance.writes);
  effects.sendAfter(writes, () => answerCaller(step, caller, answer), instance);
  effects.readWrites = writes;
}

/** How many of a host's writes are known to be durable. */
function durableWritesOf({ options, unsynced: { synced } }: EffectRecorder): number {
  return options.durableWrites?.() ?? (synced === Infinity ? 0 : synced);
}

/** The last write that may have changed an answer; undefined if any may have. */
function latestWriteOf(
  { recentWrites, listWrites }: AgentInstance,
  { key, listReads }: Scope,
): number | undefined {
  if (key !== undefined) return recentWrites.of(key);
  if (listReads === undefined || listReads.isOutOfBudget) return undefined;
  const { filter } = listReads;
  let writes = filter === undefined ? 0 : listWrites?.of({ ...listReads, filter }) ?? Infinity;
  for (const shown of listReads.shown) writes = Math.max(writes, recentWrites.of(shown));
  return writes;
}

/** Whether a caller is a client or a gateway, which takes its answers in any order. */
export function matchesByTag(
  caller: AgentId,
  { grid, definitions, isClient }: Pick<HostOptions, "grid" | "definitions" | "isClient">,
): boolean {
  const type = grid.agents.get(caller)?.type;
  if (type === undefined) return isClient?.(caller) ?? false;
  const system = definitions.get(type)?.system;
  return system?.speaksForClients ?? system?.playsClient ?? false;
}

/** Marks an entity with volatile state as changed, unless the running handler only reads. */
export function trackVolatile(
  { instance, scope }: HostedStep,
  effects: EffectRecorder,
  key: string,
): void {
  // A later step of a query, which has no `scope.type`, counts as a change: it may keep another
  // agent's answer in the volatile state.
  const onlyReads = scope?.isQuery && !scope.isVolatile &&
    (scope.type !== undefined || scope.isLaterInPage);
  if (!onlyReads) instance.recentWrites.add(key, effects.writes + 1);
}
