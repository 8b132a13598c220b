// Plans a change from the two grid files alone: the plan for people, and the boxes that the change needs.

import {
  addedBy,
  type AgreedChange,
  earlierMax,
  gridTextLengthMax,
  type GridVersion,
  isEntering,
} from "../../core/grid/change.ts";
import { differenceOf, type WrittenGrid } from "../../core/config/change/difference.ts";
import type { ChangeRefusal, Placed } from "../../core/config/change/migration.ts";
import { type ChangePlan, groupsIn, planChange } from "../../core/config/change/plan.ts";
import { placementOf } from "../../core/config/expand.ts";
import type { ShardPlacement } from "../../core/grid/placement.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { BoxId } from "../../core/id.ts";
import { majorityOf } from "../../core/grid/majority.ts";
import { describeGroup } from "../../core/grid/parts.ts";

/** What a change does. It is plain data. */
export interface GridPlan {
  /** The differences between the two files, a line each, such as `add box 10.0.0.4:5000`; none if they are the same grid. */
  readonly changes: readonly string[];
  /** The stages that the grid goes through, in words. */
  readonly stages: readonly string[];
  /** The new boxes, which must be started. */
  readonly start: readonly string[];
  /** The boxes that are no longer needed afterwards. */
  readonly stop: readonly string[];
  /** The agents whose data are deleted. */
  readonly deletes: readonly string[];
  /** What a running grid cannot do, each with the way to do it all the same. If there is any, there are no stages. */
  readonly refusals: readonly { readonly found: string; readonly advice: string }[];
}

/** One of the two grids. */
export interface Side extends WrittenGrid {
  readonly version: GridVersion;
}

/** A quorum: `count` of these boxes must answer before the change begins. Otherwise it could not end. */
export interface Need {
  readonly boxes: readonly BoxId[];
  readonly count: number;
  /** Why they are needed, such as `for the data of counter`. */
  readonly why: string;
  /** Set if these boxes supply the data of this agent. */
  readonly dataOf?: string;
}

/** The first need that these boxes do not meet. */
export const unmetOf = (needs: readonly Need[], present: readonly BoxId[]): Need | undefined =>
  needs.find(({ boxes, count }) => present.filter((box) => boxes.includes(box)).length < count);

export interface PlannedApply {
  readonly from: Side;
  readonly to: Side;
  readonly shown: GridPlan;
  readonly stages: ChangePlan["stages"];
  readonly needs: readonly Need[];
  readonly groups: ReturnType<typeof groupsIn>;
}

/** @param ofCode The refusals that only the code of the agents shows. */
export function planOf(
  from: Side,
  to: Side,
  definitions: ReadonlyMap<string, AgentDefinition>,
  ofCode: readonly ChangeRefusal[] = [],
): PlannedApply {
  const plan = planChange(from, to, definitions);
  const isSame = from.version.fingerprint === to.version.fingerprint;
  const refusals = isSame ? [] : plan.refusals.concat(ofCode, [from, to].flatMap(refusalOfLength));
  const stages = isSame || refusals.length > 0 ? [] : plan.stages;
  // Two files may write one grid in different ways.
  const words = isSame ? [] : plan.words;
  const isSilent = !isSame && words.length + refusals.length === 0;
  const shown: GridPlan = {
    changes: isSilent ? ["take up the new file, which leaves every agent as it is"] : words,
    stages: stages.map(({ words }) => words),
    start: addedBy({ from: from.version, to: to.version }),
    stop: from.grid.boxes.filter((box) => !to.grid.boxes.includes(box)),
    deletes: plan.losses,
    refusals: refusals.map(({ found, advice }) => ({ found, advice })),
  };
  const groups = groupsIn({ from: from.grid, stages });
  return { from, to, shown, stages, needs: needsOf(from, to, definitions), groups };
}

function refusalOfLength({ version: { file, text } }: Side): ChangeRefusal[] {
  if (text.length <= gridTextLengthMax) return [];
  return [{
    found: `${file} has ${text.length} characters, more than the ${gridTextLengthMax} of a change`,
    advice: "Stop all boxes, change the grid file, and start them again",
  }];
}

const boxesOf = ({ entry: { box, boxes } }: Placed): readonly BoxId[] =>
  boxes ?? (box === undefined ? [] : [box]);

