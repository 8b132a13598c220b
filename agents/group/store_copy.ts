// How a replica copies another replica's store, using core/host/store/stream.ts. It does so if it
// is far behind, or if its own store is damaged or has failed an audit.
//
// The checkpoint of a group with stores has no rows, only the stores' record count. A replica
// accepts such a checkpoint only once its own store has that many records on disk. Otherwise:
//
// 1. C accepts a checkpoint from A, and acknowledges the entries after it. It begins to copy the
//    rows.
// 2. A and C commit further entries without B, and A loses its disk.
// 3. No replica has both the rows and the log, though only one has failed.

import {
  chunkLength,
  ChunkReceiver,
  ChunkSender,
  type ReceivedChunk,
} from "../../core/host/store/chunk_parts.ts";
import type { ReplicaStore } from "../../core/host/store/replica_store.ts";
import {
  type Chunk,
  firstBookmark,
  lastBookmark,
  parseBookmark,
  readChunk,
} from "../../core/host/store/stream.ts";
import type { AgentId } from "../../core/id.ts";
import { restMsAfter } from "./learner.ts";
import type { GroupMessage } from "./protocol.ts";
import { type GroupStep, othersOf } from "./step.ts";
import { type Copying, upkeepOf } from "./store_state.ts";
import type { CheckpointPart } from "./transfer.ts";

/** The initial and the maximum timeout of `getRows`. After a timeout, the next source is asked. */
const waitMs = { least: 200, most: 3200 };

/**
 * The delay before the next request, if the local store applies backpressure or a source could not
 * continue the copy.
 */
const pauseMs = 20;

/** After this many failed transactions in a row, as on a full disk, a partial copy is discarded. */
const refusalsMax = 10;

/** How often the progress of a copy is logged. */
const progressMs = 5000;

/**
 * How long after the last `getRows` a source retains records for the replicas that copy from it.
 */
const readerMs = 30_000;

/**
 * Whether this replica's store durably has the records that a checkpoint presumes, so that a part
 * of the checkpoint may be accepted. If records are missing, starts to fetch them.
 */
export function ensureRowsFor(
  step: GroupStep,
  { records }: Pick<CheckpointPart, "records">,
): boolean {
  const { store, ctx } = step;
  if (store === undefined || records === undefined) return true;
  const { copying } = upkeepOf(step);
  if (copying !== undefined) {
    if (!copying.sources.includes(ctx.from)) copying.sources.push(ctx.from);
    // A checkpoint that needs no further records must not lower `until`. A source without anything
    // new could then end each copy, and the replica would never reach the later checkpoint.
    const isCovered = copying.why === "behind" && store.position >= records;
    if (!isCovered) copying.until = Math.min(copying.until || records, records);
  } else if (store.position < records) {
    beginCopy(step, "behind", [...sourcesOf(step), ctx.from], records);
  } else return !store.data.isStopped && store.data.snapshot.requested === "none";
  return false;
}

/** The members to copy from, in order. The leader comes last, since it is the busiest. */
export function sourcesOf(step: GroupStep): AgentId[] {
  const leader = step.consensus.leader(step);
  return othersOf(step).sort((a, b) => Number(a === leader) - Number(b === leader));
}

/**
 * Starts to copy the store from one of `sources`. A copy that is already running continues.
 *
 * @param until How many records a source must have.
 */
export function beginCopy(
  step: GroupStep,
  why: Copying["why"],
  sources: readonly AgentId[],
  until = 0,
): void {
  const { store, ctx } = step;
  if (store === undefined || sources.length === 0) return;
  const upkeep = upkeepOf(step);
  upkeep.copying ??= {
    why,
    until,
    sources: [...new Set(sources)],
    turn: 0,
    needsRows: why !== "behind" || store.incoming !== undefined,
    // Start with a random request id, so that no answer to a request from before a restart matches.
    wanted: {
      id: Math.floor(ctx.wallNow) * 1000 + Math.floor(ctx.random() * 2 ** 40),
      supply: "",
      index: 0,
    },
    receiver: new ChunkReceiver(),
    isAsking: false,
    waitMs: waitMs.least,
    refusals: 0,
    entities: 0,
    notedAt: -Infinity,
  };
  ctx.setTimer("store", 0, "copy");
}

