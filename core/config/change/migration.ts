// The terms in which changes are planned. Each entry of the grid file that differs gets a migration of its own.

import type { AgentDefinition } from "../../definitions/define.ts";
import type { AgentEntry } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import type { DraftEntry } from "../draft.ts";

/** The agents that stand for one entry of a grid file, at one time. */
export interface EntryPlacement {
  /** The entry's agents, without its proxies. */
  readonly agents: readonly AgentEntry[];
  /** The proxy that every box has for it, except one on which an agent has its name. */
  readonly proxy?: Pick<AgentEntry, "type" | "attrs"> | undefined;
}

/** An entry of a grid file, with what it is expanded to. Gobby counts as one. */
export interface Placed extends EntryPlacement {
  readonly entry: DraftEntry;
}

/** A part of a migration, which takes one stage. An id that leaves a box must not return to it in a later phase. */
export interface MigrationPhase extends EntryPlacement {
  /** What happens, for people: `copy the data of counter to its new boxes`. */
  readonly words: string;
  /**
   * What its agents report by `taskDone`, under names that no other phase has. With none, the phase ends once the boxes
   * have entered it.
   */
  readonly tasks: readonly string[];
  /** The replicas that begin a new group in this phase. */
  readonly founds?: readonly AgentId[];
  /** Set for a last phase in which the entry may not answer. Its stage waits for nothing but its own tasks. */
  readonly pauses?: boolean;
}

/** How an entry gets to other boxes. After its last phase it is placed as the new file says. */
export interface Migration {
  /** The lines of the plan. */
  readonly words: readonly string[];
  readonly phases: readonly MigrationPhase[];
}

/** Why a difference cannot be applied to a running grid. */
export interface ChangeRefusal {
  /** What differs: `counter would change its type from a to b`. */
  readonly found: string;
  /** How to get there all the same. */
  readonly advice: string;
}

/** An entry that both files have, in other places. */
export interface Relocation {
  readonly before: Placed;
  readonly after: Placed;
  /** The definition of the entry's type; undefined for a composite. */
  readonly definition: AgentDefinition | undefined;
}

/** Plans one kind of relocation; undefined for other kinds. All boxes must come to the same result. */
export type Planner = (relocation: Relocation) => Migration | ChangeRefusal | undefined;
