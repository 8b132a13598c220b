// The side of a target in a handover: it pulls the texts of its sources. It asks for the next part of a text when the
// last one is stored, and so never has more than one part of each in memory alone.

import { type Handover, placeOf } from "../../../core/grid/handover.ts";
import type { Piece } from "../../../core/host/transfer/arrival.ts";
import { internalsOf } from "../../../core/host/handlers/context.ts";
import { sourcesOf } from "../../../core/host/transfer/division.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import type { AgentId } from "../../../core/id.ts";
import type { HandoverContext, Part } from "./protocol.ts";
import type { ExecutorRules } from "../rules.ts";
import { RowIntake } from "./rows.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";

/** How soon a source that had nothing more is asked again: while it serves, and when it is about to close. */
const pollMs = { copying: 20, closing: 2 };

/** How long an answer is awaited, at first and at most. Then all agents that may supply the source are asked. */
const waitMs = { least: 100, most: 800 };

/** The progress with one source. */
interface Inflow {
  readonly suppliers: readonly AgentId[];
  /** Who has answered last, with which text, and the index of its next part. */
  supplier: AgentId | undefined;
  supply: string;
  index: number;
  /** `storing`: the latest part is not durable yet. `ended`: it was the last one. */
  status: "resting" | "asking" | "storing" | "ended";
  /** Of the present question. It stays the same when that is repeated. */
  id: number;
  waitMs: number;
  heardAt: number;
  /** What follows the latest part. */
  then: Part["then"];
}

export interface Intake {
  /** The stored format of the target when it began to pull. */
  readonly format: number;
  /** By the numbers that the pieces have. */
  readonly inflows: readonly Inflow[];
  /** Set while the target asks for rows. */
  readonly rows?: RowIntake | undefined;
}

/** One step of a target. */
export interface IntakeStep {
  readonly intake: Intake;
  readonly ctx: HandoverContext<"pull">;
  readonly handover: Handover;
}

/**
 * Begins to pull every text from its beginning.
 *
 * @param store Set if the target can store rows. With `data`, it goes on with those that it has.
 */
export function beginIntake(
  handover: Handover,
  ctx: HandoverContext<"pull">,
  store?: { readonly data?: KeyedData | undefined },
  format: number = newestFormat,
): Intake {
  const { sources, targets, from, into } = handover;
  const division = { from, into, shard: placeOf(targets, ctx.self) ?? 0 };
  const inflows = sourcesOf(division).map((source): Inflow => ({
    suppliers: sources[source] ?? [],
    supplier: undefined,
    supply: "",
    index: 0,
    status: "resting",
    // No answer to an earlier life must fit.
    id: Math.floor(ctx.wallNow) * 1000 + Math.floor(ctx.random() * 2 ** 40),
    waitMs: waitMs.least,
    heardAt: ctx.now,
    then: "more",
  }));
  const intake = { format, inflows, rows: store && new RowIntake(division, store.data) };
  pullNow({ intake, ctx, handover });
  return intake;
}

/** Asks all sources that are not being asked. */
export function pullNow(step: IntakeStep): void {
  for (const [source, { status }] of step.intake.inflows.entries()) {
    if (status === "resting") pull(step, source);
  }
}

/** Asks a source for its next part, or repeats the question. */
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
    // A source on the same box would otherwise hand over all its parts in one step, faster than the disk takes them.
    internalsOf(ctx).sendAfterSync(agent, {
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
 * The intake to go on with after an answer. All rows go to one store, so all sources begin again if one cannot go on. They
 * send texts then if one of them has no store.
 */
export function intakeAfter({ intake, ctx, handover }: IntakeStep, { id, rows }: Part): Intake {
  if (intake.rows === undefined || rows === "part" || rows === "last") return intake;
  if (!intake.inflows.some((each) => each.status === "asking" && each.id === id)) return intake;
  ctx.note("handover.restarted");
  return beginIntake(handover, ctx, rows && {}, intake.format);
}

/**
 * Takes an answer. Returns the piece that must be stored, if it has one; then call {@linkcode onStored}.
 *
 * @param version Of the target's code. It waits for its upgrade if that of the source is newer.
 */
export function takePart(
  step: IntakeStep,
  part: Part,
  version: number,
  rules: ExecutorRules,
): Piece | undefined {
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

/** A piece is durable, or will be before any mail leaves. */
export function onStored(step: IntakeStep, { source }: Piece): void {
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

/** Whether the target may report the task of copying: little would be left if the sources closed now. */
export function hasCaughtUp({ intake, handover }: IntakeStep): boolean {
  return !handover.isClosing && intake.inflows.every(({ then }) => then !== "more");
}

/** For how long the most silent of the sources that are asked has not answered. */
export function silenceMs({ intake, ctx }: IntakeStep): number {
  const asked = intake.inflows.filter(({ status }) => status === "asking");
  return Math.max(0, ...asked.map(({ heardAt }) => ctx.now - heardAt));
}
