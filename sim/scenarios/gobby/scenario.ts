// The scenario `gobby`: servers, of which one at a time is the master; a replica group that keeps
// their state and is reconfigured during the run; and users who lock, count, put, get and watch.
// Anything may go wrong, except that clocks do not jump and that a quorum of the group keeps its
// disks.

import { gobbyLimits } from "../../../agents/gobby/machine/limits.ts";
import { driftClocks, driftsPpm } from "../lease/scenario.ts";
import { boxOf, commonFaults, namesOf } from "../suite.ts";
import type { GobbyOperation } from "../../../agents/gobby/machine/operation.ts";
import type { GobbyView } from "../../../agents/gobby/machine/state.ts";
import type { GobbyRules } from "../../../agents/gobby/rules.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import {
  deriveSeed,
  pick,
  type Random,
  randomInteger,
  seededRandom,
} from "../../../core/random.ts";
import { checkLinearizable, verdictLines } from "../../checker/linearizable.ts";
import { kvModel } from "../../checker/model.ts";
import {
  defineScenario,
  type Exposure,
  type Scenario,
  type Sizes,
  type Stage,
} from "../../search/scenario.ts";
import { foundersOf, gobbyAgents, gobbyGrid, gobbyGroup, type GobbyParts } from "./grid.ts";
import { GobbyJudge } from "./judge.ts";
import { GobbyLocks, lockModel } from "./locks.ts";
import { GobbyLog } from "./log.ts";
import { GobbyReads } from "./reads.ts";
import { type GobbyStage, gobbyStage } from "./stage.ts";
import { GobbyMessages } from "./messages.ts";
import { GobbyTimes } from "./times.ts";
import { GobbyUser } from "./user.ts";
import { lengthsOfSize, lineSizes, watchLines } from "../group/line_watch.ts";
import { groupTimes } from "../group/scenario.ts";
import { paceOf } from "../../workload/typist.ts";

const sizes = {
  /** 0 for 3 servers, 1 for 5, not counting those of the spares. */
  wide: [0, 1],
  spares: [0, 2],
  reconfigurations: [0, 3],
  /**
   * How the voters for the lease change when a box restarts: 0 not at all, 1 a spare is added, 2
   * one is removed.
   */
  seats: [0, 2],
  /** 0 for Viewstamped Replication, 1 for Multi-Paxos. */
  engine: [0, 1],
  clients: [1, 5],
  turns: [1, 20],
  locks: [1, 2],
  keys: [1, 3],
  lease: [30, 200],
  session: [100, 500],
  retry: [5, 60],
  deadline: [300, 3000],
  refresh: [20, 300],
  checkpoint: [5, 60],
  drift: [0, 3],
  /** With 0, every read goes through the log; otherwise the master reads its local replica. */
  reads: [0, 7],
  fresh: [5, 100],
  line: lineSizes,
  /**
   * With 0, deadlines are short and sessions long, so that clients give up during outages that
   * their sessions survive.
   */
  patience: [0, 3],
  /**
   * How often a user's machine is suspended. From 2 on, each pause of any machine is a suspension,
   * too.
   */
  suspensions: [0, 3],
  /** The servers remember this many clients more than the grid has; 0 leaves the default limit. */
  remembered: [0, 2],
} as const;

type GobbySizes = Sizes<keyof typeof sizes>;

/** How many increments each user must complete once the faults are over. */
const incrementsAfterFaults = 2;

/**
 * The operations that users can request. The others are sent by their clients and by the master.
 */
const operations: readonly GobbyOperation["kind"][] = [
  "get",
  "range",
  "put",
  "delete",
  "deleteRange",
  "transaction",
  "events",
  "compact",
  "acquire",
  "release",
  "getLock",
  "getSession",
  "closeSession",
  "status",
];

/** A short history of events, so that slow watches find theirs compacted. */
const limits = { ...gobbyLimits, historyEvents: 96 };

