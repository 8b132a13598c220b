// The scenario `lease`: nodes compete for a lease, and users make them acquire and release it.
// There must be at most one owner at any true time, whatever goes wrong, as long as clocks do not
// jump.

import { mostOf } from "../../workload/replicated.ts";
import { boxOf, commonFaults, gridOf, namesOf } from "../suite.ts";
import { leaseNode } from "../../../agents/lease/node.ts";
import { leaseRules } from "../../../agents/lease/rules.ts";
import { pick, randomInteger } from "../../../core/random.ts";
import {
  defineScenario,
  type Exposure,
  type Play,
  type Scenario,
  type Sizes,
  type Stage,
} from "../../search/scenario.ts";
import type { World } from "../../world/world.ts";
import type { WorldEvent } from "../../world/event.ts";
import { LeaseWatch } from "./judge.ts";
import { pauseMsMax } from "../../../agents/lease/proposer.ts";
import { type AwaitedCondition, late, type ScenarioScript } from "../steps.ts";

/**
 * The drift of clocks, indexed by the size `drift`. The maximum is far more than that of real
 * clocks, to expose bugs.
 */
export const driftsPpm = [0, 10_000, 50_000, 100_000] as const;

const sizes = {
  nodes: [3, 7],
  /** How many nodes want the lease from their start. */
  contenders: [2, 7],
  lease: [20, 200],
  /** By how many ms the maximum lease is longer than the lease. */
  spare: [0, 50],
  /**
   * When the owner renews, in percent of the lease. In some runs that is too late, so all nodes
   * compete for each lease.
   */
  renew: [20, 110],
  round: [10, 300],
  /**
   * The pause before a retry, in ms. It must exceed a round on healthy links, or rivals block each
   * other again and again.
   */
  retry: [8, 30],
  requests: [0, 60],
  drift: [0, 3],
  /** Whether pauses suspend machines. */
  suspends: [0, 1],
} as const;

type LeaseSizes = Sizes<keyof typeof sizes>;

/** The longest latency of mail in any fault profile. */
const latencyMsMax = 4000;

/**
 * The times of a lease, in milliseconds of the nodes' clocks, and by how much those may be wrong.
 */
function timesOf({ lease, spare, round, retry, drift }: LeaseSizes) {
  return {
    leaseMs: lease,
    maxLeaseMs: lease + spare,
    roundMs: round,
    retryMs: retry,
    clockDriftPpm: driftsPpm[drift] ?? 0,
  };
}

/**
 * Whether the nodes claim at every start that it is their first. A quarter of all runs do so, and
 * it must do no harm.
 */
const claimsNew = ({ spare }: LeaseSizes): boolean => spare % 4 === 3;

function leaseGrid(sizes: LeaseSizes) {
  const nodes = namesOf("n", sizes.nodes);
  const renewMs = Math.ceil(sizes.lease * sizes.renew / 100);
  return gridOf(nodes, (id) => {
    const wants = nodes.indexOf(id) < sizes.contenders;
    const attrs = { nodes, ...timesOf(sizes), renewMs, wants, bootstrap: claimsNew(sizes) };
    return { type: "lease_node", box: boxOf(id), attrs };
  });
}

function exposure(sizes: LeaseSizes): Exposure {
  return {
    quorum: mostOf(namesOf("n", sizes.nodes).map(boxOf)),
    ambushes: [
      "lease.accepted",
      "lease.acquired",
      "lease.renewed",
      "lease.expired",
      "lease.released",
    ],
    suspends: sizes.suspends === 1,
  };
}

/**
 * Schedules pairs of requests: a node, mostly the owner, releases the lease, and after a pause asks
 * for it again.
 */
function typeRequests(
  { world, random, sizes, safetyMs }: Stage<keyof LeaseSizes>,
  watch: LeaseWatch,
): void {
  const agents = namesOf("n", sizes.nodes);
  for (let request = 0; request < sizes.requests; request++) {
    const drawn = pick(random, agents) ?? "n1";
    const atMs = randomInteger(random, 0, Math.floor(safetyMs));
    const pauseMs = randomInteger(random, 0, random() < 0.5 ? 5 : sizes.lease);
    const isOwner = random() < 0.8;
    world.at(atMs, () => {
      const agent = isOwner ? watch.owner(agents) ?? drawn : drawn;
      world.line(agent, "release");
      world.at(atMs + pauseMs, () => world.line(agent, "acquire"));
    });
  }
}

