// The case `gobby-far`: Gobby with its default times, in regions that are up to 300 ms apart. It
// elects a master and keeps it, and does so again after the loss of any box.

import { gobbyLimits } from "../../../agents/gobby/machine/limits.ts";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { pick } from "../../../core/random.ts";
import { defineScenario, type Scenario, type Sizes, type Stage } from "../../search/scenario.ts";
import { LeaseWatch } from "../lease/judge.ts";
import { runSteps, type ScenarioScript } from "../steps.ts";
import { boxOf, namesOf } from "../suite.ts";
import { gobbyAgents, gobbyGrid } from "./grid.ts";
import { GobbyJudge } from "./judge.ts";
import { GobbyLog } from "./log.ts";
import { gobbyStage } from "./stage.ts";
import { GobbyUser } from "./user.ts";

const sizes = {
  /** 0 for 3 servers, 1 for 5. */
  wide: [0, 1],
  regions: [2, 5],
  /** The round trip between two regions, in tenths of the longest. */
  distance: [1, 10],
} as const;

type FarStage = Stage<keyof typeof sizes>;

const roundTripMsMax = 300;
const leaseMs = 1000;

function grid({ wide }: Sizes<"wide">, isFirst: boolean) {
  return gobbyGrid({
    servers: 3 + 2 * wide,
    clients: 1,
    engine: "paxos_member",
    isFirst,
    server: { leaseMs, maxLeaseMs: leaseMs },
    replica: { idleMs: leaseMs / 4 },
  });
}

/** Assigns the boxes to the regions in turn, and delays all mail between regions. */
function spreadOverRegions({ world, sizes: { regions, distance } }: FarStage): void {
  const regionOf = new Map(world.grid.boxes.map((box, index) => [box, index % regions]));
  world.intercept(({ from, to }, release) => {
    if (regionOf.get(from) === regionOf.get(to)) return false;
    world.at(world.now + roundTripMsMax * distance / 10 / 2, release);
    return true;
  });
}

function* steps(stage: FarStage, nodes: readonly string[], user: GobbyUser): ScenarioScript {
  const { world, random, violated } = stage;
  const watch = new LeaseWatch(stage, { nodes, maxLeaseMs: leaseMs, clockDriftPpm: 10_000 });
  function* serve(): ScenarioScript {
    yield { what: "a master", withinMs: 5000, reached: () => watch.owner(nodes) !== undefined };
    user.want(1);
    yield { what: "an increment", withinMs: 20_000, reached: () => user.done };
    const { acquired } = watch;
    user.want(3);
    yield { what: "more increments", withinMs: 20_000, reached: () => user.done };
    if (watch.acquired !== acquired) violated("the master lost its lease without a fault");
  }
  yield* serve();
  const killed = random() < 0.5 ? watch.owner(nodes) : pick(random, nodes);
  world.crash(boxOf(killed ?? ""), "written");
  yield* serve();
}

export const farCase: Scenario = defineScenario({
  name: "gobby-far",
  doc: "Gobby at round trips of up to 300 ms: a client counts, before and after a box is killed.",
  sizes,
  grid: (sizes) => grid(sizes, true),
  laterGrid: (sizes) => grid(sizes, false),
  definitions: gobbyAgents({}, gobbyLimits),
  spares: faultNames,
  safetyMs: [120_000, 120_000],
  play(stage) {
    const servers = 3 + 2 * stage.sizes.wide;
    const gobby = gobbyStage(stage, { servers, clients: 1, driftPpm: 0 });
    const judge = new GobbyJudge({ ...gobby, maxLeaseMs: leaseMs });
    const log = new GobbyLog({ ...gobby, happened: (happened) => judge.happened(happened) });
    const habits = { locks: 1, keys: 1, turns: 0, think: () => 0, onlyCounts: true };
    const user = new GobbyUser({ ...gobby, ...habits, judge, log, name: "c1", box: boxOf("c1") });
    spreadOverRegions(stage);
    const isDone = runSteps(stage.world, 10, steps(stage, namesOf("s", servers), user));
    return {
      committed: () => user.committed,
      done() {
        log.catchUp();
        return isDone();
      },
      conclude: () => judge.conclude(),
    };
  },
  sometimes: ["note.gobby.serves", "owner killed"],
});
