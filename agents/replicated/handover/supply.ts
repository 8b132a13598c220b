// The source's side of a handover. It produces a stream of text for each target: a snapshot of the
// state, and then the later records (core/host/transfer/arrival.ts). The streams are only in
// memory. If the agent restarts, the targets start over with new streams.

import { readPieces } from "../../../core/data/reader.ts";
import { isComplete, nextSlice, sliceData } from "../../../core/data/slices.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type Handover, placeOf } from "../../../core/grid/handover.ts";
import { headOf } from "../../../core/host/transfer/arrival.ts";
import {
  concerns,
  type IsMine,
  isMineOf,
  shareOf,
  sourcesOf,
} from "../../../core/host/transfer/division.ts";
import { drainAttempts } from "../../../core/host/drain.ts";
import type { AgentInstance } from "../../../core/host/handlers/instance.ts";
import type { HandoverBuffer } from "../../../core/host/transfer/handover_buffer.ts";
import { attemptsIn } from "../../../core/host/work/activities.ts";
import { baseOf } from "../../../core/host/store/overlay.ts";
import { type HandoverContext, type HandoverPart, partLength, type Pull } from "./protocol.ts";
import { type RowSupplies, supplyRows } from "./rows.ts";
import { formatNeededBy, newestFormat } from "../../../core/contract/stored_format.ts";

type SupplyContext = HandoverContext<"prepare">;

/**
 * The stream for one target. A part never changes once it is in `parts`, since the target may
 * request it again.
 */
interface Outbox {
  readonly parts: string[];
  rest: string;
  /** Tests whether a key belongs to the target. Undefined if the target gets all keys. */
  readonly isMine: IsMine | undefined;
}

export interface HandoverSupply {
  readonly name: string;
  /** The agent's snapshot, and the records that it has written since. */
  readonly tap: HandoverBuffer;
  /** The stream for each target that may own keys of this source, by target index. */
  readonly outboxes: ReadonlyMap<number, Outbox>;
  /** Writes each target's share of the snapshot to its outbox, in slices. Undefined once done. */
  preparing: Generator<void, void> | undefined;
}

/** An agent that is handed over. */
export interface HandoverSource {
  readonly instance: AgentInstance;
  /**
   * The agent's own definition, even if `instance` is by now the read-only holder of its data
   * (../former.ts).
   */
  readonly definition: AgentDefinition;
  readonly handover: Handover;
  /**
   * Whether the agent has stopped writing for good. Both that fact and all its records must be
   * durable.
   */
  readonly isClosed: boolean;
  /** The stored format of the source's group; default: the newest. */
  readonly format?: number;
}

/** The in-memory state of a handover's source. */
export interface SourceState {
  /** The streams of text, created at the first pull. Targets that pull rows use `rows` instead. */
  supply?: HandoverSupply | undefined;
  rows?: RowSupplies | undefined;
  /** The targets that have not caught up yet. */
  behind?: Set<number | undefined>;
  /** When the last target caught up. */
  caughtUpAt?: number;
}

/**
 * Answers a target's pull. Once all targets have caught up, the source drains its running
 * activities, and claims to have more data until they end. So the wait falls into the stage of
 * copying, in which the agent still serves requests.
 */
export function answerPull(
  state: SourceState,
  source: HandoverSource,
  pull: Pull,
  ctx: SupplyContext,
): void {
  const part = nextPart(state, source, pull, ctx);
  if (part === undefined) return;
  const attempts = attemptsIn(source.instance.state);
  const isDraining = part.then === "later" && attempts !== undefined && !pull.isClosing &&
    noteCaughtUp(state, source.handover, ctx) &&
    !drainAttempts(attempts, state.caughtUpAt ??= ctx.now, ctx);
  ctx.sendTo(ctx.from, { type: "ovid.part", ...part, ...isDraining && { then: "more" } });
}

/**
 * Records that the sender has caught up, and returns whether all targets have. Activities drain
 * only then, since an earlier drain could end long before the agent moves.
 */
function noteCaughtUp(state: SourceState, handover: Handover, ctx: SupplyContext): boolean {
  state.behind ??= new Set(targetsOf(handover, ctx));
  state.behind.delete(placeOf(handover.targets, ctx.from));
  return state.behind.size === 0;
}

/** The indexes of the targets that pull from this source. */
function targetsOf({ sources, targets, from, into }: Handover, ctx: SupplyContext): number[] {
  const own = placeOf(sources, ctx.self);
  return [...targets.keys()].filter((shard) =>
    sourcesOf({ from, into, shard }).some((each) => each === own)
  );
}

