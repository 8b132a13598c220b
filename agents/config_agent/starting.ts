// What a starting box runs, given its grid file, its disk and what the running boxes say. Real and simulated boxes gather
// these facts in their own ways, and decide here.

import { boxesOfChange, type ChangeProgress, standingBy } from "../../core/grid/change.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import {
  type Displaced,
  displacedBy,
  type Holdings,
  type PeerKnowledge,
  withData,
} from "./displaced.ts";

/** A box runs its file, the version that it keeps in place of that, the stage of its progress, or no agent. */
export type StartSource = "file" | "edited file" | "kept version" | "stage" | "nothing";

/** Whether a change begins at the version with this fingerprint, or at a later one. A source precedes its version. */
export function descendsFrom(
  { change: { from, earlier } }: ChangeProgress,
  fingerprint: string,
): boolean {
  return [from.fingerprint, from.source, ...earlier].includes(fingerprint);
}

/** Whether the boxes run the stages of a change in place of the file with this fingerprint. */
export const supersedes = (progress: ChangeProgress, fingerprint: string): boolean =>
  progress.change.to.source === fingerprint || descendsFrom(progress, fingerprint);

/** What another box has said of the latest change. */
interface Heard {
  readonly progress?: ChangeProgress | undefined;
}

/** The latest stage of an agreed change that any of them knows of. */
export function latestOf(heard: readonly Heard[]): ChangeProgress | undefined {
  return heard.flatMap(({ progress }) => progress && progress.stage !== standingBy ? progress : [])
    .sort((a, b) => b.change.number - a.change.number || b.stage - a.stage)[0];
}

/** A box that hears what others know. */
export interface ListeningBox {
  readonly box: BoxId;
  /** The fingerprint of the box's grid file. */
  readonly fingerprint: string;
  readonly progress: ChangeProgress | undefined;
}

/** The latest change that a box has missed. One that never was in the grid of the others takes none. */
export function missedChange(
  heard: readonly Heard[],
  learner: ListeningBox,
): ChangeProgress | undefined {
  const { box, fingerprint, progress: own } = learner;
  const isAgreed = own !== undefined && own.stage !== standingBy;
  const latest = latestOf(heard);
  if (latest === undefined || latest.change.number <= (isAgreed ? own.change.number : 0)) {
    return undefined;
  }
  const wasIn = isAgreed || boxesOfChange(latest.change).includes(box) ||
    descendsFrom(latest, fingerprint);
  return wasIn ? latest : undefined;
}

/** A starting box that has heard the others. */
export interface Situation {
  readonly box: BoxId;
  readonly file: Grid;
  /** The box's own progress, or that of the change that it has missed. */
  readonly progress: ChangeProgress | undefined;
  /** Whether `relationOf` takes its file for an edited one. */
  readonly isEdited: boolean;
  readonly hasNoData: boolean;
  /** Whether it is to join a grid that lacks it. */
  readonly waits: boolean;
}

/** What it runs whatever is in its file; undefined if the file must be compared with the versions that run. */
export function runsRegardless(situation: Situation): StartSource | undefined {
  const { box, file, progress, isEdited, waits } = situation;
  if (progress === undefined) return waits ? "nothing" : undefined;
  // A box that has left may be started from the file that is to bring it back.
  const returns = waits && !progress.change.to.boxes.includes(box);
  return !isEdited || returns || !file.boxes.includes(box) ? "stage" : undefined;
}

/** What comes of that comparison. */
export interface StartDecision {
  readonly runs: StartSource;
  /** Whether the box refuses its file. */
  readonly isKept: boolean;
  readonly waits: boolean;
}

/** @param kept The boxes of the version, if any, whose data the file would leave behind. */
export function runsCompared(
  situation: Situation,
  kept: readonly string[] | undefined,
): StartDecision {
  const { box, file, progress, hasNoData, waits } = situation;
  if (kept?.includes(box)) {
    return { runs: progress === undefined ? "kept version" : "stage", isKept: true, waits };
  }
  if (kept !== undefined && hasNoData) {
    return { runs: progress === undefined ? "nothing" : "stage", isKept: true, waits: true };
  }
  if (!file.boxes.includes(box)) return { runs: "nothing", isKept: false, waits };
  return { runs: progress === undefined ? "file" : "edited file", isKept: false, waits };
}

/** What is known of the boxes when a file is compared with a version. */
export interface KnownBoxes {
  /** The box that is about to start, and the agents that have data on its disk. */
  readonly own?: { readonly box: BoxId; readonly agents: ReadonlySet<AgentId> } | undefined;
  /** The boxes that say that they run the version. */
  readonly runVersion: readonly BoxId[];
  /** The boxes that say that they run the file. */
  readonly runFile: readonly BoxId[];
  /** The agents that have data on the disks of other boxes, where those can be read. */
  readonly disks?: Holdings;
  /** The agents that had data according to the last report of each box. */
  readonly reported?: Holdings;
  /** A later grid that has run by an edit. An agent that it lacks in its place has been given up there. */
  readonly edited?: Grid | undefined;
}

export function evidenceOf(
  { own, runVersion, runFile, disks, reported, edited }: KnownBoxes,
): PeerKnowledge {
  const isGivenUp = ({ id, box }: AgentEntry) =>
    edited !== undefined && edited.agents.get(id)?.box !== box;
  const has = ({ id, box }: AgentEntry) =>
    (box === own?.box ? own.agents : disks?.get(box))?.has(id);
  return {
    hasData: (agent) =>
      !isGivenUp(agent) && (has(agent) ?? reported?.get(agent.box)?.has(agent.id)),
    hasRun: ({ id, box }) => edited?.agents.get(id)?.box === box,
    isInUse: ({ id, box }) => box === own?.box ? own.agents.has(id) : runVersion.includes(box),
    // A box runs the file only if that has not parted it from any data.
    isEmpty: (agent) => runFile.includes(agent.box) || has(agent) === false,
    hasArrived: (agent) => runFile.includes(agent.box) || has(agent) === true,
  };
}

/** The data for whose sake a box must go on with `running`, and not run `file`. */
export function displacedAtStart(
  file: Grid,
  running: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  findings: KnownBoxes,
): Displaced[] {
  const { own } = findings;
  const hasOwn = (name: string) =>
    withData(file, definitions).some(({ id, box }) =>
      box === own?.box && entryOfData(id) === name && own.agents.has(id) &&
      running.agents.get(id)?.box !== box
    );
  // A box that has the data under the file's name cannot go back. It notices the other copy when the two link.
  return displacedBy(file, running, definitions, evidenceOf(findings))
    .filter(({ name }) => !hasOwn(name));
}
