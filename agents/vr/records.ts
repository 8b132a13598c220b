// Executes entries of the log, and applies records to what a replica keeps on disk, both live and on replay.

import type { DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { addPart } from "../group/transfer.ts";
import { executeOnce, readApplication, requireMachine } from "../group/execute.ts";
import type { CommandOutcome } from "../group/protocol.ts";
import type { AnyMachine } from "../machine/machine.ts";
import type { VrEntry } from "./protocol.ts";
import type { VrRules } from "./rules.ts";
import { entryAt, opNumber, type VrApplication, type VrDurable, type VrRecord } from "./state.ts";

/** Executes the entry with op-number `op`. Returns its outcome; undefined if the client no longer waits for it. */
export function execute(
  application: VrApplication,
  entry: DeepReadonly<VrEntry>,
  op: number,
  machine: AnyMachine,
  rules: VrRules,
): CommandOutcome | undefined {
  const { epoch } = application;
  const reconfigure = (): CommandOutcome => ({ kind: "epoch", epoch: ++application.epoch });
  return executeOnce(application, entry, { machine, rules, epoch, number: op, reconfigure });
}

/** Changes the durable state by a record. */
export function applyRecord(
  durable: VrDurable,
  record: DeepReadonly<VrRecord>,
  machine: AnyMachine,
  rules: VrRules,
): void {
  switch (record.kind) {
    case "lease":
      durable.promiseMs = record.ms;
      return;
    case "start":
      requireMachine(durable.checkpoint.application, machine, record.machine);
      durable.incarnation = record.incarnation;
      durable.starts++;
      return;
    case "log":
      for (const entry of record.entries) durable.log.push(entry);
      return;
    case "view":
      durable.lastNormal = rules.lastNormalAfterVote(durable.lastNormal, record.view);
      durable.view = record.view;
      return;
    case "normal":
      return becomeNormal(durable, record, machine, rules);
    case "stage":
      durable.staged = [...durable.staged?.slice(0, record.offset) ?? [], ...record.entries];
      return;
    case "part":
      durable.fetched = addPart(durable.fetched, record.part, record.from);
      return;
    case "checkpoint":
      return takeCheckpoint(durable, record, machine, rules);
    case "epoch":
      durable.old = record.old;
      durable.replicas = record.replicas;
      durable.epoch = record.epoch;
      durable.epochOp = record.op;
      durable.epochView = record.view;
      durable.complete = record.complete;
      // Section 7.1.1: every epoch begins in view 0.
      durable.view = durable.lastNormal = 0;
  }
}

function becomeNormal(
  durable: VrDurable,
  { view, after, staged, entries, checkpoint }: DeepReadonly<Extract<VrRecord, { kind: "normal" }>>,
  machine: AnyMachine,
  rules: VrRules,
): void {
  durable.view = durable.lastNormal = view;
  durable.complete = true;
  if (checkpoint === undefined) {
    durable.log = rules.cutLog(durable.log, durable.base, after) as VrEntry[];
  } else {
    assert(after === checkpoint.op, "a log that comes with a checkpoint begins after it");
    durable.checkpoint = {
      op: checkpoint.op,
      application: readApplication<VrApplication>(checkpoint.text ?? durable.fetched, machine),
    };
    durable.fetched = undefined;
    durable.base = checkpoint.op;
    durable.log = [];
  }
  assert((staged?.to ?? 0) <= (durable.staged?.length ?? 0), "staged entries are on disk first");
  durable.log = durable.log.concat(
    entries ?? durable.staged?.slice(staged?.from, staged?.to) ?? [],
  );
  delete durable.staged;
}

/** Section 5.1: executes the log up to the checkpoint, and drops entries that other replicas are unlikely to need. */
function takeCheckpoint(
  durable: VrDurable,
  { op, keep }: Extract<VrRecord, { kind: "checkpoint" }>,
  machine: AnyMachine,
  rules: VrRules,
): void {
  const { application } = durable.checkpoint;
  for (let next = durable.checkpoint.op + 1; next <= op; next++) {
    const entry = entryAt(durable, next);
    assert(entry !== undefined, "what a checkpoint covers is in the log");
    execute(application, entry, next, machine, rules);
  }
  assert(op <= opNumber(durable), "a checkpoint does not reach beyond the log");
  durable.checkpoint = { op, application };
  if ((durable.fetched?.op ?? 0) <= op) durable.fetched = undefined;
  const base = Math.max(durable.base, op - keep);
  durable.log = durable.log.slice(base - durable.base);
  durable.base = base;
}
