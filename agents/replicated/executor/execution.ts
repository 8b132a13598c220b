// How the acting executor runs the agent. It holds back each step's messages until the group has
// committed the step's records. For a step without records, it confirms that its term is still
// current. So all output follows from committed records alone, and another executor can resume from
// them at any time, as after a `kill -9`.
//
// Without that confirmation, a read could be stale:
//
// 1. Executor A runs the agent, and is cut off from the group.
// 2. B takes over, commits a write, and tells its client.
// 3. That client reads through a proxy that still knows A. If A answered at once, the write would
//    seem undone.
//
// A query for one entity also confirms the term, but need not wait for earlier steps: see reads.ts.

import type { Json } from "../../../core/data/data.ts";
import { assert } from "../../../core/error.ts";
import type { ActivityEvent } from "../../../core/contract/activity.ts";
import type { Batch, Envelope, Fault, Outgoing } from "../../../core/messages/envelope.ts";
import { isStartTrace } from "../../../core/messages/start_trace.ts";
import { isOn, sandboxBox } from "../../../core/grid/grid.ts";
import { faultsMax, faultWindowMs, type Host } from "../../../core/host/host.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { scaledMs } from "../../../core/grid/timing.ts";
import { proxyOn } from "../../../core/grid/parts.ts";
import { jsonLength, lengths, listedLength, roughLength } from "../../../core/data/lengths.ts";
import { awaitsGroupSpace } from "../../group/leader/full_disk.ts";
import type { GroupMessage } from "../../group/protocol.ts";
import { setNewest } from "../../maps.ts";
import {
  type Executor,
  type ExecutorContext,
  type ExecutorMail,
  type ExecutorStep,
  type Reads,
  replicaOf,
  storeOf,
  submitToGroup,
  tellReplicas,
  type UncommittedStep,
  versionField,
} from "./executor_state.ts";
import { stepLengthMax } from "../protocol.ts";
import { cancelAttempts, commandAttempt, keepAttemptEnd, keepCall } from "./attempts.ts";
import {
  type PendingReadAnswers,
  recordCommit,
  reexamine,
  requestAtArrival,
  takeConfirmation,
  takeReads,
  writesOfRead,
} from "./reads.ts";
import { bundle } from "../log/bundle.ts";

/**
 * How long an executor waits after resigning before it checks whether to take over again. Also the
 * timeout of its reads from the local replica.
 */
export const retryMs = 40;

/**
 * How soon an executor under backpressure checks again whether the store or the group has caught
 * up.
 */
export const behindMs = 5;

/**
 * Backpressure: the agent pauses while this many characters of records and messages wait for a
 * commit. The backlog then stays upstream, where requests can be refused.
 */
const uncommittedLengthMax = 1 << 20;

/** The most queued messages that the agent handles before the executor yields to other work. */
const resumedAtOnce = 128;

/**
 * The limits of the queue of incoming messages under backpressure, in messages and in characters.
 * Further messages are dropped.
 */
const waitingMailMax = 10_000;
const waitingLengthMax = 128 << 20;

/** The most clients whose proxy an executor remembers. The least recently used is evicted. */
const proxiesMax = 10_000;

/**
 * Handles a message that a proxy has forwarded: delivers it to the agent, queues it under
 * backpressure, or returns it if this executor is not acting.
 */
export function takeMail(step: ExecutorStep, mail: ExecutorMail): void {
  const { state, ctx } = step;
  if (state.phase.status !== "acting") return sendBack(mail, ctx);
  const { door: proxy, from } = mail;
  if (state.lastClient?.agent !== from || state.lastClient.proxy !== proxy) {
    rememberProxy(step, from, proxy);
  }
  if (state.waiting === undefined && !isBehind(step)) return stepAgent(step, mail);
  if (state.waiting === undefined) ctx.setTimer("resume", behindMs);
  const waiting = state.waiting ??= [];
  if (waiting.length >= waitingMailMax || state.waitingLength >= waitingLengthMax) return;
  waiting.push(mail);
  state.waitingLength += roughLength(mail.message);
}

/**
 * Whether backpressure applies: the group's commits or the store have fallen behind, or the disk
 * has just become full, and another box may take over.
 */