const serversOf = ({ wide, spares }: GobbySizes) => namesOf("s", 3 + 2 * wide + spares);

/**
 * How many servers vote for the lease, according to a box that starts for the first time, or
 * restarts.
 */
function seatedOf(sizes: GobbySizes, isFirst: boolean, reseated: number): number {
  const all = serversOf(sizes).length;
  const isFewer = sizes.seats !== 0 && isFirst === (sizes.seats === 1);
  return isFewer ? all - Math.min(reseated, sizes.spares) : all;
}

function sessionMsOf({ patience, session }: GobbySizes): number {
  return patience > 0 ? session : 10 * session;
}

function deadlineMsOf({ patience, deadline }: GobbySizes): number {
  return patience > 0 ? deadline : Math.ceil(deadline / 6);
}

function grid(sizes: GobbySizes, isFirst: boolean, { reseated = 1, leaseMs }: GobbyParts) {
  const clockDriftPpm = driftsPpm[sizes.drift] ?? 0;
  return gobbyGrid({
    servers: serversOf(sizes).length,
    spares: sizes.spares,
    seated: seatedOf(sizes, isFirst, reseated),
    hasAdministrator: true,
    clients: sizes.clients,
    engine: sizes.engine === 0 ? "vr_replica" : "paxos_member",
    isFirst,
    readsLocally: sizes.reads > 0,
    replica: {
      checkpointOperations: sizes.checkpoint,
      keepOperations: sizes.checkpoint,
      idleMs: Math.floor(sizes.lease / 4),
      ...leaseMs !== undefined && { leaseMs },
      clockDriftPpm,
    },
    group: { retryMs: sizes.retry, deadlineMs: 300 },
    server: {
      leaseMs: sizes.lease,
      maxLeaseMs: sizes.lease,
      roundMs: 60,
      retryMs: 10,
      clockDriftPpm,
      restMs: 2 * sizes.lease,
      watchMs: 5000,
      freshMs: sizes.fresh,
    },
    client: {
      sessionTtlMs: sessionMsOf(sizes),
      retryMs: sizes.retry,
      retryMsMax: 4 * sizes.retry,
      deadlineMs: deadlineMsOf(sizes),
      refreshMs: sizes.refresh,
      clockDriftPpm,
    },
  });
}

function exposure(sizes: GobbySizes): Exposure {
  const servers = serversOf(sizes).map(boxOf);
  const users = namesOf("c", sizes.clients).map(boxOf);
  const founders = foundersOf(sizes);
  return {
    victims: [...servers, ...servers, ...users],
    disks: { boxes: founders.boxes, max: founders.boxes.length - founders.size },
    // With all spares added, this quorum is also a majority of the servers, which vote for the
    // lease.
    quorum: founders,
    ambushes: [
      "append",
      "sync",
      "lease.acquired",
      "gobby.term_begun",
      "gobby.serves",
      "gobby.watch_resumed",
      "gobby.repeated",
      "gobby.session_jeopardy",
      "gobby.lease_read",
      "lease.renewed",
      "vr.reconfigured",
      "vr.epoch_learned",
      "paxos.reconfigured",
    ],
    // Cut each new master off from the servers but not from clients, which it must not answer once
    // its lease is over.
    chase: { at: "gobby.serves", from: servers },
    suspends: sizes.suspensions > 1,
  };
}

/** Suspends users' machines, half of the time for longer than a session lasts. */
function suspendUsers(
  { world, sizes, safetyMs, count }: Stage<keyof GobbySizes>,
  boxes: readonly string[],
  isOver: () => boolean,
): void {
  const random = seededRandom(deriveSeed(world.seed, "suspensions"));
  for (let left = sizes.suspensions; left > 0; left--) {
    const box = pick(random, boxes) ?? "";
    const forMs = randomInteger(random, 1, 2 * sessionMsOf(sizes));
    world.at(randomInteger(random, 0, safetyMs), () => {
      if (isOver() || !world.isUp(box) || world.isPaused(box)) return;
      count("user suspended");
      world.suspend(box);
      world.at(world.now + forMs, () => {
        if (world.isUp(box) && world.isPaused(box)) world.resume(box);
      });
    });
  }
}