/** The boxes of each group of an entry; one list if all groups have the same. */
const groupsOf = (placed: Placed): ShardPlacement =>
  placed.entry.shard?.copies === undefined ? [boxesOf(placed)] : placementOf(placed.entry);

/**
 * The boxes that a change needs. It cannot be undone, so it must not begin if it would wait for a box that may be lost.
 */
function needsOf(from: Side, to: Side, definitions: ReadonlyMap<string, AgentDefinition>): Need[] {
  const { before, after, migrations } = differenceOf(from, to, definitions);
  const most = (boxes: readonly BoxId[], why: string) => ({
    boxes,
    count: majorityOf(boxes.length),
    why,
  });
  const needs = [most(from.grid.boxes, "to agree on the change")];
  for (const [name, now] of after) {
    const was = before.get(name);
    const boxes = boxesOf(now);
    // Only a box that answers can tell that it has no old data under this name.
    if (was === undefined) needs.push({ boxes, count: boxes.length, why: `to run ${name}` });
    const phases = migrations.get(name)?.phases;
    if (was === undefined || phases === undefined) continue;
    // Otherwise nothing has to come from the old place.
    if (phases.some(({ tasks }) => !tasks.every(isEntering))) {
      const why = `for the data of ${name}`;
      needs.push(...groupsOf(was).map((own) => ({ ...most(own, why), dataOf: name })));
    }
    const old = groupsOf(was);
    const next = groupsOf(now);
    const gained = boxes.filter((box) =>
      next.some((own, shard) => own.includes(box) && !(old[shard] ?? old[0])?.includes(box))
    );
    needs.push(...next.map((own) => most(own, `to run ${name}`)));
    needs.push({ boxes: gained, count: gained.length, why: `to run ${name}` });
  }
  return needs;
}

const stayingIn = ({ from, to }: PlannedApply): BoxId[] =>
  from.grid.boxes.filter((box) => to.grid.boxes.includes(box));

/**
 * The needs of a change that follows another one. No box may miss both the end of a group and the beginning of one with
 * the same name:
 *
 * 1. C is down. A change gives an agent on A, B and C two shards, and the next one joins them again.
 * 2. C returns. Its replica has the name of one in the new group, and the log of the old one.
 */
export function needsAfter(planned: PlannedApply, last: AgreedChange | undefined): readonly Need[] {
  const group = last?.ended.find((each) => planned.groups.begun.has(each));
  if (group === undefined) return planned.needs;
  const boxes = stayingIn(planned);
  const why = `to forget an earlier ${describeGroup(group)}`;
  return [...planned.needs, { boxes, count: boxes.length, why }];
}

/** @param disks The disks of the boxes that have run the last change to its end, and of the new boxes. */
export function changeAfter(
  planned: PlannedApply,
  last: AgreedChange | undefined,
  disks: AgreedChange["disks"],
): AgreedChange {
  const { from, to, stages, groups: { ended } } = planned;
  const isKnownToAll = stayingIn(planned).every((box) => box in disks);
  return {
    number: (last?.number ?? 0) + 1,
    id: crypto.randomUUID(),
    from: from.version,
    to: to.version,
    earlier: last === undefined ? [] : [...last.earlier, last.from.fingerprint].slice(-earlierMax),
    stages: stages.slice(0, -1).map(({ words, tasks }) => ({ words, tasks })),
    disks,
    ended: [...ended.union(new Set(isKnownToAll ? [] : last?.ended))],
  };
}

/** A box, and one that it must dial and cannot. */
export type BrokenLink = readonly [from: BoxId, to: BoxId];

/**
 * The broken links that the change cannot do without. It can leave a box behind that it does not need, as it does one
 * that is down. A change cannot be undone, so it must not begin if it would wait for a link that never comes.
 */
export function neededOf(
  broken: readonly BrokenLink[],
  up: readonly BoxId[],
  needs: readonly Need[],
): readonly BrokenLink[] {
  const without = (box: BoxId) => up.filter((each) => each !== box);
  const countOf = (box: BoxId) => broken.filter((link) => link.includes(box)).length;
  const [worst] = up.filter((box) => countOf(box) > 0 && unmetOf(needs, without(box)) === undefined)
    .sort((a, b) => countOf(b) - countOf(a));
  if (worst === undefined) return broken;
  return neededOf(broken.filter((link) => !link.includes(worst)), without(worst), needs);
}
