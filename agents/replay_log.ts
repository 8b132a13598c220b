// Executes all that a replica's disk holds, to find out whether its code can. A replica that starts executes the end of
// its log only once its group runs, which is too late for `ovid check --data`.

import { finish } from "../core/data/capture.ts";
import type { AgentInstance } from "../core/host/handlers/instance.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { QuickChecks } from "../core/schema/quick_check.ts";
import { type Ledger, ledgerOf, ownOf } from "../core/host/records/ledger.ts";
import { replay } from "../core/host/records/replay.ts";
import { findNaN, misread } from "../core/host/records/stored_state.ts";
import { validate } from "../core/schema/schema.ts";
import type { GroupApplication } from "./group/step.ts";
import * as paxos from "./paxos/state.ts";
import { type Journal, journalOf, layoutOf, positionOf, termOf } from "./replicated/log/journal.ts";
import { journalResult } from "./replicated/protocol.ts";
import { executeWholeLog } from "./stored_replica.ts";
import * as vr from "./vr/state.ts";

const journalIn = ({ state }: GroupApplication): Journal => state as unknown as Journal;

/**
 * Executes the whole log of a replica that was rebuilt, and returns the state; undefined for other agents. Entries that
 * may not be committed count too, so the replica must not run afterwards.
 *
 * @throws {Error} if the code cannot execute an entry.
 */
export function replayLog(instance: AgentInstance): GroupApplication | undefined {
  const { record } = instance.definition;
  if (record !== vr.recordSchema && record !== paxos.recordSchema) return undefined;
  const { durable } = instance.state as { readonly durable: vr.Durable | paxos.Durable };
  executeWholeLog(durable, (each) => instance.durable.apply(each, ""));
  const { application } = durable.checkpoint;
  // A store that lacks records which the log no longer has counts as damaged.
  instance.replicaStore?.apply(positionOf(journalIn(application)) ?? 0, []);
  return application;
}

/**
 * Builds an agent's durable state from that of its journal, as the executor that takes over would. Nothing is built of
 * a store, and then it returns undefined.
 *
 * @throws {Error} if the agent's code cannot read it.
 */
export function requireRunnable(
  agent: AgentDefinition,
  application: GroupApplication,
): unknown {
  if (layoutOf(journalIn(application)).stored !== undefined) return;
  const { state } = application;
  const { snapshot } = journalResult.parse(journalOf(agent).apply(state, { kind: "read" }));
  const checked = validate(agent.attrs, termOf(journalIn(application)).attrs);
  if (snapshot === undefined || agent.durable === undefined || !checked.ok) return;
  const durable = finish(
    replay(agent, new QuickChecks(), { snapshot, records: [] }, checked.value),
  );
  const field = finish(findNaN(ownOf(durable)));
  if (field !== undefined) throw misread(field, "its log");
  return ownOf(durable);
}

/** The ledger in the state of a journal that has no store. */
export const ledgerIn = (application: GroupApplication): Ledger | undefined =>
  ledgerOf(journalIn(application).durable);
