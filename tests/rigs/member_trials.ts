// The changes of the `boxes` of a replicated agent that the simulator tries.

import { assertEquals } from "@std/assert";
import { withParts } from "../../agents/replicated/definitions.ts";
import { placedAfter } from "../../core/config/change/placed.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { groupOf, roleOf } from "../../core/grid/parts.ts";
import { plainSchema, validate } from "../../core/schema/schema.ts";
import { GroupJudge, paxosGroup, vrGroup } from "../../sim/workload/replicated.ts";
import type { World } from "../../sim/world/world.ts";
import { a, b, c, counterOn, d, e, f, type Trial, written } from "./change.ts";

/** In the end, the members of each group are those of the last grid file. */
function requireMembers(world: World, { agents }: Grid): void {
  const replicas = [...agents.values()].filter(({ type }) => roleOf(type) === "replica");
  for (const group of Map.groupBy(replicas, ({ id }) => groupOf(id)).values()) {
    const protocol = group[0]?.type.endsWith("vr") ? vrGroup : paxosGroup;
    const boxes = new Map(group.map(({ id, box }) => [id, box]));
    const judge = new GroupJudge(protocol as typeof vrGroup, world, boxes, undefined as never);
    assertEquals(judge.members().toSorted(), [...boxes.keys()].sort());
  }
}

/** Replicas keep so little of their logs that a learner needs a checkpoint, which has several parts. */
export const shortLogs: NonNullable<Trial["broken"]> = {
  withParts: (definitions, grid) =>
    new Map(Array.from(withParts(definitions, grid), ([type, definition]) => {
      if (roleOf(type) !== "replica") return [type, definition];
      const short = { checkpointOperations: 4, keepOperations: 2, partLength: 400 };
      const attrs = plainSchema((given) => {
        const checked = validate(definition.attrs, { ...fieldsOf(given), ...short });
        return checked.ok ? { value: checked.value } : { issues: [{ message: "is not valid" }] };
      }, { type: "object" });
      return [type, { ...definition, attrs }];
    })),
};

function trialOf(places: object[], lost: string[] = []): Trial {
  const grids = places.map((place) => ({ counter: counterOn(place) }));
  const { grid } = grids.map(written).reduce(placedAfter);
  return { grids, lost, broken: shortLogs, conclude: (world) => requireMembers(world, grid) };
}

function trialsOf(consensus: string): [string, Trial][] {
  const through = (lists: string[][], more = {}, lost: string[] = []) =>
    trialOf(lists.map((boxes) => ({ boxes, consensus, ...more })), lost);
  const shard = { by: "key", into: 2 };
  return Object.entries({
    "grows a group, and shrinks it again": through([[a, b, c], [a, b, c, d, e], [a, b, c]]),
    "replaces a lost box": through([[a, b, c], [a, d, c]], {}, [b]),
    "replaces a box, and brings it back": through([[a, b, c], [d, b, c], [a, b, c]]),
    "moves a group to other boxes": through([[a, b, c], [d, e, f]]),
    "reorders the boxes of a group": through([[a, b, c], [c, a, b]]),
    "grows a group of one, and shrinks it to another": through([[a], [a, b, c], [c]]),
    "shrinks shards that have lost a box": through([[a, b, c, d, e], [a, c, d]], { shard }, [b]),
  }).map(([name, trial]) => [`${name}, by ${consensus}`, trial]);
}

/** By what the change does. */
export const memberTrials: readonly [string, Trial][] = [
  ...trialsOf("vr"),
  ...trialsOf("paxos"),
  [
    "shrinks a group that has grown by founders",
    trialOf([{ boxes: [a, b, c, d, e], founders: 3 }, { boxes: [a, b, c] }]),
  ],
  [
    "grows a group by founders",
    trialOf([{ boxes: [a, b, c] }, { boxes: [a, b, c, d], founders: 3 }]),
  ],
];

const withCopies = (boxes: string[], copies?: number, more = {}) => (
  { boxes, shard: { by: "key", into: 6, copies }, ...more }
);

/** The changes of an agent whose shards have fewer copies than it has boxes. */
export const copyTrials: readonly [string, Trial][] = Object.entries({
  "adds a box": trialOf([withCopies([a, b, c, d], 3), withCopies([a, b, c, d, e], 3)]),
  "removes a box": trialOf([withCopies([a, b, c, d, e], 3), withCopies([b, c, d, e], 3)]),
  "removes a lost box, by Paxos": trialOf(
    [[a, b, c, d, e], [a, c, d, e]].map((boxes) => withCopies(boxes, 3, { consensus: "paxos" })),
    [b],
  ),
  "sets copies as three boxes become six, and then five": trialOf([
    withCopies([a, b, c]),
    withCopies([a, b, c, d, e, f], 3),
    withCopies([a, c, d, e, f], 3),
  ]),
  "sets copies on five boxes, and takes them away": trialOf(
    [undefined, 3, undefined].map((copies) => withCopies([a, b, c, d, e], copies)),
  ),
});
