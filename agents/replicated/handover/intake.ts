// The target's side of a handover: pulls a stream of data from each source, part by part. It
// requests the next part only once the previous one is stored. This backpressure leaves at most one
// unstored part of each source in memory.

import { type Handover, placeOf } from "../../../core/grid/handover.ts";
import type { TransferChunk } from "../../../core/host/transfer/arrival.ts";
import { sourcesOf } from "../../../core/host/transfer/division.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import type { AgentId } from "../../../core/id.ts";
import type { HandoverContext, HandoverPart } from "./protocol.ts";
import type { ExecutorRules } from "../rules.ts";
import { RowIntake } from "./rows.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

/**
 * The polling interval for a source that had no new data: while the source still serves, and while
 * it is closing.
 */
const pollMs = { copying: 20, closing: 2 };

/**
 * The first and the largest timeout of a pull, with exponential backoff between. A retry goes to
 * all agents that may supply the source's data.
 */
const waitMs = { least: 100, most: 800 };

/** The progress of the transfer from one source. */
interface Inflow {
  readonly suppliers: readonly AgentId[];
  /**
   * The agent that answered last. `supply` names its stream, and `index` is the next part to
   * request.
   */
  supplier: AgentId | undefined;
  supply: string;
  index: number;
  /**
   * `resting`: waiting to poll. `asking`: a pull is in flight. `storing`: the latest part is not
   * durable yet. `ended`: the last part is stored.
   */
  status: "resting" | "asking" | "storing" | "ended";
  /** The id of the current pull request. A retry keeps the id. */
  id: number;
  waitMs: number;
  heardAt: number;
  /** Whether the source has more data after the latest part: now, later, or never. */
  then: HandoverPart["then"];
}

export interface HandoverIntake {
  /** The stored format of the target when it began to pull. */
  readonly format: number;
  /** The progress of each source, indexed by `TransferChunk.source`. */
  readonly inflows: readonly Inflow[];
  /** Reassembles chunks of rows. Undefined if the target pulls the state as text. */
  readonly rows?: RowIntake | undefined;
}

/** The state and context that a handover's target works with in one step. */
export interface IntakeStep {
  readonly intake: HandoverIntake;
  readonly ctx: SystemContext<HandoverContext<"pull">>;
  readonly handover: Handover;
}

/**
 * Starts pulling from every source of this target.
 *
 * @param store Set if the target can store rows. With `data`, the transfer resumes after the rows
 *   that are already stored.
 */
export function beginIntake(
  handover: Handover,
  ctx: SystemContext<HandoverContext<"pull">>,
  store?: { readonly data?: KeyedData | undefined },
  format: number = newestFormat,
): HandoverIntake {
  const { sources, targets, from, into } = handover;
  const division = { from, into, shard: placeOf(targets, ctx.self) ?? 0 };
  const inflows = sourcesOf(division).map((source): Inflow => ({
    suppliers: sources[source] ?? [],
    supplier: undefined,
    supply: "",
    index: 0,
    status: "resting",
    // Start at a random id, so that a late answer from before a restart matches no new request.
    id: Math.floor(ctx.wallNow) * 1000 + Math.floor(ctx.random() * 2 ** 40),
    waitMs: waitMs.least,
    heardAt: ctx.now,
    then: "more",
  }));
  const intake = { format, inflows, rows: store && new RowIntake(division, store.data) };
  pullNow({ intake, ctx, handover });
  return intake;
}

/** Pulls at once from every source that is waiting for its next poll. */
export function pullNow(step: IntakeStep): void {
  for (const [source, { status }] of step.intake.inflows.entries()) {
    if (status === "resting") pull(step, source);
  }
}

