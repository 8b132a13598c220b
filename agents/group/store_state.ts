// What a replica with a store keeps in memory, for store_copy.ts and store_upkeep.ts.

import type { ChunkReceiver, ChunkSender, PartWanted } from "../../core/host/store/chunk_parts.ts";
import type { KeyedData } from "../../core/host/store/keyed_data.ts";
import type { Sweep } from "../../core/host/store/sweep.ts";
import type { AgentId } from "../../core/id.ts";

/** A copy that this replica fetches. */
export interface Copying {
  readonly why: "behind" | "damaged" | "differs";
  /** How many records a source must have; 0 if any will do. */
  until: number;
  /** Who is asked, and the index of the one that is asked now. */
  sources: AgentId[];
  turn: number;
  /** False while the latest records of a source may be enough. */
  needsRows: boolean;
  /** The present question. */
  wanted: PartWanted;
  bookmark?: string | undefined;
  readonly receiver: ChunkReceiver;
  isAsking: boolean;
  /** When the last part came, until the rest after it has begun. */
  takenAt?: number | undefined;
  waitMs: number;
  /** How many answers in a row have said that the copy cannot go on. */
  refusals: number;
  /** How many entities its source has. */
  entities: number;
  notedAt: number;
}

export interface Upkeep {
  copying?: Copying | undefined;
  /** The replicas that copy this one's rows. */
  readonly readers: Map<AgentId, ChunkSender>;
  /** The sweep, and for which data and version it was made. It is made anew when they change. */
  sweep?: { readonly own: Sweep; readonly data: KeyedData; readonly to: number };
  /** The keys of the timers of store_upkeep.ts that are set. */
  readonly timers: Set<string>;
  /** Only at a leader: the latest version of which each member has said that it has no unsettled entity. */
  readonly settled: Map<AgentId, number>;
  /** The damage that was noted last. */
  damage?: string | undefined;
  /** Whether it has fetched a copy because of an audit, and whether it has seen its group raise its version. */
  hasDiffered?: true;
  hasUpgraded?: true;
  /** Whether it has fetched a copy because its code lacks the `upgrade` that its rows need. */
  hasLackedUpgrade?: true;
}

export function upkeepOf({ state }: { readonly state: { upkeep?: Upkeep } }): Upkeep {
  return state.upkeep ??= { readers: new Map(), timers: new Set(), settled: new Map() };
}