function isBehind(step: ExecutorStep): boolean {
  const { state: { phase, uncommitted }, ctx } = step;
  return uncommitted.mail >= uncommittedLengthMax ||
    ("overlay" in phase && phase.overlay?.isBehind === true) ||
    awaitsGroupSpace(ctx, replicaOf(step));
}

/**
 * Fires the agent's timers, or postpones them while too much output of earlier timers is
 * uncommitted.
 */
export function wakeAgent(step: ExecutorStep): void {
  if (step.state.uncommitted.timers < uncommittedLengthMax) stepAgent(step);
  else step.ctx.setTimer("wake", behindMs);
}

/** Delivers a batch of the messages that were queued under backpressure. */
export function resumeMail(step: ExecutorStep): void {
  const { state, ctx } = step;
  for (let count = 0; state.phase.status === "acting"; count++) {
    if (isBehind(step)) return ctx.setTimer("resume", behindMs);
    const isOutOfTime = count > 0 && ctx.system.budget?.hasTime() === false;
    if (count === resumedAtOnce || isOutOfTime) return ctx.setTimer("resume", 0);
    const mail = state.waiting?.shift();
    if (mail === undefined) return state.waiting = undefined;
    state.waitingLength -= roughLength(mail.message);
    stepAgent(step, mail);
  }
}

/** Returns the messages that were queued under backpressure to their proxies. */
export function returnWaiting({ state, ctx }: ExecutorStep): void {
  for (const mail of state.waiting ?? []) sendBack(mail, ctx);
  state.waiting = undefined;
  state.waitingLength = 0;
}

/**
 * Records the proxy that a client has used last, through which messages to that client are sent.
 */
function rememberProxy(step: ExecutorStep, from: AgentId, proxy: AgentId): void {
  const { state } = step;
  if (proxyBoxFor(step, from) !== undefined) return;
  state.lastClient = { agent: from, proxy };
  setNewest(state.proxies, from, proxy, proxiesMax);
}

/** A message for the inner host, with the proxy's mail that has brought it. */
type Forwarded = Envelope & { readonly mail?: ExecutorMail };

/** Delivers again the messages that the time limit has deferred. */
export function resumeDeferred(step: ExecutorStep): void {
  for (const envelope of step.state.deferred.due()) runStep(step, envelope);
}

/** Runs one step of the agent, which handles `mail`, if given, and due timers. */
export function stepAgent(step: ExecutorStep, mail?: ExecutorMail): void {
  const to = step.ctx.attrs.name;
  runStep(step, mail && { from: mail.from, to, message: mail.message, trace: mail.trace, mail });
}

function runStep(step: ExecutorStep, envelope: Forwarded | undefined): void {
  const { state, ctx } = step;
  const mail = envelope?.mail;
  if (state.phase.status !== "acting" || !checkStore(step, mail)) return;
  const { host, overlay } = state.phase;
  state.wallNow = ctx.wallNow;
  const batch = envelope === undefined
    ? host.step(ctx.now, [])
    : host.deliver(ctx.now, { kind: "mail", envelope });
  // A step can change the result of `checkStore` only by discovering store damage, so the full
  // check is skipped otherwise.
  if (overlay?.base.damage === undefined || checkStore(step, mail)) {
    holdUntilCommitted(step, batch, mail);
  }
}

/**
 * Checks that the agent's store is still usable. If the local replica's store has diverged, stopped
 * or shown damage, resigns and returns false. Callers check after each step too: a step that has
 * read damaged data must not be committed, even if its handler caught the error.
 */
export function checkStore(step: ExecutorStep, mail?: ExecutorMail): boolean {
  const overlay = "overlay" in step.state.phase ? step.state.phase.overlay : undefined;
  if (overlay === undefined) return true;
  const { base } = overlay;
  const isUsable = base.damage === undefined || (step.state.acceptsDamage && !base.isStopped);
  if (!overlay.isOver && isUsable && storeOf(step)?.data === base) return true;
  // Hold the message as an empty step, so that it returns to its proxy after all earlier messages.
  step.state.held.push({ records: [], sends: [], length: 0, mail });
  resign(step);
  return false;
}

