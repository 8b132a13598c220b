// What a box does for its config agent, whether it is real or simulated: which grid it runs, and which replicas begin.

import {
  boxesOfChange,
  type ChangeProgress,
  configAgentOn,
  configAgentType,
  isFinished,
} from "../../core/grid/change.ts";
import { finish } from "../../core/data/capture.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { type AgentEntry, agentsOf, type Grid } from "../../core/grid/grid.ts";
import { AgentInstance } from "../../core/host/handlers/instance.ts";
import { type AgentId, type BoxId, compareBytes } from "../../core/id.ts";
import { asNew } from "../new_group.ts";
import type { ConfigAgent, ConfigAgentAttrs, Stored } from "./protocol.ts";
import { supersedes } from "./starting.ts";
import { configAgent } from "./config_agent.ts";

function entryOf(attrs: ConfigAgentAttrs): AgentEntry {
  const box = attrs.box as BoxId;
  return { id: configAgentOn(box), type: configAgentType, box, attrs, routes: new Map() };
}

/** More than any change has. */
const stagesMax = 2 ** 16;

/** Tells a server of Gobby which stage its box runs: see config/change/gobby.ts. */
function withEra(entry: AgentEntry, progress: ChangeProgress | undefined): AgentEntry {
  if (progress === undefined || entry.type !== "gobby_server") return entry;
  const era = progress.change.number * stagesMax + progress.stage;
  return { ...entry, attrs: { ...entry.attrs, era } };
}

/**
 * The grid for the host and the links of a box: with a config agent on each box, also on those of its last change.
 *
 * @param progress Its stage must be that of `grid`.
 */
export function withConfigAgents(
  grid: Grid,
  own: ConfigAgentAttrs,
  progress?: ChangeProgress,
): Grid {
  const former = progress === undefined ? [] : boxesOfChange(progress.change);
  const boxes = [...new Set([...grid.boxes, ...former, own.box as BoxId])].sort(compareBytes);
  const configAgents = boxes.map((box) => entryOf({ ...own, box }));
  const entries = [...grid.agents.values(), ...configAgents];
  const agents = new Map(entries.map((entry) => [entry.id, withEra(entry, progress)]));
  return { ...grid, agents, boxes };
}

/** What the config agent of a box has stored, from what the disk has of it. */
export function readConfigAgent(box: BoxId, image: DurableImage | undefined): Readonly<Stored> {
  const instance = new AgentInstance(entryOf({ box, fingerprint: "" }), configAgent, () => 0);
  finish(instance.rebuild(image));
  return (instance.state as ConfigAgent).durable;
}

/**
 * How the grid file of a starting box relates to what the box has stored. It runs its file if that is `current` or
 * `edited`, and otherwise the stage of its progress.
 */
export function relationOf(
  fingerprint: string,
  progress: ChangeProgress | undefined,
): "current" | "older" | "edited" | "changing" {
  if (progress === undefined) return "current";
  if (!isFinished(progress)) return "changing";
  if (fingerprint === progress.change.to.fingerprint) return "current";
  return supersedes(progress, fingerprint) ? "older" : "edited";
}

/** A box that enters a stage, or starts in it. */
export interface Founding {
  readonly box: BoxId;
  readonly stored: Readonly<Stored>;
  /** The replicas whose groups the change has founded so far. */
  readonly founded: ReadonlySet<AgentId>;
  /** Whether a replica of this box has stored anything as a member of its group. */
  readonly hasTakenPart: (replica: AgentEntry) => boolean;
}

/** A stage for the disk that the box has. */
export function onDisk(
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  founding: Founding,
): Grid {
  const { box, stored: { disk, progress } } = founding;
  const named = progress?.change.disks[box];
  if (progress === undefined || named === undefined) return grid;
  if (named === disk) return withFounders(grid, definitions, founding);
  return isFinished(progress) ? grid : withoutVotes(grid, box);
}

/** On its former disk the box may have been in a later stage, and the change may have counted on that. */
function withoutVotes(grid: Grid, box: BoxId): Grid {
  const agents = new Map(grid.agents);
  for (const entry of agentsOf(grid, box).filter(({ type }) => type === "gobby_server")) {
    agents.set(entry.id, { ...entry, attrs: { ...entry.attrs, hasNewDisk: true } });
  }
  return { ...grid, agents };
}

/**
 * Lets the replicas of new groups begin without data. That is safe only on the disk that the box had before the change:
 *
 * 1. A and B begin a new group, and commit a request.
 * 2. B loses its disk, and hears of the change from C.
 * 3. If B began again, B and C would be a majority that knows nothing of the request.
 */
function withFounders(
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  { box, founded, hasTakenPart }: Founding,
): Grid {
  const others = [...grid.agents.values()]
    .filter((entry) => entry.box !== box || !founded.has(entry.id) || hasTakenPart(entry));
  return asNew(grid, definitions, new Set(others.map(({ id }) => id)));
}
