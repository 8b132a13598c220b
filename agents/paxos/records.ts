// Executes decided values, and applies records to what a member keeps on disk, both live and on replay.

import type { DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { addPart } from "../group/transfer.ts";
import {
  executeOnce,
  readApplication,
  type Reconfiguration,
  requireMachine,
} from "../group/execute.ts";
import type { CommandOutcome } from "../group/protocol.ts";
import type { AnyMachine } from "../machine/machine.ts";
import { inOrder } from "./ballot.ts";
import type { SlotValue } from "./protocol.ts";
import type { PaxosRules } from "./rules.ts";
import {
  logEnd,
  type PaxosApplication,
  type PaxosDurable,
  type PaxosRecord,
  slotsOf,
  valueAt,
} from "./state.ts";

/** The outcome of each command in a slot; undefined if its client no longer waits for it. */
export type Outcomes = readonly (CommandOutcome | undefined)[];

/** Executes the commands of a slot. After the last slot of a configuration, the next configuration begins. */
export function execute(
  application: PaxosApplication,
  slot: number,
  value: DeepReadonly<SlotValue>,
  machine: AnyMachine,
  rules: PaxosRules,
): Outcomes {
  const { epoch } = application.configuration;
  function reconfigure({ replicas }: Reconfiguration): CommandOutcome {
    if (application.next !== null) {
      return { kind: "refused", why: "another reconfiguration is under way" };
    }
    const start = rules.firstSlotAfter(slot, application.window);
    application.next = { epoch: epoch + 1, members: inOrder(replicas), start };
    return { kind: "epoch", epoch: epoch + 1 };
  }
  const outcomes = value.map((entry) => {
    const number = ++application.operations;
    return executeOnce(application, entry, { machine, rules, epoch, number, reconfigure });
  });
  if (value.length === 0) application.operations++;
  const { next, configuration } = application;
  if (next !== null && next.start === slot + 1) {
    application.old = configuration.members;
    application.configuration = next;
    application.next = null;
  }
  return outcomes;
}

export function applyRecord(
  durable: PaxosDurable,
  record: DeepReadonly<PaxosRecord>,
  machine: AnyMachine,
  rules: PaxosRules,
): void {
  switch (record.kind) {
    case "lease":
      durable.promiseMs = record.ms;
      return;
    case "start":
      requireMachine(durable.checkpoint.application, machine, record.machine);
      durable.incarnation = record.incarnation;
      if (durable.starts++ === 0) durable.checkpoint.application.window = record.window;
      durable.accepted = rules.acceptedAtStart(durable.accepted);
      return;
    case "promise":
      durable.promise = { epoch: record.epoch, ballot: record.ballot };
      return;
    case "accept":
      // Accepting in a ballot also promises it.
      durable.promise = { epoch: record.epoch, ballot: record.ballot };
      durable.accepted.set(record.slot, { ballot: record.ballot, value: record.value });
      return;
    case "decided":
      for (let slot = logEnd(durable) + 1; slot <= record.to; slot++) {
        const pvalue = durable.accepted.get(slot);
        assert(pvalue !== undefined, "what is said to be decided was accepted here");
        durable.log.push(pvalue.value);
      }
      return forget(durable);
    case "learned":
      durable.log.push(...record.values);
      return forget(durable);
    case "part":
      durable.fetched = addPart(durable.fetched, record.part, record.from);
      return;
    case "snapshot": {
      durable.checkpoint = {
        slot: record.slot,
        application: readApplication<PaxosApplication>(record.text ?? durable.fetched, machine),
      };
      durable.fetched = undefined;
      durable.base = record.slot;
      durable.log = [];
      return forget(durable);
    }
    case "checkpoint":
      return takeCheckpoint(durable, record, machine, rules);
  }
}

/**
 * Section 4.2: acceptors forget decided slots once f + 1 replicas know the decisions. Here the acceptor's own replica
 * has them on the same disk, so the acceptor reports those slots as decided instead.
 */
function forget(durable: PaxosDurable): void {
  const decided = logEnd(durable);
  for (const slot of durable.accepted.keys()) {
    if (slot <= decided) durable.accepted.delete(slot);
  }
}

/** Moves the checkpoint forward to `slot`, and truncates the log before it to at most `keep` operations. */
function takeCheckpoint(
  durable: PaxosDurable,
  { slot, keep }: Extract<PaxosRecord, { kind: "checkpoint" }>,
  machine: AnyMachine,
  rules: PaxosRules,
): void {
  const { application } = durable.checkpoint;
  for (let next = durable.checkpoint.slot + 1; next <= slot; next++) {
    const value = valueAt(durable, next);
    assert(value !== undefined, "what a checkpoint covers is in the log");
    execute(application, next, value, machine, rules);
  }
  durable.checkpoint = { slot, application };
  if ((durable.fetched?.op ?? 0) <= slot) durable.fetched = undefined;
  const base = slot - slotsOf(durable, slot, keep);
  durable.log = durable.log.slice(base - durable.base);
  durable.base = base;
}