/**
 * Logs the rows of entities that may differ between replicas after an upgrade, so that all copies
 * become equal: see core/host/store/group_version.ts.
 */
export function onUnsettled(
  step: ExecutorStep,
  { keys, position }: GroupMessage<"unsettled">,
): void {
  if (step.state.phase.status !== "acting") return;
  const { overlay } = step.state.phase;
  if (overlay === undefined || !checkStore(step) || overlay.isBehind) return;
  storeOf(step)?.reading(() => overlay.settle(keys, position));
  stepAgent(step);
}

/**
 * Delivers an activity's event, such as a call or a result, to the agent. Buffers calls and results
 * while the agent is not running.
 */
export function onAttemptEvent(step: ExecutorStep, event: ActivityEvent): void {
  const { state, ctx } = step;
  if (event.type === "call") keepCall(step, event);
  if (state.phase.status !== "acting" || !checkStore(step)) return keepAttemptEnd(step, event);
  state.wallNow = ctx.wallNow;
  const input = {
    kind: "device",
    agent: ctx.attrs.name,
    event: { device: "activity", event },
  } as const;
  const batch = state.phase.host.step(ctx.now, [input]);
  if (checkStore(step)) holdUntilCommitted(step, batch, undefined, true);
  // If the agent has stopped, another handler may have thrown before the event was handled. Keep
  // the event for the restart.
  if (state.phase.status !== "acting") keepAttemptEnd(step, event);
}

/**
 * Handles the effects of one step of the agent. Notes are logged at once. Messages and activity
 * commands are held until the group has committed the step's records.
 *
 * @param mayGather Whether the commit may wait for further input that the box is about to deliver.
 */
export function holdUntilCommitted(
  step: ExecutorStep,
  batch: Batch,
  mail?: ExecutorMail,
  mayGather = mail !== undefined,
): void {
  const { state, ctx, rules } = step;
  assert(state.phase.status === "acting", "only the executor that runs the agent has steps of it");
  const { host, overlay, reads } = state.phase;
  const { appends, sends, outputs, notes, wakeAt, busy } = batch;
  let [fault] = batch.faults;
  const settling = overlay?.takeSettling();
  if (settling !== undefined) {
    holdBundle(state, settling);
    host.countWrite();
    if (reads !== undefined) reads.settlingWrites = host.writes;
  }
  const records = appends.map(({ record }) => record);
  let length = listedLength(records);
  const sendsLength = host.takeSentLength();
  ctx.system.budget?.chargeMail(sendsLength);
  const load = {
    cause: mail === undefined ? "timers" : "mail",
    length: length + sendsLength,
  } as const;
  const isWhole = length <= stepLengthMax;
  if (!isWhole) {
    holdBundle(state, records.splice(0), mail);
    length = listedLength(records);
  }
  for (const note of notes) {
    // A note with a fault reports one entity's failed step. An agent with a store continues without
    // that step, unless the fault says `stopped`.
    if (note.fault === undefined) ctx.system.passOn(note);
    else if (note.fault.then === "stopped") fault = note.fault;
    else ctx.system.passOnFault(note.fault);
  }
  if (appends.length > 0 || sends.length > 0 || outputs.length > 0) {
    const early = rules.mayLeave(false, appends.length);
    const held = {
      records,
      sends,
      outputs,
      length,
      load,
      writes: host.writes,
      readWrites: reads && writesOfRead(reads, batch, host.readWrites),
      arrivedAfter: requestAtArrival(step, reads),
      mail: isWhole ? mail : undefined,
    };
    state.uncommitted[load.cause] += load.length;
    if (early) releaseSteps(step, state.term, [held]);
    state.held.push(early ? { ...held, sends: [], outputs: [] } : held);
  }
  if (fault !== undefined) return takeFault(step, fault);
  const deferredMs = state.deferred.takeRetryMs();
  if (deferredMs !== undefined) ctx.setTimer("deferred", deferredMs);
  const dropped = state.deferred.takeDropped();
  if (dropped > 0) ctx.note("messages.dropped", { count: dropped });
  if (busy) ctx.setTimer("wake", 0);
  else if (overlay?.isBehind && host.queued) ctx.setTimer("wake", behindMs);
  else if (wakeAt !== undefined) ctx.setTimer("wake", Math.max(0, wakeAt - ctx.now));
  if (!mayGather || !ctx.system.hasMoreMail) return commitHeld(step);
  // Group commit: messages and activity results that arrive together share one commit. The timer is
  // a fallback, in case the box's next input is neither.
  if (!state.gathers) ctx.setTimer("commit", 0);
  state.gathers = true;
}

