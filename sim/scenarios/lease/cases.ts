// A lease of three, five and seven nodes in four cases that do not depend on the seed: there are no
// faults; the owner is killed; it is killed and restarts; and the same while one in five messages
// is lost in each direction. Each has an exact verdict.

import { leaseNode } from "../../../agents/lease/node.ts";
import { mostOf } from "../../workload/replicated.ts";
import { boxOf, gridOf, namesOf } from "../suite.ts";
import { runSteps, type ScenarioScript } from "../steps.ts";
import { defineScenario, type Scenario, type Stage } from "../../search/scenario.ts";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { LeaseWatch } from "./judge.ts";

const times = {
  leaseMs: 300,
  maxLeaseMs: 300,
  renewMs: 100,
  roundMs: 30,
  retryMs: 10,
  clockDriftPpm: 10_000,
};

/**
 * How many rounds a takeover may take. A round is the longest attempt, plus the time until every
 * node has had its turn. In the lossy case most attempts fail.
 */
const rounds = { lossless: 1, lossy: 20 } as const;

/** How long the owner must stay the same at the end of a case. */
const quietMs = 10 * times.leaseMs;

interface Case {
  readonly doc: string;
  readonly kills?: true;
  readonly restarts?: true;
  /** The share of messages that is lost on each link. */
  readonly loss?: number;
}

const cases: Readonly<Record<string, Case>> = {
  normal: { doc: "one gets the lease and keeps it" },
  kill: { doc: "the owner is killed, and another one follows", kills: true },
  restart: {
    kills: true,
    restarts: true,
    doc: "the owner is killed, another one follows, and the first votes again",
  },
  drop: {
    kills: true,
    restarts: true,
    loss: 0.2,
    doc: "the same while a fifth of all messages is lost each way",
  },
};

/** The steps of a case, in order, with their time limits in true time. */
function* stepsOfCase(
  { world, violated }: Stage<"nodes">,
  { kills, restarts, loss = 0 }: Case,
  nodes: readonly string[],
  watch: LeaseWatch,
): ScenarioScript {
  const owner = () => watch.owner(nodes);
  const roundMs = times.roundMs + nodes.length * times.retryMs;
  const slackMs = roundMs * (loss > 0 ? rounds.lossy : rounds.lossless);
  const anOwner = { withinMs: times.leaseMs + slackMs, reached: () => owner() !== undefined };
  yield { what: "an owner", ...anOwner };
  if (kills) {
    const killed = owner() ?? "n1";
    world.crash(boxOf(killed), "written");
    yield { what: "a new owner", ...anOwner };
    if (owner() === killed) violated("the killed one owns the lease");
    if (restarts) {
      world.start(boxOf(killed));
      yield {
        what: "the killed one to vote again",
        // The restarted node waits out one maximum lease, and then votes at the next renewal.
        withinMs: times.maxLeaseMs + times.renewMs + slackMs,
        reached: () => watch.takesPart(killed),
      };
    }
  }
  // From now on nothing changes: the lease has had this many owners, and the last one keeps it.
  const owners = kills ? 2 : 1;
  const last = owner();
  const endUs = world.nowUs + 1000 * quietMs;
  yield { what: "silence", withinMs: Infinity, reached: () => world.nowUs >= endUs };
  // With losses an owner may fail to renew in time, so the owners are checked only without them.
  if (loss === 0 && watch.acquired !== owners) {
    violated(`the lease got an owner ${watch.acquired} times, expected ${owners}`);
  }
  if (loss === 0 && owner() !== last) violated(`${last} lost its lease`);
  if (watch.renewed < owners) violated("the lease was never renewed");
}

/** Makes one case for this number of nodes, such as `lease-3-drop`. */
function leaseCaseOf(nodes: number, name: string, testCase: Case): Scenario {
  const agents = namesOf("n", nodes);
  const attrs = { nodes: agents, ...times };
  return defineScenario({
    name: `lease-${nodes}-${name}`,
    doc: `A lease of ${nodes} nodes: ${testCase.doc}.`,
    sizes: { nodes: [nodes, nodes] },
    grid: () => gridOf(agents, (id) => ({ type: "lease_node", box: boxOf(id), attrs })),
    definitions: [leaseNode],
    // Only the faults that the case names happen.
    spares: faultNames.filter((kind) => kind !== "loss" || testCase.loss === undefined),
    ...testCase.loss === undefined ? {} : { loss: testCase.loss },
    exposure: () => ({ quorum: mostOf(agents.map(boxOf)) }),
    safetyMs: [60_000, 60_000],
    play(stage) {
      const watch = new LeaseWatch(stage, attrs);
      return {
        committed: () => watch.acquired,
        done: runSteps(stage.world, 1, stepsOfCase(stage, testCase, agents, watch)),
        core: () => stage.world.grid.boxes,
      };
    },
    sometimes: [
      "note.lease.acquired",
      "note.lease.renewed",
      ...testCase.kills ? ["owner killed"] : [],
    ],
  });
}

export const leaseCases: readonly Scenario[] = [3, 5, 7].flatMap((nodes) =>
  Object.entries(cases).map(([name, testCase]) => leaseCaseOf(nodes, name, testCase))
);
