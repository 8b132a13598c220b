// A change of a running grid, as boxes agree on it and store it. It leads from one version of the grid to the next
// through stages. Each stage is a grid itself, and the last one is the new grid as its file has it:
//
//   version 3 --agreed--> stage 0 --its tasks are done--> stage 1 --> ... --> version 4
//
// A change only goes forward. Boxes in different stages exchange mail, and a box that was down skips those that it has
// missed. config/change/ plans the stages, and agents/config_agent/ takes the boxes through them.

import { digestOf } from "../data/digest.ts";
import type { AgentEntry, Grid } from "./grid.ts";
import { replicaTimes, scaledMs } from "./timing.ts";
import type { AgentId, BoxId } from "../id.ts";

/** One version of a grid. */
export type GridVersion = {
  /** The JSON of its file. */
  readonly text: string;
  /** See {@linkcode fingerprintOf}. */
  readonly fingerprint: string;
  /** If its text says where shards are: the fingerprint of the file without that. See ../config/change/placed.ts. */
  readonly source?: string;
  /** The name of its file, without the folder. */
  readonly file: string;
  readonly boxes: readonly string[];
};

/** What the boxes agree on. */
export type AgreedChange = {
  /** The number of the version that it leads to. A grid that was never changed has version 0. */
  readonly number: number;
  /** Tells it from another change with the same number. */
  readonly id: string;
  readonly from: GridVersion;
  readonly to: GridVersion;
  /** The fingerprints of the versions before `from`, the latest last. */
  readonly earlier: readonly string[];
  /** What each stage but the last does, and what must be done before the next one begins. */
  readonly stages: readonly { readonly words: string; readonly tasks: readonly string[] }[];
  /**
   * The name that each box has given its disk, if it has run `from` when the change began. Only on that disk may a new
   * replica begin without data.
   */
  readonly disks: { readonly [box: string]: string };
  /** The groups that this change ends, and those of earlier ones whose end some box may have missed. */
  readonly ended: readonly string[];
};

/** How far the latest change has come, as far as one box knows. */
export type ChangeProgress = {
  readonly change: AgreedChange;
  /** An index into its stages, their number once it is finished, or {@linkcode standingBy}. */
  readonly stage: number;
  /** The tasks of that stage that are done. */
  readonly done: readonly string[];
};

/** The stage of a new box before the change is agreed. It runs no agent of the grid. */
export const standingBy = -1;

export const isFinished = ({ change, stage }: ChangeProgress): boolean =>
  stage === change.stages.length;

/** The boxes of both versions. They stay linked until the next change, so that a box that has left hears of it. */
export const boxesOfChange = ({ from, to }: AgreedChange): BoxId[] =>
  [...new Set([...from.boxes, ...to.boxes])] as BoxId[];

/** The boxes that only the new version has. */
export const addedBy = ({ from, to }: Pick<AgreedChange, "from" | "to">): string[] =>
  to.boxes.filter((box) => !from.boxes.includes(box));

/** The longest text of a version, in characters. Two of them travel in one message, as JSON within JSON. */
export const gridTextLengthMax = 200_000;

/** How many earlier versions a change remembers. */
export const earlierMax = 1000;

/** Equal for grids whose boxes do the same, however their files are laid out. It guards against accidents only. */
export function fingerprintOf({ agents, plugins, security, links }: Grid): string {
  const entries = new Map(Array.from(agents, ([id, entry]) => [id, withFormerLease(entry)]));
  const halves = [0, 1].map((half) => digestOf({ [half]: [entries, plugins, security, links] }));
  return halves.map((half) => half.toString(16).padStart(8, "0")).join("");
}

/**
 * Up to release 0.6.0, `electionTimeoutMs` also gave the replicas a `leaseMs`. Fingerprints are
 * stored, and compared between releases, so they still count it.
 */
function withFormerLease(entry: AgentEntry): AgentEntry {
  const { machine, viewChangeMs, leaseMs } = entry.attrs;
  if (machine !== "journal" || typeof viewChangeMs !== "number" || leaseMs !== undefined) {
    return entry;
  }
  const attrs = { ...entry.attrs, leaseMs: scaledMs(replicaTimes.leaseMs, viewChangeMs) };
  return { ...entry, attrs };
}

/** The part of a fingerprint that people see, as the hash of a version. */
export const shortHash = (fingerprint: string): string => fingerprint.slice(0, 8);

/** A version as messages name it: `version 2 (3f2a9c1b)`. An edit by hand changes the hash, and not the number. */
export const nameVersion = (number: number, fingerprint: string): string =>
  `version ${number} (${shortHash(fingerprint)})`;

const configAgentPrefix = "ovid.steward/";

/** The agent that takes a box through changes. No grid file names it: its box adds it. */
export const configAgentOn = (box: string): AgentId => `${configAgentPrefix}${box}` as AgentId;

export const isConfigAgent = (id: string): boolean => id.startsWith(configAgentPrefix);

export const configAgentType = "ovid.steward";

/** The name under which a box exchanges mail with its own config agent, as a client. */
export const boxItself = "ovid.box" as AgentId;

/** The task of a box to enter a stage. It only spares lost mail, so no stage waits long for a box that is silent. */
export const entering = (box: string): string => `enter ${box}`;

export const isEntering = (task: string): boolean => task.startsWith(entering(""));

/** The tasks that a stage waits for, in words. */
export function waitedFor({ change, stage, done }: ChangeProgress): string[] {
  const open = change.stages[stage]?.tasks.filter((task) => !done.includes(task)) ?? [];
  return open.map((task) => isEntering(task) ? `box ${task.slice(entering("").length)}` : task);
}

/**
 * What an agent sends to the config agent of its box when it has done a task. Like all mail, it leaves only when what it
 * follows from is durable. The agent sends it again until its stage is over, also after a restart.
 */
export const taskDone = (task: string) => ({ type: "ovid.done", task }) as const;