/** Commits the held steps when the further input that a group commit waited for has not come. */
export function onGatheringEnd(step: ExecutorStep): void {
  step.state.gathers = false;
  if (step.state.phase.status === "acting") commitHeld(step);
}

/**
 * Holds records as a bundle: pieces that may span several commits, and take effect atomically with
 * the last one. `mail` goes with the last piece, since it can be returned until that is committed.
 */
function holdBundle({ held }: Executor, records: readonly string[], mail?: ExecutorMail): void {
  const pieces = bundle(records);
  for (const [index, piece] of pieces.entries()) {
    const isLast = index === pieces.length - 1;
    held.push({
      records: [piece],
      sends: [],
      length: jsonLength(piece) + 1,
      mail: isLast ? mail : undefined,
    });
  }
}

/**
 * Handles an error that the agent threw. As on a single box, earlier steps still take effect, and
 * the agent then restarts from its records, unless it has thrown too often.
 */
function takeFault(step: ExecutorStep, fault: Fault): void {
  const { state, ctx } = step;
  state.hasFaulted = true;
  if (!fault.isOfSender) {
    state.faultsAt = [...state.faultsAt.filter((at) => at > ctx.now - faultWindowMs), ctx.now];
  }
  const isFinal = fault.then === "stopped" || state.faultsAt.length >= faultsMax;
  ctx.system.passOnFault({ ...fault, then: isFinal ? "stopped" : "rebuild" });
  assert(state.phase.status === "acting", "only an agent that runs can throw");
  const { overlay, supply } = state.phase;
  state.phase = { status: isFinal ? "failing" : "faulted", overlay, supply };
  commitHeld(step);
}

/**
 * Submits as many held steps as fit in one log operation (group commit). Only one commit is in
 * flight at a time.
 */
export function commitHeld(step: ExecutorStep): void {
  const { state, ctx } = step;
  if (state.gathers) ctx.clearTimer("commit");
  state.gathers = false;
  const reads = readsOf(state);
  if (reads !== undefined) releaseReads(step, reads);
  if (state.committing !== undefined) return;
  if (state.phase.status === "acting" && !state.phase.host.isSettled) {
    return settleWork(step, state.phase.host);
  }
  // A commit serves many requests, so it belongs to none of their traces.
  ctx.system.tracing.enter(undefined);
  if (state.held.length === 0 && state.phase.status === "closing") {
    return submitToGroup(step, { kind: "close", term: state.term });
  }
  if (state.held.length === 0) return state.phase.status === "acting" ? undefined : resign(step);
  assert(hasOpenTerm(state), "an executor that has resigned commits nothing more");
  // Reads alone need no commit, which would hold up the next write.
  if (reads?.unconfirmed === state.held.length) return;
  if (reads !== undefined) reexamine(reads);
  let length = 0;
  const end = state.held.findIndex((held) => (length += held.length) > lengths.operation / 2);
  const steps = state.held.splice(0, end === -1 ? state.held.length : Math.max(1, end));
  const { term, uncommitted } = state;
  for (const { load } of steps) if (load) uncommitted[load.cause] -= load.length;
  assert(uncommitted.mail >= 0 && uncommitted.timers >= 0, "a step's load is subtracted once");
  const records: string[] = [];
  for (const held of steps) for (const record of held.records) records.push(record);
  const append = { kind: "append", term, records, ...versionField(step) };
  if (records.length === 0) askReplica(step);
  else submitToGroup(step, append);
  state.committing = { request: state.request, term, steps };
}

const readsOf = ({ phase }: Executor): Reads | undefined =>
  phase.status === "acting" ? phase.reads : undefined;

/** Answers the held reads that are ready, and asks for a confirmation if the others need one. */
function releaseReads(step: ExecutorStep, reads: Reads): void {
  sendAnswers(step, takeReads(step, reads));
  if (reads.asked === undefined && reads.wantedAfter >= reads.ended) reads.asked = askReplica(step);
}

