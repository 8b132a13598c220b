// An executor's part in a handover, which moves an agent's data from source groups or boxes to
// target ones (core/grid/handover.ts).
//
// - A source executor sends the state, and then the records of its term. To close, it stops
//   accepting messages, commits the held steps, and then commits `close`, after which the journal
//   accepts no record. An executor that takes over a closed journal builds the state only to send
//   it.
// - A target executor commits the received pieces to its journal, which passes rows on to the
//   stores. If the state comes as text, the executor also decodes it. So after the last commit it
//   has the state, and need not copy it from its replica.
//
// A partitioned source executor may send records that are never committed. That is safe: it cannot
// commit `close`, so no target ever takes its stream for complete.

import { jsonLength, lengths } from "../../../core/data/lengths.ts";
import { assert } from "../../../core/error.ts";
import { type Handover, placeOf } from "../../../core/grid/handover.ts";
import { type Arrival, takePiece } from "../../../core/host/transfer/arrival.ts";
import { readJson } from "../../../core/data/json.ts";
import { isLedgerRecord } from "../../../core/host/records/ledger.ts";
import { readRecord } from "../../../core/host/records/stored_state.ts";
import { excuseAttempts } from "./drain.ts";
import { behindMs, checkStore, commitHeld, resign, returnWaiting } from "./execution.ts";
import {
  type Arrived,
  type ExecutorStep,
  storeOf,
  submitToGroup,
  tellReplicas,
  versionField,
} from "./executor_state.ts";
import {
  beginIntake,
  hasCaughtUp,
  intakeAfter,
  type IntakeStep,
  onStored,
  pull,
  pullNow,
  silenceMs,
  takePart,
} from "../handover/intake.ts";
import { type HandoverPart, type Pull, reportTask } from "../handover/protocol.ts";
import { answerPull } from "../handover/supply.ts";
import { bundle } from "../log/bundle.ts";
import { stepLengthMax } from "../protocol.ts";

/**
 * If a source is silent for this long, the target executor steps down so that another box can try,
 * since only its own link may be broken.
 */
const silenceMsMax = 5000;

/** The handover in which this executor is on the given side, if any. */
function handoverAs(
  side: "sources" | "targets",
  { grid, ctx }: ExecutorStep,
): Handover | undefined {
  const handover = grid.agents.get(ctx.self)?.handover;
  return handover && placeOf(handover[side], ctx.self) !== undefined ? handover : undefined;
}

/**
 * Does this executor's task in the current stage of a handover. Called periodically, since messages
 * may be lost.
 */
export function followHandover(step: ExecutorStep): void {
  const { state, ctx, grid } = step;
  const closes = handoverAs("sources", step)?.isClosing && !state.isClosed;
  // `excuseAttempts` runs steps of the agent, which may change the phase, so the phase is checked
  // again below.
  if (closes && state.phase.status === "acting") excuseAttempts(step);
  if (state.phase.status === "acting") {
    if (!closes) return reportTask(ctx, grid);
    state.phase = { ...state.phase, status: "closing" };
    returnWaiting(step);
    return commitHeld(step);
  }
  const intakeStep = intakeStepOf(step);
  if (intakeStep === undefined) return;
  pullNow(intakeStep);
  if (hasCaughtUp(intakeStep)) reportTask(ctx, grid);
}

export function onPull(step: ExecutorStep, message: Pull): void {
  const { state, ctx, inner: definition } = step;
  const { phase, format, isClosed = false } = state;
  if (phase.status !== "acting" && phase.status !== "closing" && phase.status !== "closed") return;
  const handover = handoverAs("sources", step);
  const instance = phase.host.instanceOf(ctx.attrs.name);
  if (handover === undefined || instance === undefined || !checkStore(step)) return;
  // Do not report the end of the data until the local replica has applied the last log entries to
  // its store.
  if (isClosed && phase.overlay?.isCommitted === false) return;
  answerPull(phase, { instance, definition, handover, isClosed, format }, message, ctx);
}

/** The handover that brings data to this executor's group, if any. */
export function incoming(step: ExecutorStep): Handover | undefined {
  const handover = handoverAs("targets", step);
  return handover?.sources.length === 0 ? undefined : handover;
}

/**
 * Starts pulling the data that the journal awaits. If this executor knows of no handover, it steps
 * down, because of this case:
 *
 * 1. Its box loses its disk during the grid change, and starts again from the new grid file.
 * 2. Its replica joins the group and leads it, before the box hears of the change.
 * 3. If the executor took the journal for empty, the agent would start without its data.
 *
 * @param adoption A synthetic handover, if the data come from the agent's former single box.
 */
