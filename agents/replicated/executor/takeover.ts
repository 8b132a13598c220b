// How an executor begins to run the agent, once the replica on its box leads:
//
//   taking      It ends the term of every other executor, by an entry of the log.
//   reading     It copies the state from the replica beside it, slice by slice.
//   adopting    Only once: it gives the group the data that the agent had on a single box.
//   arriving    Only once, in a handover: it gives the group the data of the agent's old place.
//   building    It builds the agent from the copy.
//   upgrading   Only with newer code than the group's: it gives the group the upgraded state.
//
// If the entities are in stores, nothing is copied or built: the agent runs on the store of that replica. One entry of the
// log raises the version, and the same entry moves entities to the stores that an earlier release has kept in memory.

import { untilTick } from "../../group/heartbeat.ts";
import type { GroupMessage } from "../../group/protocol.ts";
import type { Json } from "../../../core/data/data.ts";
import { type Copy, endCopy, takeStep } from "../../../core/data/copy.ts";
import { hasOwnUpgrade } from "../../../core/host/records/upgrade_end.ts";
import { assert } from "../../../core/error.ts";
import type { AgentEntry, Grid } from "../../../core/grid/grid.ts";
import { storedAfter } from "../../../core/host/transfer/arrival.ts";
import type { Host } from "../../../core/host/host.ts";
import type { AgentId } from "../../../core/id.ts";
import { groupOf, proxyOn, roleOf } from "../../../core/grid/parts.ts";
import type { Infer } from "../../../core/schemas/schema.ts";
import { cancelAttempts, inheritAttempts } from "./attempts.ts";
import {
  giveBack,
  hasData,
  holdUntilCommitted,
  lookMs,
  onAttemptEvent,
  resign,
  stepAgent,
} from "./execution.ts";
import {
  type ExecutorStep,
  nothingCopied,
  replicaOf,
  replicasOf,
  storeOf,
  submitToGroup,
  tellReplicas,
  versionField,
} from "./executor_state.ts";
import { beginArrival, followHandover, incoming, onPiecesCommitted } from "./handing_over.ts";
import { newInnerHost, rerouteAgent } from "./inner_host.ts";
import { versionOf } from "../log/journal.ts";
import { type formerProtocol, type journalResult, parseResult } from "../protocol.ts";
import { beginText, nextPart } from "./state_text.ts";

/** How often an executor reminds the replica on its box, which may have restarted, to say when it leads. */
export const followMs = 1000;

/** How long a new place serves the mail that has waited, before it lets the change go on and keep all boxes busy. */
const settleMs = 250;

/** How often an executor that should run the agent asks the group to make its replica the leader. */
const leadMs = 10_000;

/** How long new code waits for boxes with the old code that are down, unless a message needs the agent sooner. */
const upgradeMs = 10_000;

/** How often, and how many times, it asks for the state that it has to go on from. */
const readMs = 5;
const readsMax = 100;

/** How often an executor says that it is taking over a large state. The others then wait up to `followMs`. */
const busyMs = 50;

/** How often the rebuilding of the agent may pause before the executor lets its box do other work. */
const pausesAtOnce = 4;

/** Asks the replica on this box to say when it leads. */
export function followReplica({ ctx }: ExecutorStep): void {
  tellReplicas(ctx, "follow");
  ctx.setTimer("look", untilTick(ctx.now, followMs));
}