/** Starts all judges, and returns those that the users and the final checks need. */
function startJudges(stage: GobbyStage, sizes: GobbySizes, rules: GobbyRules | undefined) {
  const judge = new GobbyJudge({ ...stage, maxLeaseMs: sizes.lease, rules });
  const locking = new GobbyLocks();
  const deadlineMs = deadlineMsOf(sizes);
  const times = new GobbyTimes({ ...stage, deadlineMs, refreshMs: sizes.refresh });
  const log = new GobbyLog({
    ...stage,
    happened(happened) {
      judge.happened(happened);
      locking.happened(happened);
      const { event } = happened;
      if (event.kind === "sessionEnded" && event.how === "expired") times.expired(event.session);
    },
    undone: (event) => judge.undone(event),
  });
  judge.watchSessions(log);
  new GobbyReads({ ...stage, log });
  new GobbyMessages({ ...stage, log });
  return { judge, locking, log };
}

/** Checks that every confirmed increment has happened, and none that was not requested. */
function judgeCounters(
  { sizes, violated }: Stage<keyof GobbySizes>,
  judge: GobbyJudge,
  users: readonly GobbyUser[],
): void {
  const total = namesOf("counter", sizes.locks)
    .reduce((all, key) => all + judge.increments(key), 0);
  const least = sumOver(users, ({ incremented }) => incremented);
  const most = least + sumOver(users, ({ unsure, lostWrites }) => unsure + lostWrites);
  if (total < least || total > most) {
    violated(`counters were increased ${total} times, expected ${least} to ${most}`);
  }
}

function sumOver(users: readonly GobbyUser[], of: (user: GobbyUser) => number): number {
  return users.reduce((all, user) => all + of(user), 0);
}

function play(stage: Stage<keyof GobbySizes>, rules: GobbyRules | undefined) {
  const { world, sizes, random, safetyMs } = stage;
  const servers = serversOf(sizes);
  const driftPpm = driftsPpm[sizes.drift] ?? 0;
  const { group, requireEqual } = gobbyGroup(stage);
  watchLines(stage);
  const gobby = gobbyStage(stage, { servers: servers.length, clients: sizes.clients, driftPpm });
  const boxes = gobby.users.map(boxOf);
  const { judge, locking, log } = startJudges(gobby, sizes, rules);
  const users = gobby.users.map((name) =>
    new GobbyUser({
      ...gobby,
      name,
      box: boxOf(name),
      log,
      judge,
      locking,
      locks: sizes.locks,
      keys: sizes.keys,
      turns: sizes.turns,
      think: paceOf(random, sizes.turns, safetyMs),
      onlyCounts: false,
    })
  );
  driftClocks(stage, driftPpm);
  let over = false;
  suspendUsers(stage, boxes, () => over);
  return {
    committed: () => sumOver(users, ({ committed }) => committed),
    done() {
      log.catchUp();
      return group.done && users.every(({ done }) => done);
    },
    mayLose: (box: string) => group.mayLose(box),
    core: (random: Random) => group.core(random),
    healed(core: readonly string[]) {
      over = true;
      group.healed(core);
      for (const name of servers) {
        const box = boxOf(name);
        // Crash a server that would stay paused for ever, so that it counts as dead.
        if (!core.includes(box) && world.isUp(box) && world.isPaused(box)) world.crash(box);
      }
      for (const user of users) user.want(incrementsAfterFaults);
    },
    bridged: () => group.bridged(),
    model: kvModel,
    converged: () =>
      group.agrees && users.every(({ caughtUp }) => caughtUp) &&
      isSettled(log.state, (session) =>
        boxes.some((box) => gobby.clientOn(box)?.session.number === session)),
    conclude() {
      requireEqual();
      judge.conclude();
      judgeLocks(locking, stage);
      for (const user of users) user.judgeEnded();
      judgeCounters(stage, judge, users);
    },
  };
}