/**
 * Makes the rivals of a new owner release and try again, so that their releases reach acceptors
 * that hold the owner's lease.
 */
function withdrawRivals({ world, safetyMs }: Stage<keyof LeaseSizes>, watch: LeaseWatch): void {
  world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "lease.acquired") return;
    if (world.now > safetyMs) return;
    world.at(world.now, () => {
      for (const [box, agent] of watch.agents) {
        if (box === event.box || watch.lease(agent)?.proposer.attempt === undefined) continue;
        for (const line of ["release", "acquire"]) world.line(agent, line);
      }
    });
  });
}

/** Lets clocks drift, in half of all runs by as much as they may. Returns the drift of each box. */
export function driftClocks({ world, random }: Stage<never>, ppmMax: number): Map<string, number> {
  const isAtBound = random() < 0.5;
  const drifts = new Map<string, number>();
  for (const box of world.grid.boxes) {
    const sign = random() < 0.5 ? 1 : -1;
    const ppm = sign * (isAtBound ? ppmMax : randomInteger(random, 0, ppmMax));
    world.driftClock(box, ppm);
    drifts.set(box, ppm);
  }
  return drifts;
}

/**
 * Lets clocks drift, and counts the worst case: an owner with the slowest clock while another clock
 * is the fastest.
 */
function drift(stage: Stage<never>, ppmMax: number): void {
  const drifts = driftClocks(stage, ppmMax);
  stage.world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "lease.acquired") return;
    const isSlow = ppmMax > 0 && drifts.get(event.box) === -ppmMax;
    if (isSlow && [...drifts.values()].includes(ppmMax)) stage.count("drift at the bound");
  });
}

/**
 * Calls `arrived` once every message that is now in flight has arrived or was lost. Such a message
 * may be arbitrarily late, and delays later ones on its link.
 */
function awaitMail({ world }: Pick<Stage<keyof LeaseSizes>, "world">, arrived: () => void): void {
  const { sent, delivered, lost, cut, down, unsent } = world.mail;
  let left = sent - delivered - lost - cut - down - unsent;
  const { nowUs } = world;
  const onEvent = (event?: WorldEvent) => {
    if (event?.kind === "mail" && event.sentAtUs <= nowUs) left--;
    else if (event !== undefined) return;
    if (left !== 0) return;
    left = -1;
    // A message that a crash kept from being sent still blocks its link for as long as it would
    // have taken.
    if (unsent === 0) arrived();
    else world.at(Math.max(world.now, nowUs / 1000 + latencyMsMax), arrived);
  };
  world.observe(onEvent);
  onEvent();
}

export const leaseScenario: Scenario = defineScenario({
  name: "lease",
  doc: "PaxosLease: at most one owner at any true time, and a new one soon after one is killed.",
  sizes,
  grid: leaseGrid,
  definitions: [leaseNode],
  exposure,
  // Like every lease, PaxosLease assumes that clocks do not jump. An acceptor whose clock jumps
  // forward ends a lease that its owner relies on, and no bound on the drift covers that. The size
  // `drift` sets the drift in place of the fault, since the nodes must be told its bound.
  spares: ["jump", "drift"],
  // Some messages are so late that their sender has acquired another lease by then.
  late: { share: 0.05, minUs: 1_000, maxUs: 100_000 },
  play: playLease,
  sometimes: [
    "note.lease.acquired",
    "note.lease.renewed",
    "note.lease.expired",
    "note.lease.released",
    "note.lease.preempted",
    "owner killed",
    "owner in the minority",
    "restarted acceptor sat out",
    "drift at the bound",
    "quorum.gone",
    ...commonFaults,
    "fault.pause.suspended",
  ],
});

