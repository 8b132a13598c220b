// Learns the timers and the peers of a user's protocol from one short run. Its boxes first run
// undisturbed, and are then cut off from each other, so that the timers for failures are set too.
// Nothing in that run is judged, so it may have a fault that the grid rules out.

import { faultNames } from "../../core/config/fault_kinds.ts";
import { mapValues } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { majorityOf } from "../../core/grid/majority.ts";
import type { AgentId } from "../../core/id.ts";
import type { QuorumGroup } from "../faults/churn_steps.ts";
import { octaveOf, type ProtocolProfile } from "../search/protocol.ts";
import { runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { muted } from "../world/ambient.ts";
import type { World } from "../world/world.ts";
import type { Workload } from "../workload/workload.ts";
import { peersIn } from "./quorum_advice.ts";
import type { TimedAgents } from "./timer_marks.ts";

/** The probe's clients spread their requests over this time. */
const clientsMs = 1000;

/** The probe partitions all boxes after this many events, or after this time. */
const cutAfter = { events: 400, ms: 30 * 60_000 };

/** The probe ends after this many events, or after this time. */
const endAfter = { events: 2000, ms: 60 * 60_000 };

/** The most boxes that the events of `cutAfter` and `endAfter` suit. More use them up by starting. */
const usualBoxesMax = 50;

/**
 * How many different octaves of one timer's durations are recorded. Later ones may come from an
 * unbounded backoff.
 */
const octavesMax = 2;

/**
 * Runs the probe, and returns the timers and peers that it has seen.
 *
 * @param grid The agents of the file, without the clients.
 */
export function probeProtocol(
  scenario: Scenario,
  workload: Workload,
  grid: Grid,
  agents: TimedAgents,
): Omit<ProtocolProfile, "hasOwnLiveness"> {
  /** For each kind of timer, the longest length in each octave. */
  const timers = new Map<string, Map<number, number>>();
  const talking = new Set<string>();
  const peerTypes = new Set<string>();
  let crossesBoxes = false;
  let eventsPerMs: number | undefined;
  const scale = Math.ceil(grid.boxes.length / usualBoxesMax);
  // The partition is an event for each link.
  const eventsMax = scale * endAfter.events + (scale > 1 ? grid.boxes.length ** 2 : 0);

  function noteTimer(agent: AgentId, name: string, ms: number): void {
    const type = agents.get(agent)?.type;
    if (type === undefined) return;
    const lengths = timers.getOrInsertComputed(`${type} ${name}`, () => new Map());
    const known = lengths.get(octaveOf(ms));
    if (known === undefined && lengths.size === octavesMax) return;
    lengths.set(octaveOf(ms), Math.max(ms, known ?? 0));
  }

  function watch(world: World): void {
    const cutAll = () => {
      if (eventsPerMs !== undefined) return;
      eventsPerMs = world.transcript.events / Math.max(world.now, 1);
      for (const a of grid.boxes) for (const b of grid.boxes) if (a < b) world.cut(a, b);
    };
    world.handlers.observeTimers({ set: noteTimer });
    world.at(cutAfter.ms, cutAll);
    world.observe((event) => {
      if (world.transcript.events === scale * cutAfter.events) world.at(world.now, cutAll);
      if (event.kind !== "mail" || event.from === event.to) return;
      const [from, to] = [event.envelope.from, event.envelope.to].map((id) => grid.agents.get(id));
      crossesBoxes ||= from !== undefined && to !== undefined;
      if (from === undefined || from.type !== to?.type) return;
      talking.add(from.type);
      peerTypes.add(event.envelope.message.type);
    });
  }

  const { protocol: _, ...plain } = scenario;
  const probe: Scenario = {
    ...plain,
    safetyMs: [endAfter.ms, endAfter.ms],
    livenessMs: 1,
    play: (stage) => workload.play({ ...stage, safetyMs: clientsMs }),
  };
  const changes = { without: faultNames, sizes: mapValues(scenario.sizes, ([, most]) => most) };
  muted(() => runScenario(probe, 0n, { changes, world: watch, eventsMax, brief: true }));
  return {
    // If no message passes between the grid's boxes, no timer can be waiting for one.
    timersMs: !crossesBoxes ? [] : [...timers.values()].flatMap((lengths) => [...lengths.values()]),
    eventsPerMs: eventsPerMs ?? 0,
    peerTypes: [...peerTypes],
    peers: clusterOf(grid, talking, scenario.exposure?.(changes.sizes).victims ?? grid.boxes),
  };
}

/**
 * The cluster for churn. Its voters are the largest set of peers that have talked, and its servers
 * also include the other boxes that may fail.
 */
function clusterOf(
  grid: Grid,
  talking: ReadonlySet<string>,
  victims: readonly string[],
): QuorumGroup | undefined {
  const [voters] = [...peersIn(grid)].filter(([type]) => talking.has(type))
    .map(([, ids]) => [...new Set(ids.flatMap((id) => grid.agents.get(id as AgentId)?.box ?? []))])
    .sort((a, b) => b.length - a.length);
  if (voters === undefined) return undefined;
  return {
    servers: [...new Set([...voters, ...victims])],
    quorum: { boxes: voters, size: majorityOf(voters.length) },
  };
}
