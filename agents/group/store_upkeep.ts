// The maintenance of a replica's store: repairing it from other replicas, running its background
// sweep, and having the leader replace its unsettled entities. An entity is unsettled if it was
// changed by another code version than the group's, and so may differ between replicas (see
// core/host/store/group_version.ts).

import { lengths } from "../../core/data/lengths.ts";
import type { AgentFindings } from "../../core/host/findings.ts";
import type { ReplicaStore } from "../../core/host/store/replica_store.ts";
import { Sweep } from "../../core/host/store/sweep.ts";
import { faultEventOf } from "../../core/store.ts";
import type { GroupMessage } from "./protocol.ts";
import { type GroupStep, othersOf, storedPosition } from "./step.ts";
import { beginCopy, forgetReaders, onCopyTimer, sourcesOf } from "./store_copy.ts";
import { upkeepOf } from "./store_state.ts";

/**
 * The interval between a replica's `unsettled` reports to the leader: while it has `some` unsettled
 * entities, and once it has `none`.
 */
const settleMs = { some: 20, none: 250 };

/** The delay before a failed snapshot is retried, if a store copy needs it to become durable. */
const snapshotMs = 2000;

/**
 * How many characters of checkpointed log a replica with stored entities retains. This is below
 * `keptLengthMax`, since every snapshot contains the log, and the store has the latest records too.
 */
const keptLength = 2 * 1024 * 1024;

const keysAtOnce = 128;

/** Starts or schedules the maintenance that the store needs. Runs after each handler. */
export function keepUpStore(step: GroupStep): void {
  const { store, ctx } = step;
  if (store === undefined) return;
  const upkeep = upkeepOf(step);
  // Applying no records checks for a gap: the store stops if it lacks records that the log no
  // longer has.
  store.apply(storedPosition(step) ?? 0, []);
  if (store.isKeyed && store.position > 0) step.state.supply.keptLength = keptLength;
  const { damage, fault, group } = store.data;
  if (damage !== undefined && upkeep.damage === undefined) ctx.note(faultEventOf(fault), damage);
  upkeep.damage = damage;
  if (upkeep.copying === undefined && (damage ?? store.incoming) !== undefined) {
    beginCopy(step, damage === undefined ? "behind" : "damaged", sourcesOf(step));
  }
  if (store.data.snapshot.requested === "failed") setTimer(step, "snapshot", snapshotMs);
  const missing = store.data.missingUpgrade();
  if (missing !== undefined) {
    if (upkeep.hasLackedUpgrade || upkeep.copying !== undefined) return;
    // This code cannot upgrade the rows, so copy them from another member, once. That happens when
    // a replica with a new disk replays a log from before an upgrade that the others have
    // completed.
    upkeep.hasLackedUpgrade = true;
    ctx.note("replica.no_upgrade", missing.message);
    return beginCopy(step, "damaged", sourcesOf(step));
  }
  if (!store.canServe && mayCopyAgain(step, store)) beginCopy(step, "damaged", sourcesOf(step));
  if (group === undefined || !hasGroupsCode(store)) return;
  if (!group.isSettled) upkeep.hasUpgraded = true;
  if (group.unsettled > 0) setTimer(step, "settle", settleMs.some);
  else if (!group.isSettled) setTimer(step, "settle", settleMs.none);
  if (sweepOf(step, store).hasMore) setTimer(step, "sweep", 0);
}

/**
 * For a store that cannot serve: whether a new copy should help. The replica may have copied rows
 * of a newer version than the group's, for lack of another source. If it has the group's code and
 * has caught up with a leader, it can now get rows that it can read.
 */
function mayCopyAgain(step: GroupStep, { data }: ReplicaStore): boolean {
  const { consensus, machine } = step;
  return upkeepOf(step).copying === undefined && data.group?.version === (machine.version ?? 1) &&
    consensus.follows(step) && !consensus.isBehind(step);
}

const hasGroupsCode = ({ canServe, data }: ReplicaStore): boolean =>
  canServe && !data.isArriving && data.group?.version === data.entities.code.definition.version;