/**
 * Handles the copy's timer: begins or ends a pause, or turns to the next source after a timeout.
 */
export function onCopyTimer(step: GroupStep, store: ReplicaStore): void {
  const { copying } = upkeepOf(step);
  if (copying === undefined) return;
  if (copying.takenAt !== undefined) {
    step.ctx.setTimer("store", restMsAfter(step.ctx.now - copying.takenAt), "copy");
    return void (copying.takenAt = undefined);
  }
  if ((store.incoming?.refusals ?? 0) >= refusalsMax) {
    // Discard the partial copy. It would block every snapshot of the box until there is free space.
    store.incoming?.stop(store.incoming.refusal);
    store.dropCopy();
  }
  if (copying.isAsking) {
    // The request has timed out. Add any new members as sources, unless an audit chose the sources.
    if (copying.why !== "differs") {
      copying.sources = [...new Set([...copying.sources, ...sourcesOf(step)])];
    }
    const hasAskedAll = ++copying.turn % copying.sources.length === 0;
    // Accept any source from now on: the only one with `until` records may be gone for good.
    if (hasAskedAll && copying.waitMs === waitMs.most) copying.until = 0;
    if (hasAskedAll) copying.waitMs = Math.min(2 * copying.waitMs, waitMs.most);
  }
  askForRows(step, store, copying);
}

function askForRows({ ctx, machine }: GroupStep, store: ReplicaStore, copying: Copying): void {
  const { sources, turn, wanted, needsRows } = copying;
  const source = sources[turn % sources.length];
  copying.isAsking = !(store.incoming ?? store.data).isBehind;
  ctx.setTimer("store", copying.isAsking ? copying.waitMs : pauseMs, "copy");
  if (source === undefined || !copying.isAsking) return;
  const bookmark = needsRows
    ? store.incoming?.bookmark
    : JSON.stringify(lastBookmark(store.position));
  // A source treats a repeated id as a retry, so a request for another bookmark needs a new id.
  if (bookmark !== copying.bookmark) copying.wanted = { id: wanted.id + 1, supply: "", index: 0 };
  copying.bookmark = bookmark;
  ctx.sendTo(source, {
    type: "getRows",
    ...copying.wanted,
    bookmark,
    version: machine.version ?? 1,
    until: copying.until,
  });
}

/**
 * Requests the next part of the copy. While the group moves to other boxes, the replica pauses
 * first, like a learner (learner.ts). Its source may then be on the same box, and the whole copy
 * would otherwise run in one step of that box.
 */
function askForNextPart(step: GroupStep, store: ReplicaStore, copying: Copying): void {
  if (step.state.succession === undefined) return askForRows(step, store, copying);
  copying.isAsking = false;
  copying.takenAt = step.ctx.now;
  step.ctx.setTimer("store", 0, "copy");
}

/** Sends another replica the next part of its store copy, if this replica is a suitable source. */
export function onGetRows(step: GroupStep, message: GroupMessage<"getRows">): void {
  const { store, ctx, state, consensus } = step;
  if (store === undefined || store.data.isStopped || store.position === 0) return;
  // Do not answer with too few records, or two lagging replicas would copy from each other for
  // ever.
  if (store.position < (message.until ?? 0)) return;
  const { versions, group, entities: { size: entities } } = store.data;
  // Leave the copy to the leader if these rows were upgraded ahead of the group and the requester.
  // With such rows, a box on the group's version could no longer run the agent.
  const isAhead = versions.newest > Math.max(message.version, group?.version ?? 1);
  if (isAhead && consensus.follows(step)) return;
  const { readers, copying } = upkeepOf(step);
  if (copying?.why === "differs") return;
  const sender = readers.getOrInsertComputed(ctx.from, () => new ChunkSender());
  ctx.setTimer("store", readerMs, "readers");
  const name = `${ctx.self} ${state.durable.starts} ${message.id} ${store.position}`;
  const answer = sender.answer(
    message,
    name,
    () => store.reading(() => chunkAfter(store, message.bookmark, ctx.from)),
  );
  if (answer === undefined) return;
  ctx.reply({
    type: "rows",
    id: message.id,
    ...answer.part,
    hasMore: answer.chunk?.hasMore ?? true,
    entities,
  });
}