function nextPart(
  state: SourceState,
  source: HandoverSource,
  pull: Pull,
  ctx: SupplyContext,
): HandoverPart | undefined {
  const { instance, definition, handover } = source;
  // End the stream only if the target is in the closing stage too. A target must not start the
  // agent before proxies route to it.
  const isClosed = source.isClosed && pull.isClosing;
  const target = placeOf(handover.targets, ctx.from);
  if (target === undefined || instance.tainted) return;
  const format = Math.min(source.format ?? newestFormat, formatNeededBy(definition) ?? 0);
  if (pull.format < format) {
    return void ctx.note("handover.old_format", { to: ctx.from, format });
  }
  // Send rows only from a store on disk. An in-memory store's positions reset at each start, so a
  // copy from it could not resume.
  if (
    pull.rows !== undefined && instance.data && instance.hasEntities &&
    instance.placement !== "memory"
  ) {
    const division = { from: handover.from, into: handover.into, shard: target };
    const rows = { data: baseOf(instance.data), attrs: instance.entry.attrs, division, isClosed };
    return supplyRows(state.rows ??= new Map(), rows, pull, ctx.from, drawName(ctx));
  }
  if (
    state.supply === undefined || state.supply.tap !== instance.handoverBuffer ||
    instance.handoverBuffer.room < 0
  ) {
    state.supply = newSupply(source, ctx);
  }
  const { name, tap: buffer, outboxes, preparing } = state.supply;
  const outbox = outboxes.get(target);
  if (outbox === undefined) return;
  if (preparing === undefined) writeRecords(buffer.records.splice(0), outboxes, definition);
  const index = pull.supply === name ? pull.index : 0;
  const { parts } = outbox;
  if (index === parts.length && preparing === undefined && outbox.rest !== "") {
    parts.push(outbox.rest);
    outbox.rest = "";
  }
  const hasMore = index + 1 < parts.length || outbox.rest !== "" || preparing !== undefined;
  const then: HandoverPart["then"] = hasMore ? "more" : isClosed ? "end" : "later";
  const text = parts[index] ?? "";
  return { id: pull.id, supply: name, index, version: definition.version, text, then };
}

/** Writes the next slice of the snapshot to the outboxes, and yields to the box's other work. */
export function prepareMore({ supply }: SourceState, ctx: SupplyContext): void {
  if (supply?.preparing === undefined) return;
  if (supply.preparing.next().done) supply.preparing = undefined;
  else ctx.setTimer("prepare", 0);
}

function newSupply(
  { instance, definition, handover }: HandoverSource,
  ctx: SupplyContext,
): HandoverSupply {
  const { targets, from, into } = handover;
  const outboxes = new Map<number, Outbox>();
  for (const shard of targetsOf(handover, ctx)) {
    const division = { from, into, shard };
    const rest = headOf(instance.entry.attrs, definition, division);
    outboxes.set(shard, {
      parts: [],
      rest,
      isMine: targets.length > 1 ? isMineOf(division) : undefined,
    });
  }
  const buffer = instance.beginHandover();
  ctx.setTimer("prepare", 0);
  const preparing = writeState(buffer, [...outboxes.values()], definition);
  return { name: drawName(ctx), tap: buffer, outboxes, preparing };
}

/**
 * Returns a unique name for a stream or chunk. It includes the time, because a box with a fixed
 * seed draws the same random numbers after each restart.
 */
function drawName(ctx: SupplyContext): string {
  return `${ctx.self} ${ctx.wallNow.toString(36)} ${ctx.random().toString(36).slice(2, 10)}`;
}

function* writeState(
  buffer: HandoverBuffer,
  outboxes: readonly Outbox[],
  definition: AgentDefinition,
): Generator<void, void> {
  const pieces: string[] = [];
  for (const piece of buffer.state) {
    pieces.push(piece);
    buffer.room += piece.length;
    yield;
  }
  yield* buffer.addRows();
  let stored: unknown;
  for (const outbox of outboxes) {
    if (outbox.isMine === undefined) { for (const piece of pieces) write(outbox, piece); }
    else {
      stored ??= yield* readPieces(pieces);
      const slices = sliceData(yield* shareOf(definition, stored, outbox.isMine));
      while (!isComplete(slices)) yield write(outbox, nextSlice(slices, partLength));
    }
    write(outbox, "\n");
  }
}

function writeRecords(
  records: readonly string[],
  outboxes: HandoverSupply["outboxes"],
  definition: AgentDefinition,
): void {
  for (const outbox of outboxes.values()) {
    const { isMine } = outbox;
    for (const record of records) {
      if (isMine === undefined || concerns(definition, record, isMine)) {
        write(outbox, `${record}\n`);
      }
    }
  }
}

function write(outbox: Outbox, text: string): void {
  outbox.rest += text;
  while (outbox.rest.length >= partLength) {
    outbox.parts.push(outbox.rest.slice(0, partLength));
    outbox.rest = outbox.rest.slice(partLength);
  }
}
