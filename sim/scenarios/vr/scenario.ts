// The scenario `vr`: a machine replicated by Viewstamped Replication, its clients, and an
// administrator who changes the group while they work. A quorum of the group keeps its disks;
// everything else may go wrong.

import { vrClient } from "../../../agents/group/client/client.ts";
import { makeVrReplica, vrReplica } from "../../../agents/built_in_replicas.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { defineScenario, type Scenario } from "../../search/scenario.ts";
import {
  groupExposure,
  groupGrid,
  groupMarks,
  groupSizes,
  groupTimes,
  playGroup,
  replicaBoxes,
} from "../group/scenario.ts";
import { lengthsOfSize } from "../group/line_watch.ts";
import { vrAsker } from "../group/asker.ts";
import { VrWatch } from "./judge.ts";

const engine = { type: "vr_replica" };

const ambushes = [
  "vr.view_change.started",
  "vr.view_change.completed",
  "vr.recovery.started",
  "vr.state_transfer",
  "vr.state_transferred",
  "vr.lease_read",
  "vr.checkpoint",
  "vr.checkpoint_installed",
  "vr.reconfigured",
  "vr.epoch_learned",
];

const aims = [
  // Strike when a replica has just voted.
  ...Array(8).fill("sync after vr.view_change.started"),
  // Isolate a primary that has just served a read, so that the others replace it while it runs on
  // and its lease ends.
  ...Array(8).fill({ isolatedAt: "vr.lease_read" }),
];

/**
 * Makes the scenario `vr` with the given definition of a replica.
 *
 * @param replica Tests pass a broken one, to check that it is caught.
 * @param forShortLines The replica of the runs with short lines; if omitted, the scenario has no
 * such runs.
 */
export function vrScenarioOf(
  replica: AgentDefinition,
  client: AgentDefinition = vrClient,
  forShortLines?: AgentDefinition,
): Scenario {
  return defineScenario({
    name: "vr",
    doc:
      "Viewstamped Replication of a machine: linearizable, nothing committed is lost, all agree.",
    sizes: { ...groupSizes, ...forShortLines === undefined ? { line: [0, 0] as const } : {} },
    grid: (sizes) => groupGrid(sizes, true, engine),
    laterGrid: (sizes) => groupGrid(sizes, false, engine),
    definitions: [replica, client, vrAsker],
    definitionsFor: ({ line }) => [line === 1 && forShortLines || replica, client, vrAsker],
    exposure: (sizes) => groupExposure(sizes, ambushes, aims, "vr.view_change.completed"),
    ...groupTimes,
    play(stage) {
      const watch = new VrWatch(stage, replicaBoxes(stage.sizes));
      return playGroup(stage, {
        judge: watch.group,
        conclude(members, machine) {
          watch.judgeAll();
          if (watch.requireOnce(members, machine)) stage.count("executions judged");
        },
      });
    },
    sometimes: [
      ...groupMarks,
      "note.vr.view_change.completed",
      "note.vr.recovery.completed",
      "note.vr.state_transferred",
      "note.vr.checkpoint_installed",
      "note.vr.truncated",
      "note.vr.reconfigured",
      "note.vr.replaced",
      "note.vr.lease_read",
      { mark: "note.vr.confirmed_read", share: 1 / 16 },
      "crash.primary",
      { mark: "crash.elected primary in a view change", share: 1 / 16 },
      "executions judged",
    ],
  });
}

export const vrScenario: Scenario = vrScenarioOf(
  vrReplica,
  vrClient,
  makeVrReplica({ lengths: lengthsOfSize(1) }),
);
