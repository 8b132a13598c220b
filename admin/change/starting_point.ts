// Decides what a starting box runs: its grid file, the version that the other boxes run, or nothing yet. It asks
// its own data, the folders of the other boxes of this machine, and the boxes that run.

import { withData } from "../../agents/config_agent/displaced.ts";
import { readConfigAgent, relationOf } from "../../agents/config_agent/on_box.ts";
import type { Stored } from "../../agents/config_agent/protocol.ts";
import {
  missedChange,
  runsCompared,
  runsRegardless,
  type StartSource,
} from "../../agents/config_agent/starting.ts";
import {
  boxesOfChange,
  type ChangeProgress,
  configAgentOn,
  type GridVersion,
  isFinished,
  standingBy,
} from "../../core/grid/change.ts";
import type { Json } from "../../core/data/data.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { OvidError } from "../../core/error.ts";
import { type AgentEntry, byPresentNames } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { GridRecord } from "../../box/journal/grid_record.ts";
import { readRestored, RestoreOrigin } from "../../box/journal/origin.ts";
import { readEntered } from "../../box/journal/version.ts";
import { gridFolder } from "../folders.ts";
import { journalsIn } from "../offline/journals.ts";
import type { LoadedGrid } from "../load.ts";
import { holdingsIn } from "./disks.ts";
import { mayHaveGoOvid } from "../../core/grid/goovid_types.ts";
import { findKeptVersion, type Kept } from "./kept_version.ts";
import { sampleOf } from "./grid_poller.ts";
import { type Account, type BoxAnswer, isOfOwnGrid } from "./box_answer.ts";
import { ifPermitted } from "../../box/owner_only.ts";

/** What a starting box knows of the versions of its grid. */
export interface StartingPoint {
  /**
   * What the box runs: its file, the version of `kept`, the stage of `stored.progress`, or no
   * agent.
   */
  readonly runs: StartSource;
  /** The version that the box keeps in place of a file that was edited by hand, and why. */
  readonly kept?: Kept | undefined;
  /** The account that a running box of the same grid has given. */
  readonly account?: Account | undefined;
  /** The answers of all running boxes of the same grid that were asked. */
  readonly heard: readonly BoxAnswer[];
  /** The data of its config agent. */
  readonly stored: Readonly<Stored>;
  /** Whether `stored.progress` comes from another box, and is not on the disk yet. */
  readonly isLearned: boolean;
  /** Whether the box has been started to join a grid that lacks it. */
  readonly waits: boolean;
  /** A running box whose grid lacks this one. */
  readonly excludedBy?: BoxId | undefined;
}

/** A box that is about to start. */
export interface Starting {
  readonly box: BoxId;
  /** The box's grid file. */
  readonly file: LoadedGrid;
  readonly version: GridVersion;
  /** The folder of the box's journal. */
  readonly folder: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** What the folder says of its grid. */
  readonly record: GridRecord | undefined;
  /** Whether the folders of other boxes lie beside its own. */
  readonly isAtHome: boolean;
  /** See `StartBoxOptions`. */
  readonly join?: boolean | undefined;
  /** What the running boxes have said while it waited with an empty disk; undefined if it has not waited. */
  readonly answers: readonly BoxAnswer[] | undefined;
  readonly ask: (box: BoxId) => Promise<BoxAnswer | undefined>;
}

/** How a file relates to a change. The text counts too, since another release may expand the same file otherwise. */
export function relationOfFile({ text, fingerprint }: GridVersion, progress?: ChangeProgress) {
  const { from, to } = progress?.change ?? {};
  const same = [to, from].find((each) => each?.text === text);
  return relationOf(same?.fingerprint ?? fingerprint, progress);
}

export async function findStartingPoint(starting: Starting): Promise<StartingPoint> {
  const { box, file, version, folder, images, record, isAtHome, join } = starting;
  const { grid } = file;
  const own = readConfigAgent(box, images.get(configAgentOn(box)));
  const answers = starting.answers ?? await askOthers(starting, own.progress);
  const heard = answers.filter((each) => isOfOwnGrid(each, record, { grid, ...version }));
  const beside = isAtHome ? enteredIn(gridFolder(grid.file)) : [];
  const hasNoData = images.keys().every((id) => id === configAgentOn(box));
  const asking = { box, version, folder, progress: own.progress, hasNoData };
  const news = newsIn([...heard, ...beside], asking);
  const stored = news === undefined ? own : { ...own, progress: news };
  const { progress } = stored;
  // A box that has run before does not stand by for another grid, whatever its file says.
  const asked = hasNoData ? record === undefined ? answers : heard : [];
  const excludedBy = asked.find(({ expects }) => expects === false)?.box;
  // A restore has put the box into a grid that begins at version 0.
  const waits = (join === true && readRestored(folder) === undefined) || excludedBy !== undefined;
  const account = heard.find((each) => news ? each.progress === news : each.expects)?.grid;
  const found = { stored, isLearned: news !== undefined, waits, excludedBy, account, heard };
  const isEdited = relationOfFile(version, progress) === "edited";
  const situation = { box, file: grid, progress, isEdited, hasNoData, waits };
  const runs = runsRegardless(situation);
  if (runs !== undefined) return { ...found, runs };
  const last = progress?.change.to ?? record?.version;
  const displacing = await findKeptVersion(file, {
    stored: last === undefined ? [] : [last],
    edited: record?.number === progress?.change.number ? record?.version : undefined,
    // The others may have missed the change that this box has made.
    heard: heard.filter((each) => each.grid?.number === (progress?.change.number ?? 0)),
    own: { box, agents: new Set(images.keys()) },
    reported: holdingsIn(Object.entries(record?.disks ?? {})),
    isAtHome,
  });
  // Only a change removes a box.
  const isLacked = last !== undefined && !grid.boxes.includes(box);
  const kept = displacing ??
    (isLacked ? { version: last, displaced: [], isHeard: false } : undefined);
  const { isKept, ...choice } = runsCompared(situation, kept?.version.boxes);
  if (!isKept && kept?.isHeard) requireNoCopy(starting, kept);
  return { ...found, ...choice, ...isKept && { kept } };
}

