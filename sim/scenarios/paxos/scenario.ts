// The scenario `paxos`: a machine replicated by Multi-Paxos, its clients, and an administrator who
// changes the group while they work. The requirements are the same as in the scenario `vr`.

import { makePaxosMember, paxosMember } from "../../../agents/built_in_replicas.ts";
import { vrClient } from "../../../agents/group/client/client.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { randomInteger } from "../../../core/random.ts";
import { drawSome } from "../../world/chance.ts";
import type { Judge } from "../../workload/replicated.ts";
import { defineScenario, type Scenario, type Sizes, type Stage } from "../../search/scenario.ts";
import {
  callToLead,
  type Engine,
  groupExposure,
  groupGrid,
  groupMarks,
  groupSizes,
  groupTimes,
  playGroup,
  replicaBoxes,
} from "../group/scenario.ts";
import { lengthsOfSize } from "../group/line_watch.ts";
import { PaxosWatch } from "./judge.ts";
import { vrAsker } from "../group/asker.ts";

const sizes = {
  ...groupSizes,
  prepares: [1, 8],
  /** The paper's WINDOW: how many slots a leader may propose ahead. */
  window: [1, 12],
  /** How long members wait for a silent leader, in ms. */
  patience: [10, 150],
  /**
   * Whether clients continue after the faults; if not, members that are behind must catch up
   * without requests.
   */
  afterwards: [0, 1],
} as const;

type PaxosSizes = Sizes<keyof typeof sizes>;

const engineOf = ({ patience, window }: PaxosSizes): Engine => ({
  type: "paxos_member",
  attrs: { viewChangeMs: patience, heartbeatMs: Math.ceil(patience / 5), window },
});

const ambushes = [
  "paxos.scout",
  // Often strike a new leader, whose proposals in flight the next leader then has to recover.
  ...Array(6).fill("paxos.leads"),
  "paxos.preempted",
  "paxos.behind",
  "paxos.learned",
  "paxos.checkpoint",
  "paxos.snapshot_installed",
  "paxos.reconfigured",
  "paxos.lease_read",
];

const aims = [
  // Strike when a leader has just asked for promises, or proposed what it has adopted.
  ...Array(8).fill("sync after paxos.scout"),
  ...Array(8).fill("sync after paxos.leads"),
  // Isolate a leader that has just served a read, so that the others replace it while it runs on
  // and its lease ends.
  ...Array(8).fill({ isolatedAt: "paxos.lease_read" }),
];

/**
 * Whenever a member becomes the leader, mostly tells another one to lead at once. So the proposals
 * of several ballots compete, and a slot often has more than one value before it is decided.
 */
function duel({ world, safetyMs, random }: Stage<never>, judge: Judge): void {
  world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "paxos.leads") return;
    if (world.now > safetyMs || random() < 0.15) return;
    const leader = judge.agentOn(event.box);
    const [rival] = drawSome(random, judge.members().filter((member) => member !== leader), 1);
    if (rival === undefined) return;
    world.at(world.now + randomInteger(random, 0, 4), () => callToLead(world, rival));
  });
}

/**
 * Makes the scenario `paxos` with the given definition of a member.
 *
 * @param member Tests pass a broken one, to check that it is caught.
 * @param forShortLines The member of the runs with short lines; if omitted, the scenario has no
 * such runs.
 */
export function paxosScenarioOf(
  member: AgentDefinition,
  forShortLines?: AgentDefinition,
): Scenario {
  return defineScenario({
    name: "paxos",
    doc: "Multi-Paxos of a machine: linearizable, one value a slot, nothing decided is lost.",
    sizes: { ...sizes, ...forShortLines === undefined ? { line: [0, 0] as const } : {} },
    grid: (sizes) => groupGrid(sizes, true, engineOf(sizes)),
    laterGrid: (sizes) => groupGrid(sizes, false, engineOf(sizes)),
    definitions: [member, vrClient, vrAsker],
    definitionsFor: ({ line }) => [line === 1 && forShortLines || member, vrClient, vrAsker],
    exposure: (sizes) => groupExposure(sizes, ambushes, aims, "paxos.leads"),
    ...groupTimes,
    // Some messages are so late that the leader has changed by then.
    late: { share: 0.05, minUs: 1_000, maxUs: 100_000 },
    play(stage) {
      const { sizes } = stage;
      const { group: judge } = new PaxosWatch(stage, replicaBoxes(sizes));
      if (sizes.leads > 0) duel(stage, judge);
      return playGroup(stage, { judge, afterwards: sizes.afterwards === 1 });
    },
    sometimes: [
      ...groupMarks,
      "leader changed",
      "note.paxos.preempted",
      "note.paxos.unheard",
      "note.paxos.learned",
      "note.paxos.snapshot_installed",
      "note.paxos.truncated",
      "note.paxos.reconfigured",
      "note.paxos.replaced",
      "note.paxos.window_full",
      "note.paxos.lease_read",
      { mark: "note.paxos.confirmed_read", share: 1 / 16 },
      "caught up without a later decision",
      "crash.leader",
    ],
  });
}

export const paxosScenario: Scenario = paxosScenarioOf(
  paxosMember,
  makePaxosMember({ lengths: lengthsOfSize(1) }),
);