/**
 * Whether everything that must end by itself has ended: locks whose users have released them or
 * given up, lock-delays, keys with a time to live, and sessions that no client relies on.
 */
function isSettled(
  { locks, entries, sessions }: GobbyView,
  isInUse: (session: number) => boolean,
): boolean {
  return locks.size === 0 && [...sessions.keys()].every(isInUse) &&
    [...entries.values()].every(({ ttlMs }) => ttlMs === null);
}

/** Limits the check of one run's locks to much less than a second. */
const lockLimits = { stepsMax: 1_000_000, configurationsMax: 100_000, shrinkStepsMax: 100_000 };

function judgeLocks(
  locking: GobbyLocks,
  { count, violated, unjudged }: Stage<keyof GobbySizes>,
): void {
  const verdict = checkLinearizable(locking.calls(), lockModel, lockLimits);
  if (verdict.kind === "linearizable") return count("locks judged");
  const what = ["Of locks:", ...verdictLines(verdict)].join("\n");
  if (verdict.kind !== "unknown") violated(what);
  count("locks too hard to judge");
  unjudged?.(what);
}

/**
 * Makes the scenario `gobby` from the given parts.
 *
 * @param parts Tests break one of them, to check that it is caught.
 */
export function gobbyScenarioOf(parts: GobbyParts): Scenario {
  // Runs share their definitions, or V8 would have to compile and optimize new ones for each run.
  const made = new Map<string, AgentDefinition[]>();
  return defineScenario({
    name: "gobby",
    doc: "Gobby's locks, keys, sessions and watches: one master, fenced writes, nothing missed.",
    sizes,
    grid: (sizes) => grid(sizes, true, parts),
    laterGrid: (sizes) => grid(sizes, false, parts),
    definitions: gobbyAgents(parts, limits),
    definitionsFor({ line, clients, remembered }) {
      const own = remembered === 0 ? limits : { ...limits, clients: clients + remembered };
      const make = () => gobbyAgents(parts, own, lengthsOfSize(line));
      return made.getOrInsertComputed(`${line} ${own.clients}`, make);
    },
    exposure,
    // Leases and sessions assume that clocks never jump. The size `drift` sets the drift, in place
    // of the fault.
    spares: ["jump", "drift"],
    ...groupTimes,
    play: (stage) => play(stage, parts.rules),
    sometimes: [
      ...operations.map((kind) => ({ mark: `answered.${kind}`, share: 1 / 20 })),
      "master changed",
      "session expired with a lock",
      "wait granted after an expiry",
      { mark: "fenced write refused", share: 1 / 40 },
      { mark: "compacted watch", share: 1 / 30 },
      "one-shot watch told",
      "locks judged",
      "concurrent calls",
      "watch resumed at another master",
      "old read of what was told to be past",
      "user suspended",
      "fault.pause.suspended",
      { mark: "fault.freeze", share: 1 / 16 },
      "note.gobby.lease_read",
      "note.gobby.replica_behind",
      { mark: "note.gobby.deposed", share: 1 / 150 },
      "note.gobby.repeated",
      "note.gobby.session_jeopardy",
      "note.gobby.session_lost",
      { mark: "session outlived a call's deadline", share: 1 / 30 },
      "note.vr.reconfigured",
      "note.paxos.reconfigured",
      "fault.lostDisk",
      { mark: "taken in again after a lost disk", share: 1 / 30 },
      "served by the box of a spare",
      "broken link",
      "quorum.gone",
      ...commonFaults,
    ],
  });
}

export const gobbyScenario: Scenario = gobbyScenarioOf({});
