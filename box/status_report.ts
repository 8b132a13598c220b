// The typed part of a box's status, from which commands and metrics draw their conclusions. The
// fields `statuses`, `awaits`, `objections` and `remarks` of a status are derived from it.

import type { AgentReport } from "../core/host/findings.ts";

/** Names an agent within a sentence. With `isTitled`, the word "agent" comes before the name. */
export type Mention = {
  readonly agent: string;
  readonly isTitled?: true;
};

/** A text with its agents marked, so that a command can show them by their names in the grid file. */
export type Words = readonly (string | Mention)[];

/** A finding that a box reports about itself. */
export type BoxFinding = {
  /**
   * - `awaits`: what the box waits for before it is ready.
   * - `objection`: what needs an operator, though the box may be ready.
   * - `lowDisk`: that its disk is nearly full.
   * - `remark`: what an operator should know, though all is well.
   */
  readonly kind: "awaits" | "objection" | "lowDisk" | "remark";
  readonly words: Words;
};

/** An agent that is not running, or whose report is not empty. */
export type ReportedAgent = AgentReport & {
  /** A running executor has the name of the agent or shard that it runs. */
  readonly agent: string;
  readonly life: string;
};

export type BoxReport = {
  readonly agents: readonly ReportedAgent[];
  readonly findings: readonly BoxFinding[];
};

export const titled = (agent: string): Mention => ({ agent, isTitled: true });

/** Names an agent by its id, as logs and JSON do. */
export const byId = ({ agent, isTitled }: Mention): string => isTitled ? `agent ${agent}` : agent;

export function textOf(words: Words, nameOf: (mention: Mention) => string = byId): string {
  return words.map((part) => typeof part === "string" ? part : nameOf(part)).join("");
}

export function joinWords(all: readonly Words[], separator: string): Words {
  return all.flatMap((words, index) => index === 0 ? words : [separator, ...words]);
}

/** The words of the findings that have one of these kinds. */
export function wordsOf(
  { findings }: Pick<BoxReport, "findings">,
  ...kinds: BoxFinding["kind"][]
): Words[] {
  return findings.filter(({ kind }) => kinds.includes(kind)).map(({ words }) => words);
}

export function describeStoreTrouble(agent: string, why: string): Words {
  return ["has trouble with the store of ", titled(agent), `. ${why}`];
}
