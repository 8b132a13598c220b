// The side of a source in a handover: one text for each target, as core/host/arrival.ts reads it. The texts are only in
// memory, and belong to one life of the agent. If that ends, the targets get new texts from their beginnings.

import { readPieces } from "../../../core/data/reader.ts";
import { isComplete, nextSlice, sliceData } from "../../../core/data/slices.ts";
import type { AgentDefinition } from "../../../core/define.ts";
import { assert } from "../../../core/error.ts";
import { type Handover, placeOf } from "../../../core/handover.ts";
import { headOf } from "../../../core/host/arrival.ts";
import { concerns, type IsMine, keysOf, shareOf, sourcesOf } from "../../../core/host/division.ts";
import type { AgentInstance } from "../../../core/host/instance.ts";
import type { Tap } from "../../../core/host/tap.ts";
import { applyStored } from "../../../core/host/replay.ts";
import { isArriving, parseArriving } from "../../../core/host/row_records.ts";
import { RowStream } from "../../../core/host/store/export.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { keepShared } from "../../../core/data/sharing.ts";
import { type HandoverContext, type Part, partLength, type Pull } from "./protocol.ts";
import { RowSupply } from "./rows.ts";

type SupplyContext = HandoverContext<"prepare">;

/** The text for one target. A part never changes once it is cut, since it may be asked for again. */
interface Outbox {
  readonly parts: string[];
  rest: string;
  /** Undefined if the target gets everything. */
  readonly isMine: IsMine | undefined;
}

export interface Supply {
  readonly name: string;
  tap: Tap;
  /** By the numbers of the targets that may have keys of this source. */
  readonly outboxes: ReadonlyMap<number, Outbox>;
  /** Writes the shares of the state, with pauses. */
  preparing: Generator<void, void> | undefined;
}

/** An agent that is handed over. */
export interface Source {
  readonly instance: AgentInstance;
  /** Its own code, also if a part holds its data by now. */
  readonly definition: AgentDefinition;
  readonly handover: Handover;
  /** Whether it is durable that it appends nothing more, and all that it has appended is. */
  readonly isClosed: boolean;
}

/** Answers a target. */
export function answerPull(
  state: { supply?: Supply | undefined; rows?: RowSupply | undefined },
  source: Source,
  pull: Pull,
  ctx: SupplyContext,
): void {
  const { instance, definition, handover, isClosed } = source;
  const target = placeOf(handover.targets, ctx.from);
  if (target === undefined || instance.tainted) return;
  const reply = (supply: string, index: number, text: string, hasMore: boolean) => {
    // A target opens only in a stage in which doors lead to it.
    const then: Part["then"] = hasMore ? "more" : isClosed && pull.isClosing ? "end" : "later";
    const part = { supply, index, version: definition.version, text, then };
    ctx.sendTo(ctx.from, { type: "ovid.part", id: pull.id, ...part });
  };
  if (pull.takesRows && instance.data !== undefined) {
    if (!state.rows?.serves(instance.data, pull)) {
      state.rows?.close();
      state.rows = new RowSupply(drawName(ctx), instance.data, instance.entry.attrs, pull);
    }
    const part = state.rows.answer(pull);
    return part && reply(state.rows.name, part.index, part.text, part.hasMore);
  }
  if (state.supply === undefined || state.supply.tap !== instance.tap || instance.tap.room < 0) {
    state.supply = newSupply(source, ctx);
  }
  const { name, tap, outboxes, preparing } = state.supply;
  const outbox = outboxes.get(target);
  if (outbox === undefined) return;
  if (preparing === undefined) writeRecords(tap.records.splice(0), outboxes, definition);
  const index = pull.supply === name ? pull.index : 0;
  const { parts } = outbox;
  if (index === parts.length && preparing === undefined && outbox.rest !== "") {
    parts.push(outbox.rest);
    outbox.rest = "";
  }
  const hasMore = index + 1 < parts.length || outbox.rest !== "" || preparing !== undefined;
  reply(name, index, parts[index] ?? "", hasMore);
}

/** Writes a little more of the state. The box does other work in between. */
export function prepareMore(
  { supply }: { supply?: Supply | undefined },
  ctx: SupplyContext,
): void {
  if (supply?.preparing === undefined) return;
  if (supply.preparing.next().done) supply.preparing = undefined;
  else ctx.setTimer("prepare", 0);
}

function newSupply({ instance, definition, handover }: Source, ctx: SupplyContext): Supply {
  const { sources, targets, from, into } = handover;
  const own = placeOf(sources, ctx.self);
  const outboxes = new Map<number, Outbox>();
  for (const shard of targets.keys()) {
    const division = { from, into, shard };
    if (!sourcesOf(division).some((each) => each === own)) continue;
    const rest = headOf(instance.entry.attrs, definition, division);
    outboxes.set(shard, {
      parts: [],
      rest,
      isMine: targets.length > 1 ? keysOf(division) : undefined,
    });
  }
  const { data } = instance;
  const tap = data === undefined ? instance.beginTap() : instance.beginTap(null);
  ctx.setTimer("prepare", 0);
  const supply: Supply = { name: drawName(ctx), tap, outboxes, preparing: undefined };
  supply.preparing = (function* () {
    if (data !== undefined) supply.tap = instance.beginTap(yield* readWhole(data));
    yield* writeState(supply.tap, [...outboxes.values()], definition);
  })();
  return supply;
}

/** Boxes with a fixed seed draw the same numbers in each life. */
function drawName(ctx: SupplyContext): string {
  return `${ctx.self} ${ctx.wallNow.toString(36)} ${ctx.random().toString(36).slice(2, 10)}`;
}

/** The data of a store as one value, as they are when this ends, for a target that keeps them in memory. Pauses. */
function* readWhole(data: KeyedData): Generator<void, unknown> {
  const stream = new RowStream(data);
  let stored: unknown;
  while (true) {
    const { definition, quick, attrs } = data.entities.code;
    for (const record of stream.read(partLength)) {
      stored = isArriving(record)
        ? parseArriving(record)
        : applyStored(definition, quick, stored, record, attrs);
    }
    if (stream.isUpToDate) break;
    yield;
  }
  assert(!stream.isBroken, "it reads all records that wait in each step");
  stream.close();
  return keepShared(stored);
}

function* writeState(
  tap: Tap,
  outboxes: readonly Outbox[],
  definition: AgentDefinition,
): Generator<void, void> {
  const pieces: string[] = [];
  for (const piece of tap.state) {
    pieces.push(piece);
    tap.room += piece.length;
    yield;
  }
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
  outboxes: Supply["outboxes"],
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