/** The replica on this box says whether it leads. */
export function onLeading(
  step: ExecutorStep,
  { leads, waits, stores, newFormat, format }: GroupMessage<"leading">,
): void {
  const { state, ctx } = step;
  const isOneOfTwo = ctx.attrs.formerReplica !== undefined && replicasOf(ctx).includes(ctx.from);
  if (isOneOfTwo && leads) state.followsFormer = ctx.from === ctx.attrs.formerReplica;
  if (ctx.from !== replicaOf(step)) return;
  if (state.status === "acting" && !hasData(step)) return;
  const isMoving = step.grid.agents.get(ctx.self)?.handover !== undefined;
  // No answer is awaited. The replica repeats this until it has the entry, and then says so when it is asked for the term.
  // It also comes before the term that moves to stores: after a crash in between, no member that is down is waited for.
  if ((format || newFormat || stores) && (!isMoving || incoming(step) !== undefined)) {
    submitToGroup(step, format ? { kind: "format", format } : { kind: "newFormat" }, 0);
  }
  if (state.status === "acting" && leads) {
    return stores && state.overlay === undefined && !isMoving ? resign(step) : checkTerm(step);
  }
  if (state.status !== "idle") return;
  if (step.inner.keyedBy !== undefined) state.stores = stores ? "possible" : undefined;
  state.hesitatesSince = waits ? state.hesitatesSince ?? ctx.now : undefined;
  if (ctx.now < state.waitsUntil) return ctx.setTimer("look", state.waitsUntil - ctx.now);
  if (!leads) return claimLead(step);
  if (ctx.now >= (state.hesitatesSince ?? -Infinity) + upgradeMs) takeOver(step);
}

/**
 * Asks the replica on this box for the term, which costs no traffic. Otherwise no executor might run an idle agent:
 *
 * 1. Executor A is cut off. B takes over, and the agent sets an alarm.
 * 2. B's box dies, and the replica beside A leads again. So no other executor takes over.
 * 3. A has nothing to commit, and never hears that its term is over. The alarm waits for the next message.
 */
function checkTerm(step: ExecutorStep): void {
  step.ctx.sendTo(replicaOf(step), {
    type: "look",
    id: step.state.request,
    operation: { kind: "confirm" },
  });
}

/** Brings the agent back to the box that it belongs to, so that the shards of an agent do not gather on one. */
function claimLead({ state, ctx, grid }: ExecutorStep): void {
  if (!ctx.attrs.preferred || ctx.now < state.ledAt + leadMs) return;
  // With another executor on either side, a handover would copy the data again.
  if (grid.agents.get(ctx.self)?.handover !== undefined) return;
  state.ledAt = ctx.now;
  tellReplicas(ctx, "lead");
}

/** Begins a term. */
export function takeOver(step: ExecutorStep): void {
  const { state, ctx } = step;
  assert(state.status === "idle" && state.host === undefined, "a term begins without an agent");
  state.status = "taking";
  state.hesitatesSince = undefined;
  const take = { kind: "take", attrs: ctx.attrs.agent as Json, ...versionField(step) };
  submitToGroup(step, incoming(step) === undefined ? take : { ...take, awaits: true });
}

/** The group has answered the latest operation of a takeover; `latest` is its term, if known. */
export function onTakeoverResult(step: ExecutorStep, latest: number | undefined): void {
  const { state, rules } = step;
  if (state.status === "taking" && latest !== undefined) {
    // The client answers in order, so an answer to what this executor wanted to commit before is lost.
    state.committing = undefined;
    giveBack(step);
    // Their feeds would go on without a gap, though the executor of a term between may have published events.
    if (!rules.keepsFeeds(state.term, latest)) state.subscriberTables.clear();
    state.term = latest;
    state.reads = 0;
    state.busyAt = undefined;
    return readSlice(step);
  }
  if (state.status === "idle" || state.status === "failed") return;
  if (!rules.isLatest(state.term, latest)) return resign(step);
  if (state.status === "upgrading") return state.text ? sendUpgrade(step) : readSlice(step);
  if (state.status === "closing") return stayClosed(step);
  if (state.status === "arriving") return openIfArrived(step);
  if (state.status !== "adopting") return resign(step);
  if (state.adopted.length < state.adopted.of) fetchOld(step);
  else readSlice(step);
}

/** Goes on with a takeover that has paused, or whose question was not answered. Returns whether there is one. */
export function continueTakeover(step: ExecutorStep): boolean {
  const { status } = step.state;
  if (status === "reading") readSlice(step);
  else if (status === "building") buildAgent(step);
  else if (status === "adopting") fetchOld(step);
  else return false;
  return true;
}

