// Executes decided log entries. A command is deduplicated by the client table, so it runs once
// however often it was decided. Its client gets the outcome, and from time to time a checkpoint
// replaces the executed part of the log.

import { copyData, decodeData, type DeepReadonly, type Json } from "../../core/data/data.ts";
import { copyInSlices } from "../../core/data/copy.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { validateShape } from "../../core/host/records/stored_state.ts";
import { type AnyMachine, isOperation } from "../machine/machine.ts";
import { open } from "../machine/sessions.ts";
import {
  checkpointLength,
  type CommandOutcome,
  type GroupCommand,
  type GroupEntry,
} from "./protocol.ts";
import type { GroupRules } from "./rules.ts";
import { type GroupApplication, type GroupStep, type GroupVolatile, logLimit } from "./step.ts";
import { cutLengths, lengthOfEntry, releaseSupply } from "./supply.ts";
import { type Fetched, fetchedState } from "./transfer.ts";
import { newestFormat } from "../../core/contract/stored_format.ts";

/** A RECONFIGURATION of the current epoch. */
export type Reconfiguration = DeepReadonly<Extract<GroupCommand, { kind: "reconfigure" }>>;

/** What the protocol supplies for executing one log entry. */
interface ExecutionOptions {
  readonly machine: AnyMachine;
  readonly rules: Pick<GroupRules, "judge" | "remember" | "applyAll">;
  readonly epoch: number;
  /** The entry's sequence number in the group's order. `open` uses it as the session's number. */
  readonly number: number;
  readonly reconfigure: (command: Reconfiguration) => CommandOutcome;
}

/**
 * Throws unless `machine` can use the stored state. It refuses the state of another machine, a
 * newer stored format, and a state with other fields, where the machine would answer as if the
 * stored data were not there.
 *
 * @param name The machine that the grid wanted at this start, if that is known.
 */
export function requireMachine(
  { state, version = 1 }: DeepReadonly<GroupApplication>,
  machine: AnyMachine,
  name = machine.name,
): void {
  if (name !== machine.name) {
    // The error does not say which machine is the old one. `name` wrote the data if an old record
    // is being replayed, but `machine` did if the state came from a snapshot.
    const names = [name, machine.name].sort().join(" and ");
    throw new TypeError(`The grid has changed the machine of these data: found ${names}`);
  }
  const format = machine.journal?.format(state) ?? 3;
  if (format > newestFormat) {
    throw new TypeError(
      `The data have format ${format}, expected at most ${newestFormat}. A newer version of Ovid wrote them; use that version`,
    );
  }
  // `machine.initial()` has the shape of version 1 in a format before 4, so only such a state can
  // be compared with it.
  const isFirstForm = version === 1 && format < 4;
  const problem = isFirstForm ? validateShape(machine.initial(), state) : undefined;
  if (problem !== undefined) throw new TypeError(`The data do not fit machine ${name}: ${problem}`);
}

/**
 * Decodes and validates the replicated state of a fetched checkpoint. `source` is a string for
 * older journals, which have the whole text in the record that installs the checkpoint.
 *
 * @throws {TypeError} if the state belongs to another machine, or to a newer version.
 */
export function readApplication<A extends GroupApplication>(
  source: string | Fetched | undefined,
  machine: AnyMachine,
): A {
  assert(source !== undefined, "a checkpoint is used when its text is here");
  const read = typeof source === "string" ? decodeData(source) : fetchedState(source);
  const application = read as unknown as A;
  requireMachine(application, machine);
  requireRules(machine, application.version ?? 1);
  return application;
}

/**
 * Resets the live state to a copy of a checkpoint's state, so that executing later entries leaves
 * the checkpoint unchanged. Uses the prepared `checkpointCopy` if there is one.
 */
export function executeFrom<A extends GroupApplication>(
  state: GroupVolatile<A>,
  checkpoint: DeepReadonly<A>,
): void {
  state.application = (state.checkpointCopy ?? copyData(checkpoint)) as A;
  state.checkpointCopy = undefined;
}

/** Prepares `checkpointCopy` before a replica starts. Yields often, so as not to block the box. */
export function* copyCheckpoint(
  state: GroupVolatile & { readonly durable: { readonly checkpoint: { application: unknown } } },
): Generator<void, void> {
  state.checkpointCopy = yield* copyInSlices(state.durable.checkpoint.application);
}

/**
 * Checks that this box's code of the machine supports `version`.
 *
 * @throws {TypeError} if the code is older.
 */
function requireRules({ name, version: own = 1 }: AnyMachine, version: number): void {
  if (version <= own) return;
  throw new TypeError(
    `The group runs version ${version} of machine ${name}, and this box has only version ${own}`,
  );
}

/** Upgrades the state to version `to`, one version at a time. */
function upgrade(machine: AnyMachine, application: GroupApplication, to: number): void {
  requireRules(machine, to);
  for (let from = application.version ?? 1; from < to; from++) {
    machine.upgrade?.(application.state, from);
    application.version = from + 1;
  }
}

/** Executes an operation by the rules of the version that the state has reached. */
export function applyTo(
  { state, version = 1 }: GroupApplication,
  machine: AnyMachine,
  operation: Json,
): Json {
  return machine.apply(state, operation, version);
}

/** Executes an operation of the log, which another version of the machine may have written. */
function apply(machine: AnyMachine, application: GroupApplication, operation: Json): Json {
  if (isOperation(machine, operation)) return applyTo(application, machine, operation);
  const text = JSON.stringify(operation).slice(0, 200);
  throw new TypeError(`Machine ${machine.name} does not take operation ${text} of its log`);
}

