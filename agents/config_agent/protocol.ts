// The messages of a config agent: with the other config agents, with its own box, and with the program that applies a
// change. The schemas are written by hand, so that a box need not load a library for them.

import type { Context, State } from "../../core/contract/agent.ts";
import type { AgreedChange, ChangeProgress, GridVersion } from "../../core/grid/change.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { plainSchema, type Schema } from "../../core/schema/schema.ts";

/** A round, and the box that leads it. */
export type ChangeBallot = readonly [round: number, box: string];

export type ChangeVote = { readonly ballot: ChangeBallot; readonly change: AgreedChange };

/** Where a box is, without the change itself. */
export type Position = {
  readonly number: number;
  readonly stage: number;
  readonly done: readonly string[];
};

/** What a config agent says of itself. */
export type ConfigReport = {
  /** The progress of the latest change; undefined before the first one. */
  readonly progress?: ChangeProgress;
  /**
   * The fingerprint of the version that the box runs, or ran before the change that is under way.
   */
  readonly fingerprint: string;
  /** Whether the box has entered the stage of `progress`, and has discarded the data that it no longer needs. */
  readonly hasEntered: boolean;
  /** The name of its disk, once it has been asked to take part in a change. */
  readonly disk?: string;
  /** The id of a change that it has proposed or voted for, and that is not known to be agreed yet. */
  readonly pending?: string;
  /** Set while it abstains after a lost disk: the boxes that it has yet to hear from. */
  readonly awaited?: readonly string[];
  /** Only for another config agent: see recall.ts. */
  readonly promised?: ChangeBallot;
  readonly vote?: ChangeVote;
};

type Test = (value: unknown) => boolean;

const text: Test = (value) => typeof value === "string";
const integer: Test = Number.isSafeInteger;
const optional = (test: Test): Test => (value) => value === undefined || test(value);
const listOf = (test: Test): Test => (value) => Array.isArray(value) && value.every(test);
const having = (fields: Readonly<Record<string, Test>>): Test => (value) =>
  typeof value === "object" && value !== null &&
  Object.entries(fields).every(([name, test]) => test(fieldsOf(value)[name]));

const texts = listOf(text);
const ballot: Test = (value) => Array.isArray(value) && integer(value[0]) && text(value[1]);
const version = having({ text, fingerprint: text, file: text, boxes: texts });
const change = having({
  number: integer,
  id: text,
  from: version,
  to: version,
  earlier: texts,
  stages: listOf(having({ words: text, tasks: texts })),
  disks: having({}),
  ended: texts,
});
const progress = having({ change, stage: integer, done: texts });

function schema<T>(fields: { readonly [K in keyof T]-?: Test }): Schema<T> {
  return plainSchema<T>((value) => {
    const issues = Object.entries<Test>(fields)
      .filter(([name, test]) => !test(fieldsOf(value)[name]))
      .map(([name]) => ({ message: "is not what a config agent expects", path: [name] }));
    return issues.length > 0 ? { issues } : { value: value as T };
  }, { type: "object" });
}

type Round = { number: number; ballot: ChangeBallot };