function readSlice(step: ExecutorStep): void {
  const { state, ctx } = step;
  const replica = replicaOf(step);
  // Another replica may have the keys of the same state in another order.
  if ((state.copied.from ??= replica) !== replica) {
    state.copied = { ...nothingCopied(), from: replica };
  }
  state.status = "reading";
  const operation = { kind: "copy", term: state.term, slice: state.copied.slices };
  ctx.sendTo(replica, { type: "look", id: ++state.request, operation });
  // The replica may have restarted meanwhile.
  ctx.setTimer("look", lookMs);
}

/** The replica on this box has answered with a slice of the state, or with the term alone. */
export function onSlice(step: ExecutorStep, { id, result }: GroupMessage<"looked">): void {
  const { state, ctx, inner } = step;
  if (state.status === "acting") {
    const summary = parseResult(result);
    learnFormat(step, summary);
    if (summary.term > state.term) return resign(step);
  }
  if (id !== state.request || state.status !== "reading") return;
  const found = parseResult(result);
  const { term, slice, agreed = 1, closed, stored } = found;
  if (term > state.term || ++state.reads > readsMax) return resign(step);
  // The replica on this box has not executed the beginning of the term yet.
  if (term < state.term) return ctx.setTimer("look", readMs);
  // Old code never runs on newer data. The replica on this box hands over to one with the new code.
  if (Math.max(agreed, slice?.version ?? 1) > inner.version) return resign(step);
  state.agreed = agreed;
  learnFormat(step, found);
  if (closed) state.isClosed = true;
  const needsEntry = stored === undefined ? state.stores === "possible" : agreed < versionOf(inner);
  if (needsEntry && !closed) return beginStores(step);
  if (stored !== undefined) {
    if (!storeOf(step)?.canServe) return resign(step);
    state.stores = "used";
  }
  if (fetchesData(step, found)) return;
  if (stored !== undefined) return runOnStore(step);
  // Only this executor can change the state in its term, and it has not begun, so all slices are of one state.
  if (slice === undefined) return beginBuilding(step, undefined);
  const { copy } = state.copied;
  for (const each of slice.steps) takeStep(copy, each);
  if (!slice.isLast) {
    state.copied.slices++;
    // A duplicate of this answer no longer counts.
    state.request++;
    state.reads = 0;
    return pauseTakeover(step);
  }
  state.copied = nothingCopied();
  beginBuilding(step, { version: slice.version, copy });
}

/** A replica that has just restarted may answer with an older format than the group's. */
function learnFormat(
  { state }: ExecutorStep,
  { format, newFormat, stored }: Infer<typeof journalResult>,
): void {
  state.format = Math.max(state.format, format ?? (newFormat || stored ? 4 : 3));
}

/** Whether the journal lacks the data of the agent's old place. The executor then fetches them, or resigns. */
function fetchesData(
  step: ExecutorStep,
  { slice, stored, adopted, awaits }: Infer<typeof journalResult>,
): boolean {
  const { ctx, ctx: { attrs: { name, former } } } = step;
  const isBlank = slice === undefined && stored !== "filled";
  if (awaits) beginArrival(step);
  else if (adopted) return false;
  else if (incoming(step) !== undefined) {
    if (!isBlank) ctx.fail(`${name} has other data on its new boxes than in its old place`);
    // Its term began before its box had entered the stage.
    resign(step);
  } else if (former !== undefined) {
    if (!isBlank) {
      ctx.fail(`${name} has other data on its "boxes" than on its "box": remove one from the grid`);
    }
    fetchOld(step);
  } else if (stored === "arriving") {
    ctx.fail(`${name} has only a part of the data of its former box: name that as its "box" again`);
  } else return false;
  return true;
}