function chunkAfter(
  store: ReplicaStore,
  bookmark: string | undefined,
  reader: AgentId,
): Chunk | "gone" {
  const after = bookmark === undefined ? firstBookmark(store.position) : parseBookmark(bookmark);
  const chunk = readChunk(store.data, after, { reader, length: chunkLength });
  if (typeof chunk === "string") return "gone";
  if (bookmark === undefined) chunk.records.unshift(store.head);
  return chunk;
}

/**
 * Releases the chunks and records retained for copying replicas, after `readerMs` without a
 * request.
 */
export function forgetReaders(step: GroupStep, store: ReplicaStore): void {
  const { readers } = upkeepOf(step);
  for (const reader of readers.keys()) store.data.log?.unpin(reader);
  readers.clear();
}

/** Handles a part of a store copy: requests the next part, or completes the copy after the last. */
export function onRows(step: GroupStep, message: GroupMessage<"rows">): void {
  const { store, ctx } = step;
  const copying = store && upkeepOf(step).copying;
  if (store === undefined || copying?.wanted.id !== message.id) return;
  copying.wanted = { id: message.id + 1, supply: message.supply, index: message.index + 1 };
  copying.turn = Math.max(0, copying.sources.indexOf(ctx.from));
  copying.entities = message.entities;
  // The answer is stale if a log entry has meanwhile replaced all data, including the partial copy.
  if (copying.needsRows && copying.bookmark !== store.incoming?.bookmark) {
    return askForRows(step, store, copying);
  }
  if (message.rows === "gone") return onRefusal(step, store, copying);
  const chunk = copying.receiver.take(message);
  if (message.hasMore || chunk?.records.length !== 0) copying.refusals = 0;
  if (chunk !== undefined) takeChunk(step, store, copying, chunk);
  if (chunk === undefined || message.hasMore) return askForNextPart(step, store, copying);
  if (copying.needsRows && !store.installCopy()) return askNextSource(step, copying);
  store.data.snapshot.request();
  upkeepOf(step).copying = undefined;
  if (!copying.needsRows) return;
  // Discard this replica's audit digest, which describes the store that was just replaced.
  step.state.audit.own = undefined;
  ctx.note("store.copied", store.isKeyed ? { entities: store.data.entities.size } : {});
}

function takeChunk(
  { ctx }: GroupStep,
  store: ReplicaStore,
  copying: Copying,
  chunk: ReceivedChunk,
): void {
  const { needsRows, why, entities: of, bookmark = "" } = copying;
  if (!needsRows) return store.apply(parseBookmark(bookmark).position, chunk.records);
  store.takeChunk(chunk);
  if (ctx.now < copying.notedAt + progressMs) return;
  copying.notedAt = ctx.now;
  ctx.note("store.copying", {
    why,
    from: ctx.from,
    ...store.isKeyed && { entities: store.incoming?.entities.size ?? 0, of },
  });
}

/**
 * Handles a source that lacks the records since the bookmark. Tries the other sources, and starts a
 * full copy from the beginning if all refuse.
 */
function onRefusal(step: GroupStep, store: ReplicaStore, copying: Copying): void {
  if (++copying.refusals < copying.sources.length + Number(copying.needsRows)) {
    return askNextSource(step, copying);
  }
  Object.assign(copying, { needsRows: true, refusals: 0 });
  store.dropCopy();
  askForRows(step, store, copying);
}

function askNextSource({ ctx }: GroupStep, copying: Copying): void {
  copying.turn++;
  copying.isAsking = false;
  ctx.setTimer("store", pauseMs, "copy");
}