function sendAnswers(step: ExecutorStep, answers: PendingReadAnswers | undefined): void {
  answers?.forEach((sends, boxWrites) =>
    step.ctx.system.sendAfter(boxWrites, () => sendViaProxy(step, step.state.term, sends))
  );
}

/**
 * Runs a step that schedules the pending work of all held steps, so that their activities can start
 * with the same commit.
 */
function settleWork(step: ExecutorStep, host: Host): void {
  if (!checkStore(step)) return;
  step.state.wallNow = step.ctx.wallNow;
  const batch = host.settle(step.ctx.now);
  if (checkStore(step)) holdUntilCommitted(step, batch);
}

/** Asks the local replica, which most likely leads, to confirm the term. Returns the request's id. */
export function askReplica(step: ExecutorStep): number {
  const { state, ctx, grid } = step;
  const id = ++state.request;
  const replica = replicaOf(step);
  // A confirmation serves many requests, so it belongs to none of their traces.
  ctx.system.tracing.enter(undefined);
  ctx.system.passTo(replica, { type: "leaderRead", id, operation: { kind: "confirm" } });
  // Set a timeout, since a replica that restarts never answers. It allows for two round trips.
  const electionMs = grid.agents.get(replica)?.attrs.viewChangeMs;
  ctx.setTimer(
    "confirm",
    typeof electionMs === "number" ? scaledMs(retryMs, electionMs) : retryMs,
    `${id}`,
  );
  return id;
}

/**
 * Handles the end of the request `id` to the local replica, unless it has confirmed a commit.
 * `result` is undefined if the request has failed or timed out. The group's client then confirms the
 * commit in flight.
 */
export function onConfirmation(step: ExecutorStep, id: number, result?: Json): void {
  if (id === step.state.committing?.request) return submitToGroup(step, { kind: "confirm" }, id);
  const reads = readsOf(step.state);
  if (reads?.asked !== id) return;
  sendAnswers(step, takeConfirmation(step, reads, id, result));
  commitHeld(step);
}

/**
 * Whether this executor may still commit steps in its term: it runs the agent, or is finishing
 * after a fault or for a handover.
 */
function hasOpenTerm({ phase: { status } }: Executor): boolean {
  return status === "acting" || status === "faulted" || status === "failing" ||
    status === "closing";
}

/**
 * Handles the result of the commit in flight. `latest` is the group's term, or undefined if the
 * outcome is unknown. After a later term has begun, the steps are not committed, and their incoming
 * messages return to the proxies. If the outcome is unknown, returning a message m could run it
 * twice:
 *
 * 1. The group commits the step in which the agent took m, but the executor does not learn the
 *    result.
 * 2. The executor resigns, and returns m to the proxy.
 * 3. The next executor goes on from the records of that step, and takes m a second time.
 */
export function onCommitResult(step: ExecutorStep, latest: number | undefined): void {
  const { state, rules } = step;
  assert(state.committing !== undefined, "a commit is answered once");
  const { term, steps } = state.committing;
  state.committing = undefined;
  const isCommitted = rules.isLatest(term, latest);
  const reads = readsOf(state);
  if (isCommitted && reads !== undefined) recordCommit(step, reads, steps);
  if (isCommitted) releaseSteps(step, term, steps);
  else if (rules.mayReturn(latest !== undefined)) state.held.unshift(...steps);
  if (!hasOpenTerm(state)) returnUncommitted(step);
  else if (isCommitted) commitHeld(step);
  else resign(step);
}

/** Carries out the activity commands of committed steps, and sends their messages. */
function releaseSteps(step: ExecutorStep, term: number, steps: readonly UncommittedStep[]): void {
  const isOpen = hasOpenTerm(step.state) && step.state.term === term;
  const sends: Outgoing[] = [];
  for (const held of steps) {
    for (const { output: { device, output } } of held.outputs ?? []) {
      // A reply to an activity's call is released even after the term has ended. Otherwise the next
      // host would handle the call again, and repeat its events.
      if (device === "activity" && (isOpen || output.type === "reply")) {
        commandAttempt(step, output);
      }
    }
    for (const send of held.sends) sends.push(send);
  }
  if (sends.length > 0) sendViaProxy(step, term, sends);
}

