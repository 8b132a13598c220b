// Finds the data that a grid has lost since the last point, because a box has started on an empty disk. A point without
// them would be the one that a restore takes, and the points that have them would expire.

import { describeGroup } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import type { Description } from "../../box/operator/backup/protocol.ts";
import { Unavailable } from "./box_link.ts";
import type { BackupSurvey, FoundGroup } from "./survey.ts";
import type { BackedUpDisk, Point } from "./target.ts";

type EmptyStart = NonNullable<Description["emptyStart"]>;

/** What a new point records of each box. A box that is down keeps the empty start that the last point knows. */
export function disksOf({ layout, boxes }: BackupSurvey, last: Point | undefined): BackedUpDisk[] {
  return layout.map(({ box, agents }) => {
    const { emptyStart: start, stateless = [], lost = [] } = boxes.get(box as BoxId) ?? {};
    const known = last?.disks?.find((disk) => disk.box === box)?.emptyStart;
    return {
      box,
      agents: agents.filter((agent) => !stateless.includes(agent)),
      emptyStart: start?.id ?? (known === undefined && start === null ? null : known),
      ...lost.length > 0 && { lost },
    };
  });
}

/** @throws {Unavailable} if an agent or a group of the last point has lost its data since. */
export function requireNotEmptied(survey: BackupSurvey, last: Point): void {
  const disks = last.disks ?? presumedDisksOf(survey, last);
  const emptied = [...survey.boxes].flatMap(([box, { emptyStart }]) => {
    const disk = disks.find((each) => each.box === box);
    if (!emptyStart || disks.some((each) => each.emptyStart === emptyStart.id)) return [];
    // The clocks of two machines are compared only if the box has told the last point nothing.
    if (disk?.emptyStart === undefined && emptyStart.at <= last.time) return [];
    return { ...emptyStart, box, isKnown: disk !== undefined };
  });
  const saved = new Set(disks.flatMap(({ agents }) => agents));
  const known = emptied.filter(({ isKnown }) => isKnown);
  const lost = [
    ...emptied.flatMap(({ agents }) => agents.filter((agent) => saved.has(agent))),
    ...survey.groups.filter((group) => isLost(group, known)).map(({ name }) => describeGroup(name)),
  ];
  if (lost.length === 0) return;
  const boxes = emptied.map(({ box }) => box).join(", ");
  throw new Unavailable(
    lost.join(", "),
    `the data were lost when ${boxes} started on an empty disk. ` +
      `No point is added after that of ${new Date(last.time).toISOString()}, which has them. ` +
      "Restore this backup, or back up to a new folder to go on without them",
    "lasting",
  );
}

/** A stored point without `disks` names no agents, so each of its boxes is taken to have had its present ones. */
function presumedDisksOf({ layout }: BackupSurvey, { files }: Point): BackedUpDisk[] {
  return layout.filter(({ box }) => files.some((file) => file.box === box));
}

/** Whether a group has lost its data. An emptied replica gets them back, as long as its group has members. */
function isLost({ replicas, members }: FoundGroup, starts: readonly EmptyStart[]): boolean {
  return members === undefined &&
    replicas.some((id) => starts.some(({ agents }) => agents.includes(id)));
}
