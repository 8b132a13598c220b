// What the stages of a change do to the data folder of a box, whether it enters them while it runs or starts in them.

import { withFounders } from "../../agents/steward/on_box.ts";
import type { Stored } from "../../agents/steward/protocol.ts";
import { hasTakenPart } from "../../agents/stored_replica.ts";
import { isSteward } from "../../core/change.ts";
import type { DurableImage } from "../../core/envelope.ts";
import { type AgentEntry, agentsOf, type Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { forgetFounders, foundersOf, markFounders } from "../journal/founders.ts";
import { forgetHeard, readHeard } from "../journal/heard.ts";
import type { Journal } from "../journal/journal.ts";
import { keepsData, readManifest } from "../journal/manifest.ts";
import type { Deployment } from "../box_options.ts";
import type { RunnableGrid } from "./load.ts";
import type { BoxStage } from "./stages.ts";

/** A box and the folder of its journal. */
export interface Disk {
  readonly box: BoxId;
  readonly folder: string;
}

/** Lets the replicas begin that a change founds on this box, and marks them as founders. */
export function founding(
  deployment: Deployment,
  { founded }: BoxStage,
  { box, folder }: Disk,
  stored: Readonly<Stored>,
  hasTakenPart: (replica: AgentEntry) => boolean,
): Deployment {
  const { definitions } = deployment;
  const grid = withFounders(deployment.grid, definitions, { box, stored, founded, hasTakenPart });
  const beginning = agentsOf(grid, box).filter(({ id, type, attrs }) =>
    definitions.get(type)?.replica && attrs !== deployment.grid.agents.get(id)?.attrs
  );
  markFounders(folder, { beginning, withData: [], now: Date.now() });
  return { ...deployment, grid };
}

/** Forgets the replicas that have left, and the groups that the box has left. Later ones may have the same names. */
export function forgetReplicas({ box, folder }: Disk, earlier: readonly Grid[], grid: Grid): void {
  const isReplica = ({ attrs }: AgentEntry) => attrs["replicas"] !== undefined;
  const before = earlier.flatMap(({ agents }) => [...agents.values()]).filter(isReplica);
  const own = agentsOf(grid, box).filter(isReplica);
  const stays = foundersOf(own);
  forgetFounders(folder, foundersOf(before).difference(stays));
  const isOfOwnGroup = (entry?: AgentEntry) => entry && !foundersOf([entry]).isDisjointFrom(stays);
  const gone = readHeard(folder).filter((id) =>
    before.some((entry) => entry.id === id) && !isOfOwnGroup(grid.agents.get(id))
  );
  forgetHeard(folder, new Set(gone));
}

/**
 * The agents whose data a box deletes when it starts in a stage. Those that it ran when it stopped count too, since it may
 * have missed whole changes.
 *
 * @param isOwn Whether the folder has the box's steward, and so is not that of another box.
 */
export async function discardedAtStart(
  { loaded: { grid }, discarded }: BoxStage,
  { box, folder }: Disk,
  stored: Iterable<AgentId>,
  isOwn: boolean,
): Promise<AgentId[]> {
  const manifest = await readManifest(folder, grid, box);
  const hasEnded = (id: AgentId) =>
    isOwn && id in manifest && !manifest[id]?.left && grid.agents.get(id)?.box !== box;
  return [...stored].filter((id) => !isSteward(id) && (discarded.includes(id) || hasEnded(id)));
}

/** Whether an agent has stored what anybody could miss. A replica that has only waited has not, nor has its client. */
export async function hasOwnData(
  journal: Pick<Journal, "read">,
  entry: AgentEntry,
  definitions: RunnableGrid["definitions"],
): Promise<boolean> {
  const definition = definitions.get(entry.type);
  if (!keepsData(definition) || definition?.type === "vr_client") return false;
  const image: DurableImage = await journal.read(entry.id);
  if (image.snapshot === undefined && image.records.length === 0) return false;
  return !definition?.replica || hasTakenPart(entry, definitions, new Map([[entry.id, image]]));
}