function setTimer(step: GroupStep, key: "settle" | "sweep" | "snapshot", ms: number): void {
  const { timers } = upkeepOf(step);
  if (!timers.has(key)) step.ctx.setTimer("store", ms, key);
  timers.add(key);
}

export function onStoreTimer(step: GroupStep, key = ""): void {
  const { store, ctx } = step;
  if (store === undefined) return;
  if (key === "copy") return onCopyTimer(step, store);
  if (key === "readers") return forgetReaders(step, store);
  upkeepOf(step).timers.delete(key);
  if (key === "snapshot") return store.data.snapshot.request();
  if (!hasGroupsCode(store)) return;
  if (key === "settle") return store.reading(() => reportUnsettled(step, store));
  const sweep = sweepOf(step, store);
  const waitMs = store.reading(() => sweep.advance(ctx, ctx.system.budget?.sweeps));
  if (sweep.hasMore) setTimer(step, "sweep", waitMs ?? settleMs.none);
}

/**
 * The store's current background sweep. During a rolling upgrade, replicas apply records with
 * different code, so entities may differ between them (see core/host/store/group_version.ts). The
 * leader recognizes the candidates by their rows' old version. So the sweep upgrades no rows until
 * the group has settled those entities.
 */
function sweepOf(step: GroupStep, { data }: ReplicaStore): Sweep {
  const upkeep = upkeepOf(step);
  const to = data.group?.isSettled ? data.group.version : 0;
  if (upkeep.sweep?.data !== data || upkeep.sweep.to !== to) {
    upkeep.sweep = { own: new Sweep(data, to > 0), data, to };
  }
  return upkeep.sweep.own;
}

function reportUnsettled(step: GroupStep, { data: { group, position } }: ReplicaStore): void {
  if (group === undefined) return;
  const keys: string[] = [];
  let length = 0;
  for (const key of group.unsettledKeys().take(keysAtOnce)) {
    if ((length += JSON.stringify(key).length) > lengths.part) break;
    keys.push(key);
  }
  step.ctx.sendTo(step.consensus.leader(step), {
    type: "unsettled",
    version: group.version,
    position,
    keys,
  });
}

/**
 * At the leader, forwards a member's list of unsettled entities to the executor, which logs their
 * rows. An empty list is forwarded only once no member has any left.
 */
export function onUnsettled(step: GroupStep, message: GroupMessage<"unsettled">): void {
  const { store, state: { follower }, ctx } = step;
  const { version, keys } = message;
  if (store?.data.group?.version !== version || follower === undefined) return;
  const { settled } = upkeepOf(step);
  settled.set(ctx.from, keys.length === 0 ? version : 0);
  const isOver = !store.data.group.isSettled &&
    [ctx.self, ...othersOf(step)].every((agent) => settled.get(agent) === version);
  if (keys.length > 0 || isOver) ctx.sendTo(follower.agent, message);
}

const noSnapshot =
  "Its copy of the store counts only after a snapshot, and the box cannot write one. Its log says why";

/** What `ovid status` shows of the store. */
export function storeStatus(step: GroupStep): AgentFindings {
  const { store } = step;
  if (store === undefined) return {};
  const { damage, refusal, group, sweep, snapshot } = store.data;
  const { copying } = upkeepOf(step);
  const missing = store.data.missingUpgrade();
  const fault = damage ?? missing?.message ?? refusal ?? store.incoming?.refusal ??
    (snapshot.requested === "failed" ? noSnapshot : undefined);
  const copied = store.isKeyed
    ? `the entities (${store.incoming?.entities.size ?? 0} of ${copying?.entities})`
    : "the store";
  return {
    ...fault !== undefined && { storeFault: fault },
    ...(store.data.isStopped || missing !== undefined) && { ready: false },
    // A copy is not ready before its snapshot, since a restart or a backup may find only the old
    // store.
    ...snapshot.requested !== "none" && { ready: false, needs: "a snapshot of its copy" },
    ...copying?.needsRows && { ready: false, needs: `a copy of ${copied}` },
    ...group !== undefined && group.unsettled > 0 && { unsettled: group.unsettled },
    ...sweep?.status,
  };
}