export function beginArrival(step: ExecutorStep, adoption?: Handover): void {
  const { state, ctx } = step;
  const handover = adoption ?? incoming(step);
  if (handover === undefined) return resignAndStepDown(step);
  const intake = beginIntake(
    handover,
    ctx,
    state.stores === "used" ? { data: storeOf(step)?.data } : undefined,
    state.format,
  );
  state.phase = {
    status: "arriving",
    intake,
    adoption,
    arrival: [],
    waiting: [],
    committing: [],
  };
}

function intakeStepOf(step: ExecutorStep): IntakeStep | undefined {
  const { state: { phase }, ctx } = step;
  if (phase.status !== "arriving") return undefined;
  const handover = phase.adoption ?? handoverAs("targets", step);
  return handover && { intake: phase.intake, ctx, handover };
}

export function onPullTimer(step: ExecutorStep, source: number): void {
  const intakeStep = intakeStepOf(step);
  if (intakeStep === undefined) return;
  if (silenceMs(intakeStep) < silenceMsMax) pull(intakeStep, source);
  else resignAndStepDown(step);
}

function resignAndStepDown(step: ExecutorStep): void {
  resign(step);
  tellReplicas(step.ctx, "stepDown");
}

/**
 * Handles a source's answer to a pull, and queues its data for a commit. Returns whether this
 * executor is importing data.
 */
export function onPart(step: ExecutorStep, part: HandoverPart): boolean {
  const { state: { phase }, ctx, grid, inner, rules } = step;
  const intakeStep = intakeStepOf(step);
  if (phase.status !== "arriving" || intakeStep === undefined) return false;
  phase.intake = intakeAfter(intakeStep, part);
  if (phase.intake !== intakeStep.intake) return true;
  const hadCaughtUp = hasCaughtUp(intakeStep);
  const piece = takePart(intakeStep, part, inner.version, rules);
  if (piece !== undefined) {
    const { intake, arrival, waiting } = phase;
    const records = intake.rows?.take(part, piece);
    // Validate before the commit, so that what the agent's code refuses never reaches the replicas.
    if (records === undefined) takePiece(arrival, piece, inner);
    for (const record of records ?? []) {
      if (!isLedgerRecord(record)) readRecord(inner, readJson(record));
    }
    const contents = records === undefined ? [piece] : bundle(records);
    for (const [index, content] of contents.entries()) {
      waiting.push({
        content,
        completes: index === contents.length - 1 ? { piece, intake } : undefined,
      });
    }
    if (contents.length === 0) onStored(intakeStep, piece);
    commitPieces(step);
  }
  if (!hadCaughtUp && hasCaughtUp(intakeStep)) reportTask(ctx, grid);
  return true;
}

/**
 * Continues the import after the pieces in flight are committed. Returns the imported data once all
 * sources have ended.
 */
export function onPiecesCommitted(step: ExecutorStep): Arrival | undefined {
  const { phase } = step.state;
  assert(phase.status === "arriving", "pieces are committed while the data arrive");
  const { intake, arrival, committing } = phase;
  const intakeStep = intakeStepOf(step);
  for (const { completes } of committing.splice(0)) {
    if (intakeStep && completes?.intake === intake) onStored(intakeStep, completes.piece);
  }
  if (intake.inflows.every(({ status }) => status === "ended")) return arrival;
  commitPieces(step);
  return undefined;
}

/** Asks the group to commit as many of the waiting pieces as one operation holds. */
export function commitPieces(step: ExecutorStep): void {
  const { phase, term } = step.state;
  if (phase.status !== "arriving" || phase.committing.length > 0) return;
  const { waiting, committing } = phase;
  if (waiting.length === 0) return;
  const isRows = typeof waiting[0]?.content === "string";
  if (isRows && storeOf(step)?.data.isBehind) return step.ctx.setTimer("resume", behindMs);
  let lengthLeft = isRows ? stepLengthMax : lengths.operation / 2;
  const fits = ({ content }: Arrived) =>
    (typeof content === "string") === isRows && (lengthLeft -= jsonLength(content) + 1) >= 0;
  const end = waiting.findIndex((each) => !fits(each));
  committing.push(...waiting.splice(0, end === -1 ? waiting.length : Math.max(1, end)));
  const contents = committing.map(({ content }) =>
    typeof content === "string" ? content : { ...content }
  ) as never;
  const operation = isRows
    ? { kind: "rows", records: contents }
    : { kind: "arrive", pieces: contents };
  submitToGroup(step, { ...operation, term, ...versionField(step) });
}