/**
 * Executes a command, unless the client table (dedup table) shows that it was executed before.
 * Returns the outcome, or undefined if no client waits for one.
 */
export function executeOnce(
  application: GroupApplication,
  entry: DeepReadonly<GroupEntry>,
  { machine, rules, epoch, number, reconfigure }: ExecutionOptions,
): CommandOutcome | undefined {
  const { sessions } = application;
  const { client, request, command, shared } = entry;
  if (command?.kind === "upgrade") return void upgrade(machine, application, command.version);
  if (command?.kind === "open") return open(sessions, client, request, number);
  const verdict = rules.judge(sessions, entry);
  if (verdict.kind === "repeated") return verdict.result as CommandOutcome;
  if (verdict.kind === "expired") return { kind: "expired" };
  if (verdict.kind === "stale") return undefined;
  let outcome: CommandOutcome;
  if (command === null) {
    assert(shared !== undefined, "an entry without a command is shared");
    const each = (operation: Json) => apply(machine, application, operation);
    const results = rules.applyAll(shared.operations, shared.resultsLength, each);
    outcome = { kind: "appliedAll", results };
  } else if (command.kind === "apply") {
    outcome = { kind: "applied", result: apply(machine, application, command.operation) };
  } else if (command.kind === "checkEpoch") outcome = { kind: "epoch", epoch };
  else if (command.epoch === epoch) outcome = reconfigure(command);
  else {
    const why = `the epoch is ${epoch}, and the reconfiguration is of epoch ${command.epoch}`;
    outcome = { kind: "refused", why };
  }
  // The cast is safe: `outcomeSchema` describes only JSON values.
  rules.remember(sessions, entry, outcome as Json);
  return outcome;
}

/** The longest proposal, in characters, that counts as a lone write. */
const loneLengthMax = 2000;

/** The most decided entries that a follower leaves for its next heartbeat. A new leader executes them first. */
const postponedMax = 32;

/**
 * Whether a follower that has got `proposed` entries may leave the entries up to `decided` for the
 * next heartbeat. A replicated agent's lone writes cost less together, and no vote waits for them.
 * A vote says only that the write is stored, so a late execution is like a late heartbeat.
 */
export function mayPostponeExecution(step: GroupStep, proposed: unknown, decided: number): boolean {
  const { machine, consensus } = step;
  return machine.journal !== undefined && decided - consensus.position(step) <= postponedMax &&
    lengthOfEntry(machine, proposed) <= loneLengthMax;
}

/**
 * Removes an executed request from `pending`. Returns the agent that waits for the reply, if any.
 */
export function takeWaiting(
  { state, rules }: GroupStep,
  entry: DeepReadonly<GroupEntry>,
): AgentId | undefined {
  state.pending.delete(entry.client);
  const key = rules.replyKey(entry);
  const waiting = state.waiting.get(key);
  state.waiting.delete(key);
  return waiting;
}

/** Sends a client the outcome of its request. */
export function reply(
  step: GroupStep,
  to: AgentId,
  { client, session, request }: DeepReadonly<Omit<GroupEntry, "command">>,
  outcome: CommandOutcome,
): void {
  const stamp = step.consensus.stamp(step);
  const message = { type: "reply", client, session, request, ...stamp, outcome } as const;
  const version = step.state.application?.version;
  step.ctx.sendTo(to, version === undefined ? message : { ...message, version });
}

/**
 * Makes a checkpoint if enough was executed since the last one, so that the log can be truncated,
 * or if an audit or the end of an upgrade needs one.
 *
 * @param isForced Makes a checkpoint to truncate the log, even if nothing was executed since the
 * last.
 */
export function checkpointIfDue(step: GroupStep, isForced = false): void {
  const { state: { supply, audit: { own }, durable }, ctx, rules, consensus } = step;
  const executed = consensus.position(step);
  const operations = consensus.uncovered(step);
  const audited = own !== undefined && own.sum === undefined && own.rows === undefined
    ? own.position
    : Infinity;
  const excess = Math.max(
    operations / logLimit(step, "checkpointOperations"),
    supply.uncoveredLength / checkpointLength,
  );
  const isWanted = executed >= audited || step.state.versions.conversion === "executed";
  if (!isForced && (operations === 0 || (excess < 1 && !isWanted))) return;
  const from = consensus.checkpointOf(step).position;
  let to = Math.min(executed, audited);
  if (to < from || (to === from && !isForced)) return;
  releaseSupply(supply, ctx.now);
  if (!rules.mayCheckpoint(supply)) return;
  if (excess > excessMax && supply.uncoveredLength > excessMax * checkpointLength) {
    // Making a checkpoint executes its entries again. So a large backlog is split into several
    // checkpoints, one per step of the box, to avoid a long pause.
    if (supply.caughtUpAt === ctx.now) return;
    supply.caughtUpAt = ctx.now;
    to = Math.min(to, from + Math.ceil((executed - from) * excessMax / excess));
  }
  const { base } = durable;
  cutLengths(supply, consensus.checkpoint(step, to), executed - to);
  if (durable.base !== base) ctx.note(`${consensus.name}.truncated`, { base: durable.base });
}

/**
 * How much log one checkpoint covers at most, as a multiple of the amount that makes a checkpoint
 * due. The limit applies only to a backlog of more than `excessMax * checkpointLength` characters.
 */
const excessMax = 3;
