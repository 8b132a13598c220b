// What Ovid itself knows about an agent, as opposed to the fields that a user's `status` returns.
// The two stay apart, since a user may choose any name, and Ovid's readers must not mistake such a
// field for a finding. Only the flat form, which `ovid status --json` prints as `says`, mixes them.

import type { AgentStatus } from "../contract/agent.ts";
import type { RunsByStatus } from "../contract/run_statuses.ts";
import type { SweepFindings } from "./store/keyed_data.ts";
import type { PendingStatus } from "./work/pending_status.ts";

/** Ovid's findings about one agent. Each is missing where it does not apply. */
export type AgentFindings = ReplicaFindings & SweepFindings & {
  /** Whether it can do its work. A user's `status` sets this with its field `ready`. */
  readonly ready?: boolean;
  /** What it needs before it can serve, in words. Unlike `ready`, it may depend on other boxes. */
  readonly needs?: string;
  /** The error that its `status` function has thrown. */
  readonly statusError?: string;
  /** Set by an executor whose agent has stopped itself. */
  readonly stopped?: true;
  /** How many entities it has. While its data move, how many have arrived. */
  readonly entities?: number;
  /** While the agent's index is being built: how many entities are indexed so far. */
  readonly indexed?: number;
  /** The index fields that are being built, so that lists by them wait; `["*"]` for all. */
  readonly indexing?: readonly string[];
  /** Set while it stores the defaults that its entities show. */
  readonly storesDefaults?: true;
  /** Set while some entity may have an array that is to become rows. */
  readonly migratesArrays?: true;
  /** The collections of rows whose index is being built. */
  readonly indexesRows?: string;
  /** Set if a restore holds all its activities. */
  readonly holdsWork?: true;
  /** Why its store cannot be read or written. */
  readonly storeFault?: string;
  /** The agents whose durable questions it holds back, since too many are open. */
  readonly holdsBackQuestionsOf?: readonly string[];
  readonly subscribers?: number;
  /** For a workflow, how many runs have each status. */
  readonly runs?: RunsByStatus;
  readonly pending?: PendingStatus;
  /** Set while it cannot keep up with its messages. */
  readonly overloaded?: true;
};

/** The findings that only a replica has. */
type ReplicaFindings = {
  /** False while it waits to become a member of its group. */
  readonly member?: false;
  /** The leader that it hears, which may be itself; null if it hears no leader. */
  readonly leader?: string | null;
  readonly epoch?: number;
  readonly view?: number;
  /** How many operations it has executed. */
  readonly position?: number;
  readonly members?: readonly string[];
  /** The version of its code, and that of its group if the two differ. */
  readonly version?: number;
  readonly groupVersion?: number;
  /** From a leader: the members whose code lacks the version that the group upgrades to. */
  readonly upgrade?: { readonly to: number; readonly waitsFor: readonly string[] };
  /** From a leader: how many members it has and hears, and how far the slowest one is behind. */
  readonly leading?: { readonly members: number; readonly up: number; readonly lag: number };
  /** The members whose state differed from its own when they last compared. */
  readonly differsFrom?: readonly string[];
  /** How many entities may differ from those of other replicas; see store/group_version.ts. */
  readonly unsettled?: number;
};

/** The status of one agent, in its two parts. */
export type AgentReport = {
  /** The agent's own fields. Ovid shows them, and draws no conclusion from them. */
  readonly own: AgentStatus;
  readonly findings: AgentFindings;
};

/** The name of each finding in the flat form. A new one gets a name that begins with `ovid.`. */
export const flatNames: { readonly [name in keyof AgentFindings]-?: string } = {
  ready: "ready",
  needs: "ovid.awaits",
  statusError: "fault",
  stopped: "stopped",
  entities: "entities",
  indexed: "indexed",
  indexing: "ovid.indexing",
  holdsWork: "holdsWork",
  storeFault: "ovid.store",
  holdsBackQuestionsOf: "holdsBackQuestionsOf",
  subscribers: "subscribers",
  runs: "ovid.runs",
  pending: "ovid.pending",
  overloaded: "overloaded",
  member: "member",
  leader: "leader",
  epoch: "epoch",
  view: "view",
  position: "position",
  members: "members",
  version: "version",
  groupVersion: "groupVersion",
  upgrade: "upgrade",
  leading: "ovid.leading",
  differsFrom: "differsFrom",
  unsettled: "unsettled",
  upgraded: "upgraded",
  toUpgrade: "toUpgrade",
  storesDefaults: "ovid.storesDefaults",
  migratesArrays: "ovid.migratesArrays",
  indexesRows: "ovid.indexesRows",
  outdated: "outdated",
  unindexed: "unindexed",
  duplicate: "ovid.duplicate",
};

/** The flat form of a report: one object, in which a finding replaces an own field of its name. */
export function flatten({ own, findings }: AgentReport): AgentStatus {
  const fields = Object.entries(findings)
    .map(([name, value]) => [flatNames[name as keyof AgentFindings], value]);
  return { ...own, ...Object.fromEntries(fields) };
}

/** A `status` function. Only those of Ovid's own agents have `report`, which the host prefers. */
export interface StatusFunction<S, C> {
  (state: S, ctx: C): AgentStatus;
  readonly report?: (state: S, ctx: C) => AgentReport;
}

/** Makes the `status` function of a built-in agent that has findings of its own. */
export function reporting<S, C>(report: (state: S, ctx: C) => AgentReport): StatusFunction<S, C> {
  return Object.assign((state: S, ctx: C) => flatten(report(state, ctx)), { report });
}
