// Decides whether an agent of a host has its data in a store, and opens them.

import type { AgentDefinition } from "../../definition.ts";
import type { DurableImage } from "../../envelope.ts";
import type { AgentEntry } from "../../grid.ts";
import type { AgentId } from "../../id.ts";
import type { QuickChecks } from "../../quick_check.ts";
import type { Stores } from "../../store.ts";
import type { EntityCode } from "../entity_row.ts";
import { checkpointOf, firstOf, recordsOf } from "../image.ts";
import { arrivedRecord, isArriving } from "../row_records.ts";
import { readMeta } from "./keyed_data.ts";
import type { OpenOptions } from "./open.ts";
import {
  cacheMbDefault,
  type StoreLimits,
  storeLimits,
  type StoreRules,
  storeRules,
} from "./rules.ts";

/**
 * Where a host keeps the data of its agents with `keyedBy`.
 *
 * @internal
 */
export interface Storage {
  readonly stores: Stores;
  readonly limits?: StoreLimits | undefined;
  readonly rules?: StoreRules | undefined;
}

interface Owner {
  readonly entry: AgentEntry;
  readonly diskName: AgentId;
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
}

/** An heir reads the entities that it takes with the code of their agent. */
export function codeOf({ definition, attrs }: Owner, quick: QuickChecks): EntityCode {
  return { definition: definition["~heirOf"] ?? definition, quick, attrs };
}

export function openOptionsOf(owner: Owner, quick: QuickChecks, storage: Storage): OpenOptions {
  const { entry, diskName: agent, definition } = owner;
  const { stores, limits = storeLimits, rules = storeRules } = storage;
  // The attrs of an heir say nothing of those of its agent.
  const given = definition["~heirOf"] === undefined ? entry.attrs : undefined;
  const { cacheMb = cacheMbDefault } = entry;
  return { agent, stores, limits, rules, cacheMb, given, code: codeOf(owner, quick) };
}

/** What an heir finds of rows that have come to it: `none` if its data are pieces of a text, or nothing. */
export function rowsArrived(
  image: DurableImage | undefined,
  stores: Stores,
): "none" | "some" | "all" {
  const checkpoint = checkpointOf(image);
  if (checkpoint === undefined && !isArriving(firstOf(recordsOf(image)))) return "none";
  if (recordsOf(image).some((record) => record === arrivedRecord)) return "all";
  if (checkpoint === undefined) return "some";
  return readMeta(stores.open(checkpoint.name), checkpoint.name).isArriving ? "some" : "all";
}