/**
 * Sends the agent's messages through the proxies on their receivers' boxes. Unless they have
 * traces, all messages for this box are batched into one.
 */
function sendViaProxy(step: ExecutorStep, term: number, sends: readonly Outgoing[]): void {
  const { state, state: { lastClient }, ctx, grid } = step;
  const { tracing } = ctx.system;
  const ownBox = grid.agents.get(ctx.self)?.box;
  const own = ownBox && proxyOn(ownBox, ctx.attrs.name);
  const isTraced = tracing.spans !== undefined ||
    sends.some(({ trace }) => isStartTrace(trace));
  const local: Pick<Outgoing, "to" | "message">[] = [];
  for (const { to, message, trace } of sends) {
    const box = lastClient?.agent === to ? undefined : proxyBoxFor(step, to);
    const proxy = box === undefined ? state.proxies.get(to) ?? own : proxyOn(box, ctx.attrs.name);
    if (proxy === own && !isTraced) local.push({ to, message });
    else if (proxy !== undefined) {
      const previous = tracing.enter(trace);
      ctx.system.passTo(proxy, { type: "ovid.hand", term, to, message });
      tracing.enter(previous);
    }
  }
  const [first, ...more] = local;
  if (first === undefined || own === undefined) return;
  const previous = tracing.enter(undefined);
  ctx.system.passTo(own, { type: "ovid.hand", term, ...first, ...more.length > 0 && { more } });
  tracing.enter(previous);
}

/**
 * Returns the box whose proxy should deliver a message to the agent `id`; undefined for a client.
 * For a replicated receiver that is this box: the receiver's own proxy here finds it wherever it
 * runs, whereas the box that it last sent from may be gone for good.
 */
function proxyBoxFor({ ctx, grid }: ExecutorStep, id: AgentId): BoxId | undefined {
  const own = grid.agents.get(ctx.self)?.box;
  const home = grid.agents.get(id)?.box;
  return home === sandboxBox || (own !== undefined && isOn(own, id, grid)) ? own : home;
}

/**
 * Ends this executor's term. Another executor resumes from what is committed, or this one does
 * later.
 */
export function resign(step: ExecutorStep): void {
  const { state, ctx } = step;
  const isFinal = state.phase.status === "failing";
  // After a fault this executor most likely restarts the agent, so the activities keep running.
  if (state.phase.status !== "faulted") cancelAttempts(step);
  if ("overlay" in state.phase) state.phase.overlay?.close();
  state.phase = { status: isFinal ? "failed" : "idle" };
  // Messages must return to their proxies in order, so they wait for the result of a commit in
  // flight.
  if (state.committing === undefined) returnUncommitted(step);
  state.request++;
  // After a final fault, give up the lead, since the agent may work on another box. This executor
  // fails only in its next step, because failing now would discard the messages of this one.
  if (isFinal) tellReplicas(ctx, "stepDown");
  ctx.setTimer("look", isFinal ? 0 : retryMs);
}

/**
 * Discards the uncommitted steps, and returns their incoming messages and all queued ones to the
 * proxies, for the next executor.
 */
export function returnUncommitted(step: ExecutorStep): void {
  const { state, ctx } = step;
  assert(state.committing === undefined, "mail goes back in order, after that of the last commit");
  // A deferred message may also belong to a held step. One that the agent has sent itself is volatile.
  const all: readonly (UncommittedStep | Forwarded)[] = [
    ...state.deferred.takeAll(),
    ...state.held.splice(0),
  ];
  for (const mail of new Set(all.map(({ mail }) => mail))) if (mail) sendBack(mail, ctx);
  state.uncommitted = { mail: 0, timers: 0 };
  returnWaiting(step);
}

function sendBack(
  { door: proxy, from, message, number, term, trace }: ExecutorMail,
  ctx: ExecutorContext,
): void {
  const { tracing } = ctx.system;
  const previous = tracing.enter(trace);
  ctx.sendTo(proxy, { type: "ovid.back", from, message, number, term });
  tracing.enter(previous);
}
