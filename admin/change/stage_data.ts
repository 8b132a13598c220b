// What the stages of a change do to the data folder of a box, whether it enters them while it runs or starts in them.

import { type Founding, onDisk } from "../../agents/config_agent/on_box.ts";
import { hasTakenPart } from "../../agents/stored_replica.ts";
import { descendsFrom } from "../../agents/config_agent/starting.ts";
import { type ChangeProgress, type GridVersion, standingBy } from "../../core/grid/change.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { type AgentEntry, agentsOf, byPresentNames, type Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { needsData } from "../../core/contract/keeps_data.ts";
import { formerOf } from "../../core/grid/parts.ts";
import type { Journal } from "../../box/journal/journal.ts";
import { readManifest } from "../../box/journal/manifest.ts";
import { readEntered } from "../../box/journal/version.ts";
import type { Deployment } from "../../box/box_options.ts";
import type { RunnableGrid } from "../load.ts";
import type { BoxStage } from "./stages.ts";

/** A box and the folder of its journal. */
export interface BoxFolder {
  readonly box: BoxId;
  readonly folder: string;
}

/** Lets the replicas that a change founds on this box begin their groups. */
export function founding(
  deployment: Deployment,
  { founded }: BoxStage,
  founder: Omit<Founding, "founded">,
): Deployment {
  const grid = onDisk(deployment.grid, deployment.definitions, { ...founder, founded });
  return { ...deployment, grid };
}

/**
 * Whether a change descends from what a box has run. Only then were the agents that it now lacks removed on purpose.
 */
export function leadsOn(progress: ChangeProgress, from: ChangeProgress | GridVersion): boolean {
  if (!("change" in from)) return descendsFrom(progress, from.fingerprint);
  const { to, id } = from.change;
  if (id === progress.change.id) return to.fingerprint === progress.change.to.fingerprint;
  return from.stage !== standingBy && descendsFrom(progress, to.fingerprint);
}

/** What a box has run before it starts or enters a stage. */
export interface BoxPast {
  /** The agents that may have data. */
  readonly agents: readonly AgentId[];
  /** See {@linkcode leadsOn}. */
  readonly isSuperseded: boolean;
}

/** The agents whose data a box deletes in a stage: those that the plan names, and those of versions that it has missed. */
export function discardedOf(
  { loaded: { grid }, discarded }: BoxStage,
  box: BoxId,
  stored: Iterable<string>,
  { agents, isSuperseded }: BoxPast,
): AgentId[] {
  // A former part may have either name on the disk.
  const names = new Set([...stored].flatMap((id) => [id, formerOf(id as AgentId)]));
  const ended = isSuperseded ? endedIn(grid, box, agents) : [];
  return [...new Set([...discarded, ...ended])].filter((id) =>
    names.has(id) || names.has(formerOf(id))
  );
}

/** Those of `agents` that a grid lacks on their box, under any name. */
export function endedIn(grid: Grid, box: BoxId, agents: readonly AgentId[]): AgentId[] {
  const named = byPresentNames(agents.map((id) => [id, id] as const), grid, box);
  return [...named].filter(([id]) => grid.agents.get(id)?.box !== box).map(([, id]) => id);
}

/** What a starting box has run last, by its folder. Without a sign that the folder is its own, that is its grid file. */
export async function pastOf(
  { box, folder }: BoxFolder,
  progress: ChangeProgress,
  own: { readonly grid: Grid; readonly version: GridVersion },
  grid: Grid,
): Promise<BoxPast> {
  const entered = readEntered(folder);
  if (entered?.box !== box) {
    const agents = agentsOf(own.grid, box).map(({ id }) => id);
    return { agents, isSuperseded: leadsOn(progress, own.version) };
  }
  const manifest = Object.entries(await readManifest(folder, grid, box));
  const agents = manifest.flatMap(([id, { left }]) => left ? [] : id as AgentId);
  return { agents, isSuperseded: leadsOn(progress, entered.progress) };
}

/** Whether an agent has stored data that matter. A replica that has only waited has not, nor has its client. */
export async function hasOwnData(
  journal: Pick<Journal, "read">,
  entry: AgentEntry,
  definitions: RunnableGrid["definitions"],
): Promise<boolean> {
  const definition = definitions.get(entry.type);
  if (!needsData(definition)) return false;
  const image: DurableImage = await journal.read(entry.id);
  if (image.snapshot === undefined && image.records.length === 0) return false;
  return !definition?.replica || hasTakenPart(entry, definitions, new Map([[entry.id, image]]));
}