function beginStores(step: ExecutorStep): void {
  const { state, ctx, inner: { version } } = step;
  state.status = "upgrading";
  if (state.agreed < version) ctx.note("agent.upgraded", { version });
  const hasUpgrade = state.agreed < version && hasOwnUpgrade(step.inner);
  submitToGroup(step, {
    kind: "store",
    term: state.term,
    ...versionField(step),
    ...hasUpgrade && { hasUpgrade },
  });
}

function runOnStore(step: ExecutorStep): void {
  const { state, ctx, rules } = step;
  const overlay = state.overlay = storeOf(step)?.beginTerm(state.term);
  assert(overlay !== undefined, "the replica that has just answered has a store");
  const host = state.host = newInnerHost(step);
  host.instanceOf(ctx.attrs.name)?.runOn(overlay);
  if (state.isClosed && !rules.mayWrite(true)) stayClosed(step);
  else startAgent(step, host);
}

/** The group has committed more of what a handover brings. */
function openIfArrived(step: ExecutorStep): void {
  const { state, inner } = step;
  const arrival = onPiecesCommitted(step);
  if (arrival === undefined) return;
  state.arriving = undefined;
  if (state.stores === "used") return readSlice(step);
  beginBuilding(step, { version: inner.version, copy: [[storedAfter(arrival, inner)]] });
}

/** The journal is closed, and this executor has the agent's last state. The new place repeats its activities. */
function stayClosed(step: ExecutorStep): void {
  const { state, rules } = step;
  state.isClosed = true;
  state.status = rules.mayWrite(state.isClosed) ? "acting" : "closed";
  if (state.status === "acting") return stepAgent(step);
  cancelAttempts(step);
}

/** Asks for the next part of the data that the agent had on a single box. That box may be down for now. */
function fetchOld({ state, ctx }: ExecutorStep): void {
  if (ctx.attrs.former === undefined) return;
  if (state.status !== "adopting") state.adopted = { length: 0, of: 0 };
  state.status = "adopting";
  ctx.sendTo(ctx.attrs.former, {
    type: "ovid.old",
    offset: state.adopted.length,
    ...state.stores === "used" && { takesRows: true },
  });
  ctx.setTimer("look", followMs);
}

/** Those data are in a store. */
export function onOldRows(step: ExecutorStep): void {
  const { state, ctx: { from, self, attrs: { name, former } } } = step;
  if (from !== former || state.status !== "adopting") return;
  beginArrival(step, { name, sources: [[former]], targets: [[self]], isClosing: true });
}

/** A part of those data has come. */
export function onOldPart(
  step: ExecutorStep,
  { offset, length, version, text }: Infer<typeof formerProtocol["ovid.oldPart"]>,
): void {
  const { state, ctx } = step;
  if (ctx.from !== ctx.attrs.former || state.status !== "adopting") return;
  if (offset !== state.adopted.length) return;
  state.adopted = { length: offset + text.length, of: length };
  ctx.clearTimer("look");
  submitToGroup(step, { kind: "adopt", term: state.term, offset, length, version, text });
}

/** A whole copy of the durable state. */
interface Copied {
  readonly version: number;
  readonly copy: Copy;
}

function beginBuilding(step: ExecutorStep, copied: Copied | undefined): void {
  step.state.status = "building";
  step.state.building = rebuilt(newInnerHost(step), step.ctx.attrs.name, copied);
  buildAgent(step);
}

function* rebuilt(host: Host, name: AgentId, copied?: Copied): Generator<void, Host> {
  const copy = copied && { version: copied.version, durable: yield* endCopy(copied.copy) };
  yield* host.rebuild(name, copy && { copy, records: [] });
  return host;
}