export const configAgentProtocol = {
  // From the program that applies a change. Each is answered by a report.
  /** With `enrol`, the box names its disk. `lost` has the boxes that an operator says are gone for good: see recall.ts. */
  "ovid.inquire": schema<{ enrol?: boolean; lost?: readonly string[] }>({
    enrol: () => true,
    lost: optional(texts),
  }),
  /** For a new box: run nothing, and wait for this change. */
  "ovid.standBy": schema<{ change: AgreedChange }>({ change }),
  /** For a box of the running grid: let the boxes agree on this change, or on one that came first. */
  "ovid.propose": schema<{ change: AgreedChange }>({ change }),
  "ovid.report": schema<{ report: ConfigReport }>({ report: having({ fingerprint: text }) }),

  // Between config agents.
  "ovid.prepare": schema<Round & { from: string }>({ number: integer, ballot, from: text }),
  "ovid.promise": schema<Round & { vote?: ChangeVote }>({
    number: integer,
    ballot,
    vote: optional(having({ ballot, change })),
  }),
  "ovid.accept": schema<ChangeVote>({ ballot, change }),
  "ovid.accepted": schema<Round>({ number: integer, ballot }),
  "ovid.outbid": schema<Round>({ number: integer, ballot }),
  /** With `asks`, the sender wants to hear the receiver's position. */
  "ovid.position": schema<Position & { asks?: boolean }>({
    number: integer,
    stage: integer,
    done: texts,
    asks: () => true,
  }),
  "ovid.progress": schema<{ progress: ChangeProgress }>({ progress }),

  // With its own box, and the agents there.
  /** To the box: run the grid of this stage. It answers with `ovid.entered`, also if it has done so before. */
  "ovid.enter": schema<{ progress: ChangeProgress }>({ progress }),
  "ovid.entered": schema<{ id: string; stage: number }>({ id: text, stage: integer }),
  /** From the box: there is a new link to that box, which may have lost its disk meanwhile. */
  "ovid.linked": schema<{ box: string }>({ box: text }),
  /** From the box: its disk lacks earlier writes. `id` tells this loss from an earlier one. */
  "ovid.lostDisk": schema<{ id: string; boxes: readonly string[] }>({ id: text, boxes: texts }),
  "ovid.done": schema<{ task: string }>({ task: text }),
};

export type ConfigAgentAttrs = {
  readonly box: string;
  /** The fingerprint of the box's grid file. */
  readonly fingerprint: string;
  /** Set if the box runs a file that was edited by hand after the last change. That version then replaces the stored one. */
  readonly edited?: GridVersion;
};

export const configAgentAttrs: Schema<ConfigAgentAttrs> = schema<ConfigAgentAttrs>({
  box: text,
  fingerprint: text,
  edited: optional(version),
});

/** What a config agent stores. */
export type Stored = {
  disk?: string;
  progress?: ChangeProgress;
  /** The ballot that the agent has promised in the agreement on the next change. */
  promised?: ChangeBallot;
  vote?: ChangeVote;
  /** The latest loss of a disk, with the boxes of the grid at that time: see recall.ts. */
  lostDisk?: {
    readonly id: string;
    readonly boxes: readonly string[];
    readonly isRecalled: boolean;
  };
};

/** A record sets fields of {@linkcode Stored}, or moves its progress on. */
export type ConfigAgentRecord = Stored & { stage?: number; done?: readonly string[] };

export const configAgentRecord: Schema<ConfigAgentRecord> = schema<ConfigAgentRecord>({
  disk: optional(text),
  progress: optional(progress),
  promised: optional(ballot),
  vote: optional(having({ ballot, change })),
  lostDisk: optional(having({ id: text, boxes: texts })),
  stage: optional(integer),
  done: optional(texts),
});

/** The attempt of a config agent to get a change agreed. */
export interface Proposal {
  /** The proposed change: the agent's own, until it hears of a vote for another. */
  change: AgreedChange;
  /** The highest ballot of such a vote. */
  votedAt?: ChangeBallot;
  ballot: ChangeBallot;
  /** The config agents that have answered in the present phase. */
  answered: string[];
  phase: "prepare" | "accept";
}

export interface ConfigVolatile {
  proposal: Proposal | undefined;
  /** The highest round that it has heard of. */
  round: number;
  /** By box: where the others have said that they are. */
  positions: Map<string, Position>;
  /** By box: what it has reported since this box has lost its disk, and the number of this box's change at that time. */
  recalled: Map<
    string,
    { number: number; promised: ChangeBallot | undefined; vote: ChangeVote | undefined }
  >;
  /** By box: when it was last heard. */
  heardAt: Map<string, number>;
  /** When this config agent came to its stage. */
  stageAt: number;
  hasEntered: boolean;
  /** How long it waits before it tells the others again. */
  tellMs: number;
}

export type ConfigAgent = State<Stored, ConfigVolatile>;

export type ConfigAgentContext = Context<
  ConfigAgentAttrs,
  typeof configAgentProtocol,
  never,
  "propose" | "tell" | "recall",
  ConfigAgentRecord,
  never
>;
