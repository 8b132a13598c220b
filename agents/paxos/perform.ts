// The replica (section 2.1). It executes decided slots in order, answers the clients, and takes checkpoints.

import type { DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { checkpointIfDue, executeFrom, reply, takeWaiting } from "../group/execute.ts";
import { checkpointLength, type CommandOutcome, type GroupEntry } from "../group/protocol.ts";
import { applicationOf, logLimit } from "../group/step.ts";
import { countEntry, cutLengths, entriesToKeep, lengthOfEntry } from "../group/supply.ts";
import type { AnyMachine } from "../machine/machine.ts";
import { configurationOf, type PaxosStep } from "./leadership.ts";
import { writeDecisions } from "./learn.ts";
import type { SlotValue } from "./protocol.ts";
import { execute, type Outcomes } from "./records.ts";
import type { PaxosRules } from "./rules.ts";
import { logEnd, operationsIn, type PaxosState, slotsOf, valueAt } from "./state.ts";

/** Executes all decided slots. */
export function perform(step: PaxosStep): void {
  const { state } = step;
  const { durable } = state;
  if (durable.checkpoint.slot > state.executed) installSnapshot(step);
  while (state.executed < state.decided) {
    const { epoch } = configurationOf(step);
    const { value, outcomes } = performNext(step);
    for (const [index, entry] of value.entries()) answerClient(step, entry, outcomes[index]);
    if (configurationOf(step).epoch > epoch) step.consensus.enterEpoch(step);
  }
  checkpointIfDue(step);
}

/** Executes the log on disk before a start, with pauses. It sends no answers, since no client waits for them any more. */
export function* performAgain(
  state: PaxosState,
  machine: AnyMachine,
  rules: PaxosRules,
): Generator<void, void> {
  const { durable, supply } = state;
  state.executed = durable.checkpoint.slot;
  state.decided = logEnd(durable);
  executeFrom(state, durable.checkpoint.application);
  for (let pausedAt = 0; state.executed < state.decided;) {
    performNext({ state, machine, rules });
    if (supply.uncoveredLength < pausedAt + checkpointLength) continue;
    pausedAt = supply.uncoveredLength;
    yield;
  }
}

function performNext(
  step: Pick<PaxosStep, "state" | "machine" | "rules">,
): { value: DeepReadonly<SlotValue>; outcomes: Outcomes } {
  const { state, machine, rules } = step;
  const slot = ++state.executed;
  const value = valueAt(state.durable, slot);
  assert(value !== undefined, "what is not carried out is in the log");
  countEntry(state.supply, lengthOfEntry(machine, value));
  return { value, outcomes: execute(applicationOf(step), slot, value, machine, rules) };
}

/** Continues from another member's snapshot, instead of executing all slots before it. */
function installSnapshot(step: PaxosStep): void {
  const { state, ctx } = step;
  const { epoch } = configurationOf(step);
  const { slot, application } = state.durable.checkpoint;
  executeFrom(state, application);
  state.executed = slot;
  cutLengths(state.supply, 0);
  ctx.note("paxos.snapshot_installed", { slot });
  if (configurationOf(step).epoch > epoch) step.consensus.enterEpoch(step);
}

function answerClient(
  step: PaxosStep,
  entry: DeepReadonly<GroupEntry>,
  outcome: CommandOutcome | undefined,
): void {
  const waiting = takeWaiting(step, entry);
  if (waiting === undefined || outcome === undefined) return;
  const { command } = entry;
  if (command?.kind === "reconfigure" && outcome.kind === "epoch") {
    // A reconfiguration is answered once it has taken effect.
    step.state.held.set(entry.client, {
      from: waiting,
      message: { type: "request", ...entry, command },
    });
  } else reply(step, waiting, entry, outcome);
}

/** Writes a checkpoint of the state after `slot`. Returns how many slots before it stay in the log. */
export function checkpoint(step: PaxosStep, slot: number): number {
  const { state, ctx } = step;
  writeDecisions(step);
  const { durable, executed, supply } = state;
  const most = slotsOf(durable, slot, logLimit(step, "keepOperations"));
  const kept = entriesToKeep(supply, slot, most, executed - slot);
  let keep = 0;
  for (let count = 0; count < kept; count++) keep += operationsIn(durable, slot - count);
  ctx.append({ kind: "checkpoint", slot, keep });
  ctx.note("paxos.checkpoint", { slot });
  return kept;
}