function playLease(stage: Stage<keyof LeaseSizes>): Play {
  const { world, sizes } = stage;
  const times = timesOf(sizes);
  const watch = new LeaseWatch(stage, {
    ...times,
    nodes: namesOf("n", sizes.nodes),
    bootstrap: claimsNew(sizes),
  });
  const { agents } = watch;
  let isDone = () => false;
  drift(stage, times.clockDriftPpm);
  typeRequests(stage, watch);
  if (sizes.requests > 0) withdrawRivals(stage, watch);
  return {
    committed: () => watch.acquired,
    done: () => isDone(),
    healed(core) {
      // Crash a node that would stay paused for ever, so that messages to it no longer count as in
      // flight.
      for (const box of agents.keys()) {
        if (!core.includes(box) && world.isUp(box) && world.isPaused(box)) world.crash(box);
      }
      const nodes = [...agents].filter(([box]) => core.includes(box)).map(([, agent]) => agent);
      // Wait a moment first: boxes that restart now send at this very time, and their messages
      // would pass for earlier ones.
      const steps = stepsAfterFaults(world, watch, times, sizes.nodes, nodes);
      const beginSteps = () => {
        isDone = runStepsByEvents(stage, steps);
      };
      world.at(world.now + 1.037, () => awaitMail(stage, beginSteps));
    },
  };
}

/**
 * How many rounds a node may need to win a free lease. A round is the longest attempt, plus the
 * time until every node has had its turn. One is enough from a clean start, as cases.ts shows;
 * after the faults, nodes may begin in each other's way, and only chance separates them.
 */
const roundsMax = 2;

/**
 * What a lease must do once the faults are over: have an owner; have another one when it is killed;
 * let the killed node vote again after its restart; have another owner after a release.
 *
 * @param agents The nodes on healed boxes. `nodes` is the number of all nodes.
 */
function* stepsAfterFaults(
  world: World,
  watch: LeaseWatch,
  { leaseMs, maxLeaseMs, roundMs, retryMs, clockDriftPpm }: ReturnType<typeof timesOf>,
  nodes: number,
  agents: readonly string[],
): ScenarioScript {
  // The true time that the slowest clock takes for `ms`, plus the rounds that a node needs to win.
  const within = (ms: number) =>
    (ms + roundsMax * (roundMs + nodes * retryMs)) / (1 - clockDriftPpm / 1_000_000);
  const owner = () => watch.owner(agents);
  const acquire = () => agents.forEach((agent) => world.line(agent, "acquire"));
  acquire();
  yield {
    what: "an owner",
    // After the faults, some nodes may still be in the longest pause after a failed attempt.
    withinMs: within(maxLeaseMs + pauseMsMax(retryMs)),
    reached: () => owner() !== undefined,
  };
  const isSpare = agents.length > leaseRules.majority(nodes);
  const killed = owner();
  if (killed !== undefined) {
    world.crash(boxOf(killed), "written");
    // Restart the killed node at once if the majority needs it. It has forgotten everything.
    if (!isSpare) world.at(world.now + 1, () => world.start(boxOf(killed)));
  }
  yield {
    what: "a new owner after the old one was killed",
    // A majority that needs the killed node has to wait until it votes again.
    withinMs: within(isSpare ? leaseMs : maxLeaseMs),
    reached: () => owner() !== undefined && !(isSpare && owner() === killed),
  };
  if (isSpare && killed !== undefined) world.start(boxOf(killed));
  yield {
    what: "the one that was killed to vote again",
    // The owner renews within a lease, and it may lose its lease in the meantime.
    withinMs: within(maxLeaseMs + 2 * leaseMs),
    reached: () => killed === undefined || watch.takesPart(killed),
  };
  const releasing = owner();
  // The node that restarted does not know that it should compete for the lease.
  acquire();
  if (releasing !== undefined) world.line(releasing, "release");
  yield {
    what: "a new owner after the old one has released the lease",
    withinMs: within(0),
    reached: () => owner() !== undefined && owner() !== releasing,
  };
}

/**
 * Runs the steps, testing each one's condition after every event. Returns a function that tells
 * whether all are done.
 */
function runStepsByEvents(
  { world, count }: Stage<keyof LeaseSizes>,
  steps: ScenarioScript,
): () => boolean {
  let awaited: AwaitedCondition | undefined;
  let ended = false;
  // Take the next step in an event of its own, since an observer may be called in the middle of a
  // box's step.
  const goOn = () =>
    world.at(world.now, () => {
      const next = awaited = steps.next().value ?? undefined;
      ended = next === undefined;
      if (next === undefined) return;
      world.at(world.now + next.withinMs, () => {
        if (awaited === next) throw late(next);
      });
    });
  world.observe(() => {
    if (!awaited?.reached()) return;
    count(`told: ${awaited.what}`);
    awaited = undefined;
    goOn();
  });
  goOn();
  return () => ended;
}
