// What a replica with a store keeps in memory, for store_copy.ts and store_upkeep.ts.

import type { ChunkReceiver, ChunkSender, PartWanted } from "../../core/host/store/chunk_parts.ts";
import type { KeyedData } from "../../core/host/store/keyed_data.ts";
import type { Sweep } from "../../core/host/store/sweep.ts";
import type { AgentId } from "../../core/id.ts";

/** The progress of a store copy that this replica is fetching. */
export interface Copying {
  readonly why: "behind" | "damaged" | "differs";
  /** How many records a source must have; 0 if any will do. */
  until: number;
  /** The replicas to copy from. `turn`, modulo their number, selects the current one. */
  sources: AgentId[];
  turn: number;
  /**
   * Whether a full copy of the rows is needed. False while replaying a source's latest records may
   * be enough.
   */
  needsRows: boolean;
  /** Identifies the part that the current `getRows` request asks for. */
  wanted: PartWanted;
  bookmark?: string | undefined;
  readonly receiver: ChunkReceiver;
  isAsking: boolean;
  /** When the last part of a throttled copy arrived. Cleared once the pause after it has begun. */
  takenAt?: number | undefined;
  waitMs: number;
  /** How many answers in a row said that the source lacks the records to continue the copy. */
  refusals: number;
  /** How many entities the source has, for progress reports. */
  entities: number;
  notedAt: number;
}

/** The in-memory state of a replica's store maintenance. */
export interface ReplicaUpkeep {
  copying?: Copying | undefined;
  /** The replicas that are copying this replica's store, each with the chunk being sent to it. */
  readonly readers: Map<AgentId, ChunkSender>;
  /**
   * The store's background sweep (indexing, upgrading rows, deleting old idempotency keys), with
   * the data and the target version that it was made for. It is replaced when either changes.
   */
  sweep?: { readonly own: Sweep; readonly data: KeyedData; readonly to: number };
  /** The keys of the timers that store_upkeep.ts currently has armed. */
  readonly timers: Set<string>;
  /**
   * Only at a leader: for each member, the version at which it reported that it needs no more rows
   * from the leader after an upgrade; 0 while it needs some.
   */
  readonly settled: Map<AgentId, number>;
  /** The store's damage as last seen, so that new damage is logged only once. */
  damage?: string | undefined;
  /** Whether this replica has, since its start, begun a copy because it failed an audit. */
  hasDiffered?: true;
  /** Whether this replica has, since its start, seen its group raise its version. */
  hasUpgraded?: true;
  /**
   * Whether this replica has begun a copy because its code lacks the `upgrade` that its rows need.
   */
  hasLackedUpgrade?: true;
}

export function upkeepOf({ state }: { readonly state: { upkeep?: ReplicaUpkeep } }): ReplicaUpkeep {
  return state.upkeep ??= { readers: new Map(), timers: new Set(), settled: new Map() };
}