/** Requests a source's next part, or retries the request with backoff. */
export function pull(
  { intake, ctx, handover: { isClosing } }: IntakeStep,
  source: number,
): void {
  const inflow = intake.inflows[source];
  if (inflow?.status !== "resting" && inflow?.status !== "asking") return;
  const isRepeated = inflow.status === "asking";
  inflow.waitMs = isRepeated ? Math.min(2 * inflow.waitMs, waitMs.most) : waitMs.least;
  inflow.status = "asking";
  const { id, supply, index, supplier, suppliers } = inflow;
  for (const agent of isRepeated || supplier === undefined ? suppliers : [supplier]) {
    // Send only after the fsync. Otherwise a source on the same box would deliver all its parts in
    // one step, faster than the disk can write them.
    ctx.system.sendAfterSync(agent, {
      type: "ovid.pull",
      id,
      supply,
      index,
      isClosing,
      format: intake.format,
      ...intake.rows && { rows: { bookmark: intake.rows.bookmarks[source] } },
    });
  }
  ctx.setTimer("pull", inflow.waitMs, String(source));
}

/**
 * Returns the intake to use after an answer: the same one, or a new one if the source cannot
 * continue its copy of rows. All rows go to one store, so all sources then start over. If the
 * source has no store, all of them switch from rows to text.
 */
export function intakeAfter(
  { intake, ctx, handover }: IntakeStep,
  { id, rows }: HandoverPart,
): HandoverIntake {
  if (intake.rows === undefined || rows === "part" || rows === "last") return intake;
  if (!intake.inflows.some((each) => each.status === "asking" && each.id === id)) return intake;
  ctx.note("handover.restarted");
  return beginIntake(handover, ctx, rows && {}, intake.format);
}

/**
 * Handles a source's answer. If it returns a piece, the caller must store it and then call
 * {@linkcode onStored}.
 *
 * @param version The version of the target's code. Data from newer code are ignored until the
 *   target is upgraded.
 */
export function takePart(
  step: IntakeStep,
  part: HandoverPart,
  version: number,
  rules: ExecutorRules,
): TransferChunk | undefined {
  const { intake, ctx } = step;
  const source = intake.inflows.findIndex(({ suppliers }) => suppliers.includes(ctx.from));
  const inflow = intake.inflows[source];
  if (inflow?.status !== "asking" || part.id !== inflow.id) return undefined;
  if (part.version > version) {
    ctx.note("handover.outdated", { version, data: part.version });
    return undefined;
  }
  const { supply, index, text } = part;
  const isLast = part.then !== "more" && rules.mayOpen(part.then === "end");
  inflow.id++;
  inflow.supplier = ctx.from;
  inflow.heardAt = ctx.now;
  inflow.then = isLast ? "end" : part.then;
  if (text === "" && !isLast) {
    rest(step, inflow);
    return undefined;
  }
  Object.assign(inflow, { status: "storing", supply, index: index + 1 });
  return {
    source,
    sources: intake.inflows.length,
    ...index === 0 && { version: part.version },
    text,
    ...isLast && { isLast },
  };
}

/**
 * Continues pulling from a piece's source. Call it once the piece is durable, or is certain to be
 * before any message is sent.
 */
export function onStored(step: IntakeStep, { source }: TransferChunk): void {
  const inflow = step.intake.inflows[source];
  if (inflow?.status !== "storing") return;
  inflow.status = inflow.then === "end" ? "ended" : "resting";
  if (inflow.then === "more") pull(step, source);
  else if (inflow.then === "later") rest(step, inflow);
}

function rest({ intake, ctx, handover }: IntakeStep, inflow: Inflow): void {
  inflow.status = "resting";
  const ms = handover.isClosing ? pollMs.closing : pollMs.copying;
  ctx.setTimer("pull", ms, String(intake.inflows.indexOf(inflow)));
}

/**
 * Whether the target has finished the stage of copying: little would be left to transfer if the
 * sources closed now.
 */
export function hasCaughtUp({ intake, handover }: IntakeStep): boolean {
  return !handover.isClosing && intake.inflows.every(({ then }) => then !== "more");
}

/** The longest time since an answer, among the sources with a pull in flight. */
export function silenceMs({ intake, ctx }: IntakeStep): number {
  const asked = intake.inflows.filter(({ status }) => status === "asking");
  return Math.max(0, ...asked.map(({ heardAt }) => ctx.now - heardAt));
}
