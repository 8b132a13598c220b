// What becomes of a decision: each client's command is executed once, however often it was decided, its client gets the
// outcome, and from time to time a checkpoint replaces the log.

import { copyData, decodeData, type DeepReadonly, type Json } from "../../core/data/data.ts";
import { copyInSlices } from "../../core/data/copy.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { validateShape } from "../../core/host/records/stored_state.ts";
import { type AnyMachine, isOperation } from "../machine/machine.ts";
import { open } from "../machine/sessions.ts";
import { checkpointLength, type Command, type Entry, type Outcome } from "./protocol.ts";
import type { GroupRules } from "./rules.ts";
import { type GroupApplication, type GroupVolatile, logLimit, type Step } from "./step.ts";
import { cutLengths, releaseSupply } from "./supply.ts";
import { type Fetched, fetchedState } from "./transfer.ts";
import { newestFormat } from "../../core/contract/stored_format.ts";

/** A RECONFIGURATION of the current epoch. */
export type Reconfiguration = DeepReadonly<Extract<Command, { kind: "reconfigure" }>>;

/** Where a command is executed. */
interface Place {
  readonly machine: AnyMachine;
  readonly rules: Pick<GroupRules, "judge" | "remember" | "applyAll">;
  readonly epoch: number;
  /** The command's place in the order of the group. */
  readonly number: number;
  readonly reconfigure: (command: Reconfiguration) => Outcome;
}

/**
 * Refuses data of another machine, or of one whose state had other fields: it would answer as if they were not there.
 *
 * @param name The machine that the grid wanted at this start, if that is known.
 */
export function requireMachine(
  { state, version = 1 }: DeepReadonly<GroupApplication>,
  machine: AnyMachine,
  name = machine.name,
): void {
  if (name !== machine.name) {
    // Of the two, the journal knows the one that wrote the data, and a snapshot the other.
    const names = [name, machine.name].sort().join(" and ");
    throw new TypeError(`The grid has changed the machine of these data: found ${names}`);
  }
  const format = machine.journal?.format(state) ?? 3;
  if (format > newestFormat) {
    throw new TypeError(
      `The data have format ${format}, expected at most ${newestFormat}. A newer version of Ovid wrote them; use that version`,
    );
  }
  // A machine makes only the state of version 1.
  const isFirstForm = version === 1 && format < 4;
  const problem = isFirstForm ? validateShape(machine.initial(), state) : undefined;
  if (problem !== undefined) throw new TypeError(`The data do not fit machine ${name}: ${problem}`);
}

/**
 * The replicated state of a checkpoint that was fetched. Older journals have its `text` in the record that installs it.
 *
 * @throws {TypeError} if it is that of another machine.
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

/** Executes from now on what follows the state of a checkpoint, on a copy of it. */
export function executeFrom<A extends GroupApplication>(
  state: GroupVolatile<A>,
  checkpoint: DeepReadonly<A>,
): void {
  state.application = (state.checkpointCopy ?? copyData(checkpoint)) as A;
  state.checkpointCopy = undefined;
}

/** Copies the checkpoint of a replica before it starts, with pauses. */
export function* copyCheckpoint(
  state: GroupVolatile & { readonly durable: { readonly checkpoint: { application: unknown } } },
): Generator<void, void> {
  state.checkpointCopy = yield* copyInSlices(state.durable.checkpoint.application);
}

/** @throws {TypeError} if the machine lacks the rules of a version. */
function requireRules({ name, version: own = 1 }: AnyMachine, version: number): void {
  if (version <= own) return;
  throw new TypeError(
    `The group runs version ${version} of machine ${name}, and this box has only version ${own}`,
  );
}

/** Takes the state to a later version, one step at a time. */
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
 * Executes a command, unless the client table shows that it was executed before. Returns its outcome; undefined if the
 * client no longer waits for it.
 */
export function executeOnce(
  application: GroupApplication,
  entry: DeepReadonly<Entry>,
  { machine, rules, epoch, number, reconfigure }: Place,
): Outcome | undefined {
  const { sessions } = application;
  const { client, request, command, shared } = entry;
  if (command?.kind === "upgrade") return void upgrade(machine, application, command.version);
  if (command?.kind === "open") return open(sessions, client, request, number);
  const verdict = rules.judge(sessions, entry);
  if (verdict.kind === "repeated") return verdict.result as Outcome;
  if (verdict.kind === "expired") return { kind: "expired" };
  if (verdict.kind === "stale") return undefined;
  let outcome: Outcome;
  if (command === null) {
    assert(shared !== undefined, "an entry without a command is shared");
    application.hasShared = true;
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
  // An outcome is JSON, as its schema says.
  rules.remember(sessions, entry, outcome as Json);
  return outcome;
}

/** Forgets a command that was executed. Returns the agent that waits for its outcome, if any. */
export function takeWaiting(
  { state, rules }: Step,
  entry: DeepReadonly<Entry>,
): AgentId | undefined {
  state.pending.delete(entry.client);
  const key = rules.replyKey(entry);
  const waiting = state.waiting.get(key);
  state.waiting.delete(key);
  return waiting;
}

/** Sends a client the outcome of its request. */
export function reply(
  step: Step,
  to: AgentId,
  { client, session, request }: DeepReadonly<Omit<Entry, "command">>,
  outcome: Outcome,
): void {
  const stamp = step.consensus.stamp(step);
  const message = { type: "reply", client, session, request, ...stamp, outcome } as const;
  const version = step.state.application?.version;
  step.ctx.sendTo(to, version === undefined ? message : { ...message, version });
}

/**
 * Makes a checkpoint if enough was executed since the last one, so that the log need not be kept for ever; or if an audit
 * or the end of an upgrade wants one.
 *
 * @param isForced Makes one to cut the log, even if nothing was executed since the last.
 */
export function checkpointIfDue(step: Step, isForced = false): void {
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
    // A checkpoint executes its entries again. After a long wait, it catches up over several steps of the box.
    if (supply.caughtUpAt === ctx.now) return;
    supply.caughtUpAt = ctx.now;
    to = Math.min(to, from + Math.ceil((executed - from) * excessMax / excess));
  }
  const { base } = durable;
  cutLengths(supply, consensus.checkpoint(step, to), executed - to);
  if (durable.base !== base) ctx.note(`${consensus.name}.truncated`, { base: durable.base });
}

/** One checkpoint covers at most so many times what makes one due, unless the entries are short. */
const excessMax = 3;
