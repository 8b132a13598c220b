// Decides from the descriptions of a grid's boxes whether they have all of its data between them.

import { isSameGrid } from "../../core/grid/grid_id.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { describeGroup, isPartOf } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import type { Description } from "../../box/operator/backup/protocol.ts";
import { Unavailable } from "./box_link.ts";

/** Each box's description, or why it has given none. */
export type BoxDescriptions<D extends Description = Description> = ReadonlyMap<
  BoxId,
  D | Unavailable
>;

export interface FoundStore extends Readonly<Description["stores"][number]> {
  readonly box: BoxId;
  /** The store's group, or else its agent. The stores of one owner have about the same rows. */
  readonly owner: string;
}

export interface FoundGroup {
  readonly name: string;
  readonly replicas: readonly string[];
  /** The group's members; undefined unless a majority of them votes. */
  readonly members: readonly string[] | undefined;
  /** The replicas whose stores can stand for those of the others, the leader first. */
  readonly donors: readonly string[];
  readonly stores: readonly FoundStore[];
}

export interface BackupSurvey<D extends Description = Description> {
  readonly grid: Description["grid"];
  /** All boxes of the grid, each with its unreplicated agents. */
  readonly layout: Description["boxes"];
  /** The boxes whose files belong in a point. */
  readonly boxes: ReadonlyMap<BoxId, D>;
  readonly groups: readonly FoundGroup[];
  /** The stores that have no replicas. */
  readonly stores: readonly FoundStore[];
}

const isRelated = (a: Description, b: Description): boolean =>
  (!a.grid || !b.grid || isSameGrid(a.grid, b.grid)) &&
  // A box without data may never hear of a restore.
  (a.origin === b.origin ||
    [a, b].some((each) => each.origin === "" && each.replicas.length === 0));

/**
 * The description that counts for the grid: of the boxes compatible with most others, the one with the latest version.
 */
export function leadingIn(answers: BoxDescriptions): Description | undefined {
  const members = [...answers.values()].flatMap((each) =>
    each instanceof Unavailable || each.stage === "outside" ? [] : each
  );
  const support = (one: Description) =>
    members.filter((each) => each.origin === one.origin && isRelated(one, each)).length;
  return members.toSorted((a, b) => support(b) - support(a) || b.version - a.version)[0];
}

/**
 * @param only The name of the only agent that counts.
 * @throws {Unavailable} unless the boxes have all that the grid has acknowledged.
 */
export function surveyOf<D extends Description>(
  answers: BoxDescriptions<D>,
  only?: string,
): BackupSurvey<D> {
  const leading = leadingIn(answers);
  const problemOf = (box: string) => validateAnswer(box, answers.get(box as BoxId), leading);
  const problems = [...answers.keys()].flatMap((box) => problemOf(box) ?? []);
  if (leading === undefined) throw gravestOf(problems);
  const isWanted = (id = "") => only === undefined || id === only || isPartOf(id, only);
  const boxes = new Map<BoxId, D>();
  for (const { box, agents } of leading.boxes) {
    const problem = problemOf(box);
    const agent = agents.find(isWanted);
    if (problem === undefined) boxes.set(box as BoxId, answers.get(box as BoxId) as D);
    else if (agent !== undefined) {
      throw explained(problem, `No other box has the data of agent ${agent}`);
    }
  }
  for (const [box, { stage }] of boxes) {
    // In the middle of a change, the data fit no grid file.
    if (stage !== "changing") continue;
    const why = "a change of the grid is under way; try again when it is finished";
    throw new Unavailable(box, why, "lasting");
  }
  const stores = [...boxes].flatMap(([box, { stores }]) =>
    stores.filter(({ agent }) => isWanted(agent))
      .map((store) => ({ ...store, box, owner: store.agent ?? store.name }))
  );
  const voters = [...boxes.values()].flatMap(({ replicas }) => replicas);
  const wanted = leading.groups.filter(({ replicas }) => replicas.some(({ id }) => isWanted(id)));
  const groups = wanted.map(({ name, replicas }): FoundGroup => {
    const isOwn = (id?: string) => replicas.some((each) => each.id === id);
    const quorum = quorumOf(voters.filter(({ id }) => isOwn(id)));
    const absent = replicas.flatMap(({ box }) => problemOf(box) ?? []);
    // With all of its boxes, even a group that does not work is copied as it is.
    if (quorum.length === 0 && absent.length > 0) {
      const lack = `The other boxes have no majority of ${describeGroup(name)}`;
      throw explained(gravestOf(absent), lack);
    }
    const own = stores.filter(({ agent }) => isOwn(agent));
    return {
      name,
      replicas: replicas.map(({ id }) => id),
      members: quorum[0]?.members,
      donors: donorsIn(quorum),
      stores: own.map((store) => ({ ...store, owner: name })),
    };
  });
  const replicated = new Set(groups.flatMap(({ replicas }) => replicas));
  const single = stores.filter(({ agent = "" }) => !replicated.has(agent));
  return { grid: leading.grid, layout: leading.boxes, boxes, groups, stores: single };
}

function validateAnswer(
  box: string,
  answer: Description | Unavailable | undefined,
  leading: Description | undefined,
): Unavailable | undefined {
  if (answer instanceof Unavailable) return answer;
  if (answer === undefined) return new Unavailable(box, "it has not answered in time");
  if (leading === undefined || answer.stage === "outside") {
    return new Unavailable(box, "it stands by, and is not a part of the grid", "lasting");
  }
  if (!isRelated(answer, leading)) {
    return new Unavailable(box, "its data are those of another grid, or from before a restore");
  }
  const { version } = leading;
  if (answer.version === version) return undefined;
  return new Unavailable(box, `it does not run version ${version} of the grid yet; try again`);
}

function gravestOf(problems: readonly Unavailable[]): Unavailable {
  return problems.find(({ kind }) => kind !== "passing") ?? problems[0] ??
    new Unavailable("the grid", "no box has answered in time");
}

const explained = ({ what, why, kind }: Unavailable, consequence: string): Unavailable =>
  new Unavailable(what, `${why}. ${consequence}`, kind);

type Replicas = Description["replicas"];

/** The members of the latest epoch, if they are a majority. Then one of them has each committed entry. */
function quorumOf(replicas: Replicas): Replicas {
  const epoch = Math.max(...replicas.map((each) => each.epoch));
  const latest = replicas.filter((each) => each.epoch === epoch && each.members.includes(each.id));
  return latest.every(({ members }) => isMajority(latest.length, members.length)) ? latest : [];
}

/**
 * The replicas that can be donors. In a restore, the donor takes the entries that it lacks from the others, so their
 * logs must reach back to its checkpoint.
 */
function donorsIn(quorum: Replicas): string[] {
  return quorum
    .filter((donor) =>
      donor.isSound && quorum.every((each) => each === donor || each.base <= donor.checkpoint)
    )
    .toSorted((a, b) => Number(b.leads) - Number(a.leads)).map(({ id }) => id);
}