/** Builds the agent a little further, and starts it once it is whole. */
function buildAgent(step: ExecutorStep): void {
  const { state, ctx, inner } = step;
  assert(state.building !== undefined, "an executor builds the agent once in a term");
  for (let pauses = 0; state.host === undefined && pauses < pausesAtOnce; pauses++) {
    const next = state.building.next();
    if (next.done) state.host = next.value;
  }
  if (state.host === undefined) return pauseTakeover(step);
  state.building = undefined;
  // The grid may have changed meanwhile.
  rerouteAgent(step);
  if (state.isClosed && !step.rules.mayWrite(true)) return stayClosed(step);
  if (state.agreed >= versionOf(inner)) return startAgent(step, state.host);
  state.status = "upgrading";
  state.text = beginText(state.host.inspect(ctx.attrs.name)?.state);
  sendUpgrade(step);
}

/** Gives the group the next part of the upgraded state, or starts the agent once the group has all of it. */
function sendUpgrade(step: ExecutorStep): void {
  const { state: { text, host, term }, ctx, inner: { version } } = step;
  assert(
    text !== undefined && host !== undefined,
    "an executor upgrades an agent that it has built",
  );
  const part = nextPart(text);
  if (part === undefined) {
    ctx.note("agent.upgraded", { version });
    return startAgent(step, host);
  }
  submitToGroup(step, { kind: "upgrade", term, version, ...part });
  sayBusy(step);
}

function startAgent(step: ExecutorStep, host: Host): void {
  const { state, ctx } = step;
  assert(
    state.held.length === 0 && state.committing === undefined,
    "no step of an earlier term is committed in this one",
  );
  assert(state.agreed <= step.inner.version, "old code never runs on newer data");
  // Another replica may have begun to lead meanwhile, and its executor would soon take over.
  if (state.busyAt !== undefined) tellReplicas(ctx, "lead");
  state.text = undefined;
  state.status = "acting";
  state.wallNow = ctx.wallNow;
  announceTerm(step, "ovid.acting");
  const ended = inheritAttempts(step);
  holdUntilCommitted(step, host.boot(ctx.now));
  for (const event of ended) onAttemptEvent(step, event);
  if (incoming(step) === undefined) followHandover(step);
  else ctx.setTimer("look", settleMs);
}

/**
 * Goes on in the next step of the box, and asks the other executors to wait. Otherwise no executor might ever finish:
 *
 * 1. Executor A copies a large state, which delays the heartbeats of the replica beside it.
 * 2. The replica beside B is elected. B takes over, which ends A's term, and begins to copy.
 * 3. The same happens to B.
 */
function pauseTakeover(step: ExecutorStep): void {
  step.ctx.setTimer("look", 0);
  sayBusy(step);
}

export function sayBusy(step: ExecutorStep): void {
  const { state, ctx } = step;
  if (state.busyAt !== undefined && ctx.now < state.busyAt + busyMs) return;
  state.busyAt = ctx.now;
  announceTerm(step, "ovid.busy");
}

/** Tells the proxies, and the other executors too if this one has asked them to wait. */
function announceTerm({ state, ctx, grid }: ExecutorStep, type: "ovid.busy" | "ovid.acting"): void {
  const rivals = state.busyAt === undefined ? [] : rivalsIn(grid, ctx.self);
  const proxies = grid.boxes.map((box) => proxyOn(box, ctx.attrs.name));
  for (const to of [...proxies.filter((proxy) => grid.agents.has(proxy)), ...rivals]) {
    ctx.sendTo(to, { type, term: state.term });
  }
}

/** Another executor says that it is busy, and should be left alone for `waitMs`, or that it has finished. */
export function hearRival(step: ExecutorStep, term: number, waitMs: number): void {
  const { state, ctx, grid } = step;
  if (!rivalsIn(grid, ctx.self).includes(ctx.from)) return;
  state.waitsUntil = ctx.now + waitMs;
  if (state.status === "building" && term > state.term) resign(step);
}

/** The other executors of the same agent, or of the same shard. */
function rivalsIn({ agents }: Grid, self: AgentId): AgentId[] {
  const isRival = ({ id, type }: AgentEntry) =>
    id !== self && groupOf(id) === groupOf(self) && roleOf(type) === "executor";
  return [...agents.values()].filter(isRival).map(({ id }) => id);
}
