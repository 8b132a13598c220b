// A grid that may still have errors. It keeps what could be read, so that later checks can add their errors.

import type { Json } from "../data/data.ts";
import type { AgentSettings, GridLinks, GridSecurity, Target } from "../grid/grid.ts";
import type { Sharding } from "../grid/shard.ts";
import type { AgentId, BoxId, VirtualId } from "../id.ts";
import type { Consensus } from "../grid/parts.ts";
import type { Services } from "./composite.ts";
import type { Timing } from "../grid/timing.ts";

/** An agent as far as it could be read; fields with errors are undefined. */
export interface DraftEntry extends AgentSettings, Timing {
  /** The key of its entry. */
  readonly id: AgentId;
  /** The name of its type. */
  readonly type: string | undefined;
  /** Its box, or the first of `boxes`. */
  readonly box: BoxId | undefined;
  /** The boxes of an entry that lives on several, as written. */
  readonly boxes?: readonly BoxId[];
  /** As written; no schema has judged them yet. */
  readonly attrs: { readonly [name: string]: Json } | undefined;
  /** The routes that could be read. An agent behind one of them may not exist. */
  readonly routes: ReadonlyMap<VirtualId, readonly Target[]>;
  /** The box on which an entry with `boxes` has lived before, if it takes its data along. */
  readonly former?: BoxId;
  /** With how many of `boxes`, from the first on, the agent began; default: with all. */
  readonly founders?: number;
  /** How the boxes of an entry that lives on several agree. */
  readonly consensus?: Consensus;
  /** How an entry that lives on several boxes is divided. */
  readonly shard?: Sharding;
  /** For how many agents the entry stands. No entry of a draft has it: see counted.ts. */
  readonly count?: number;
  /** The entry with a `count` that it is one of. */
  readonly memberOf?: AgentId;
  /** The entry of the composite that it belongs to; undefined if it is in the file itself. */
  readonly owner?: AgentId;
}

/** A grid as it was written, as far as it could be read. */
export interface Draft {
  /** The agents whose ids could be read, in the order of the file. The agents of a composite follow it. */
  readonly agents: ReadonlyMap<AgentId, DraftEntry>;
  /** The types of entries that stand for several agents; default: those that come with Ovid. */
  readonly services?: Services;
  /** The name of each plugin type, and the path of its file as written. */
  readonly plugins: ReadonlyMap<string, string>;
  /** As written; a missing file is an empty path. */
  readonly security?: GridSecurity;
  /** How boxes reach each other, if not by a connection between any two. */
  readonly links?: GridLinks;
  /** The unchecked value of "simulation". Boxes ignore it; `checkSimulation` checks it. */
  readonly simulation?: Json;
}