/** Refuses to start a box that has data, and that the running version lacks: it can neither keep that nor stand by. */
function requireNoCopy(starting: Starting, { displaced }: Kept): void {
  const own = new Set(dataAgentsOf(starting).map(({ id }) => entryOfData(id)));
  const copied = displaced.find(({ name }) => own.has(name));
  if (copied === undefined) return;
  throw new OvidError(
    "journal.elsewhere",
    `Cannot start agent "${copied.name}" on ${starting.box}: its data are on ${copied.box}. ` +
      `Let it live there in ${starting.file.path}, start the box, and then move it with ovid apply`,
  );
}

/** Asks the running boxes, if the starting box needs to. */
async function askOthers(starting: Starting, progress?: ChangeProgress): Promise<BoxAnswer[]> {
  const { box, file: { grid }, record, ask } = starting;
  const known = progress ? boxesOfChange(progress.change) : record?.version.boxes as BoxId[] ?? [];
  const others = [...new Set([...grid.boxes, ...known])].filter((each) => each !== box);
  if (!shouldAsk(starting, others)) return [];
  const answers = await Promise.all(sampleOf(others).map(ask));
  return answers.flatMap((each) => each === undefined || each.empty ? [] : each);
}

/** A box that asks others what they know. */
export interface AskingBox extends Pick<Starting, "box" | "version" | "folder"> {
  readonly progress: ChangeProgress | undefined;
  readonly hasNoData: boolean;
}

/** The latest change that a box has missed, according to boxes whose data are compatible with its own. */
export function newsIn(heard: readonly BoxAnswer[], asking: AskingBox): ChangeProgress | undefined {
  const { box, version, folder, progress: own, hasNoData } = asking;
  if (heard.every(({ progress }) => progress === undefined)) return undefined;
  const isAgreed = own !== undefined && own.stage !== standingBy;
  const origin = new RestoreOrigin(folder, isAgreed || !hasNoData);
  return missedChange(
    heard.filter(({ progress, restored }) => progress && origin.meet({ restored } as Json)),
    { box, fingerprint: version.fingerprint, progress: own },
  );
}

const dataAgentsOf = ({ box, file: { grid, definitions } }: Starting): AgentEntry[] =>
  withData(grid, definitions).filter((each) => each.box === box);

/**
 * Whether a starting box must ask the others. One that has run this very file, and has data for all of its agents,
 * starts at once. If it has missed a change, it hears of it later.
 */
function shouldAsk(starting: Starting, others: readonly BoxId[]): boolean {
  const { box, file: { grid, definitions }, version, images, record, join } = starting;
  const dataAgents = dataAgentsOf(starting);
  const hasReplica = dataAgents.some(({ type }) => definitions.get(type)?.replica);
  // A replica that starts without its peers must not begin again if they remember it.
  if (record === undefined && hasReplica) return true;
  if (join === false || others.length === 0) return false;
  if (join || images.has(configAgentOn(box))) return true;
  const named = byPresentNames(images, grid);
  const fits = named.keys().every((id) => grid.agents.get(id)?.box === box);
  // Data without a grid record do not say which file they have run.
  const isEdited = record === undefined
    ? images.size > 0
    : record.version.fingerprint !== version.fingerprint;
  const isEmpty = dataAgents.some(({ id }) => !named.has(id));
  return !mayHaveGoOvid(grid) && (isEdited || isEmpty || !fits);
}

/** The stages that the boxes in a grid's folder have entered. Removed boxes, whose folders may linger, are skipped. */
export function enteredIn(folder: string): BoxAnswer[] {
  return journalsIn(folder).flatMap((journal) => {
    const { box, progress } = ifPermitted(() => readEntered(journal)) ?? {};
    if (box === undefined || progress === undefined) return [];
    if (isFinished(progress) && !progress.change.to.boxes.includes(box)) return [];
    return { box: box as BoxId, progress, restored: readRestored(journal) ?? "" };
  });
}
