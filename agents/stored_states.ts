// Reads the states of an agent outside its box, for `ovid check --data`, the check of fields and `ovid dump`. A replica
// that starts executes the end of its log only once its group runs, so that is done here.

import { finish } from "../core/data/capture.ts";
import { AgentInstance } from "../core/host/handlers/instance.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { plainStateIn } from "../core/host/records/entity_row.ts";
import { type Ledger, ledgerOf, ownOf } from "../core/host/records/ledger.ts";
import { replay } from "../core/host/records/replay.ts";
import { findNaN, nanError } from "../core/host/records/stored_state.ts";
import { validate } from "../core/schema/schema.ts";
import type { GroupApplication } from "./group/step.ts";
import * as paxos from "./paxos/state.ts";
import {
  attrsHolder,
  journalOf,
  layoutOf,
  positionOf,
  type ReplicatedJournal,
} from "./replicated/log/journal.ts";
import { journalResult } from "./replicated/protocol.ts";
import { executeWholeLog } from "./stored_replica.ts";
import { type EntityCache, entityKeysIn } from "../core/host/store/entity_cache.ts";
import type { Storage } from "../core/host/store/storage.ts";
import type { DurableImage } from "../core/messages/envelope.ts";
import type { AgentEntry } from "../core/grid/grid.ts";
import { fieldsOf } from "../core/data/record.ts";
import * as vr from "./vr/state.ts";
import {
  type OwnedRow,
  ownedRowsIn,
  type OwnedSource,
  rowsWithItems,
} from "../core/host/records/owned_rows.ts";
import { unlessThrown } from "../core/error.ts";

const journalIn = ({ state }: GroupApplication): ReplicatedJournal =>
  state as unknown as ReplicatedJournal;

/** The data of an agent or a replica, with a storage that writes to no file. */
export interface StoredData {
  readonly image: DurableImage | undefined;
  readonly storage: Storage;
}

/** The stored states of an agent, by their keys. A Map is one. The key is null for an agent without `keyedBy`. */
export interface StoredStates<Key = string | null> {
  readonly size: number;
  keys(): Iterable<Key>;
  get(key: Key): unknown;
  /** The stored JSON of a state that `get` has just returned; undefined if loading may have changed it. */
  jsonOf?(key: Key, state: unknown): string | undefined;
  /** The rows that the entities own, with the items of arrays that are to become rows. */
  rows?(): Generator<OwnedRow, void>;
}

export type CachedEntities = Pick<
  EntityCache,
  "size" | "keys" | "allKeys" | "peek" | "isUnwritten" | "rowOf" | "code" | "hasOwned"
>;

/** Calls `read` with entities. It may call it again with those of another replica. */
export type EntityReader = <T>(read: (entities: CachedEntities) => T) => T;

/** Decodes one entity at a time, and keeps none. */
export function statesIn(reading: EntityReader): StoredStates<string> {
  const keys = (from: string, limit: number) => reading((entities) => entities.keys(from, limit));
  return {
    size: reading(({ size }) => size),
    keys: () => entityKeysIn({ keys }),
    get: (key) => reading((entities) => entities.peek(key)),
    jsonOf: (key, state) => reading((entities) => storedJsonOf(entities, key, state)),
    *rows() {
      const source: OwnedSource = {
        allKeys: (from, limit) => reading((entities) => entities.allKeys(from, limit)),
        rowOf: (key) => reading((entities) => entities.rowOf(key)),
      };
      const { definition } = reading(({ code }) => code);
      if (definition.derived?.migratedArrays === undefined) {
        return yield* reading(({ hasOwned }) => hasOwned) ? ownedRowsIn(source) : [];
      }
      for (const key of entityKeysIn({ keys })) {
        // The dump or the check reports a state that cannot be loaded.
        const state = unlessThrown(() => reading((entities) => entities.peek(key)));
        yield* rowsWithItems(source, definition, key, state);
      }
    },
  };
}

function storedJsonOf(entities: CachedEntities, key: string, state: unknown): string | undefined {
  const { version, derived } = entities.code.definition;
  if (entities.isUnwritten(key) || derived?.updates?.hasImplied(state)) return undefined;
  return plainStateIn(entities.rowOf(key) ?? "", version);
}

/** Loads data as a start would. The instance must not run. */
export function loadOffline(
  entry: AgentEntry,
  definition: AgentDefinition,
  { image, storage }: StoredData,
  { takesMisfits = false }: { readonly takesMisfits?: boolean } = {},
): AgentInstance {
  const instance = new AgentInstance(entry, definition, () => 0, storage);
  instance.takesMisfits = takesMisfits;
  finish(instance.rebuild(image));
  return instance;
}

/**
 * The states of `agent` in its own instance or in that of a replica, and its ledger unless a store has that. A replica's
 * entries count even if they may not be committed.
 *
 * @throws {Error} if the code cannot execute an entry.
 */
export function openStates(
  instance: AgentInstance,
  agent: AgentDefinition,
): { readonly states: StoredStates; readonly ledger: Ledger | undefined } {
  const application = replayLog(instance);
  // The replica of a machine is its own agent.
  const log = agent === instance.definition ? undefined : application;
  const ledger = (log && ledgerOf(journalIn(log).durable)) ?? instance.ledger;
  // Replicas in format 3 have their entities in the log, and no store.
  const logged = log && requireRunnable(agent, log);
  const data = logged === undefined ? instance.stores[0] : undefined;
  if (data?.hasEntities) return { states: statesIn((read) => read(data.entities)), ledger };
  const whole = log ? logged : fieldsOf(instance.state).durable;
  if (agent.keyedBy === undefined) return { states: new Map([[null, whole]]), ledger };
  return { states: whole instanceof Map ? whole : new Map(), ledger };
}

/** Executes the whole log of a replica, and returns the state; undefined for other agents. */
function replayLog(instance: AgentInstance): GroupApplication | undefined {
  const { record } = instance.definition;
  if (record !== vr.recordSchema && record !== paxos.recordSchema) return undefined;
  const { durable } = instance.state as { readonly durable: vr.VrDurable | paxos.PaxosDurable };
  executeWholeLog(durable, (each) => instance.durable.apply(each, ""));
  const { application } = durable.checkpoint;
  // A store that lacks records which the log no longer has counts as damaged.
  instance.replicaStore?.apply(positionOf(journalIn(application)) ?? 0, []);
  return application;
}

/**
 * Builds an agent's durable state from that of its journal, as the executor that takes over would. Nothing is built of
 * a store, and then it returns undefined.
 *
 * @throws {Error} if the agent's code cannot read it.
 */
export function requireRunnable(agent: AgentDefinition, application: GroupApplication): unknown {
  if (layoutOf(journalIn(application)).stored !== undefined) return;
  const { state } = application;
  const { snapshot } = journalResult.parse(journalOf(agent).apply(state, { kind: "read" }));
  const checked = validate(agent.attrs, attrsHolder(journalIn(application)).attrs);
  if (snapshot === undefined || agent.durable === undefined || !checked.ok) return;
  const durable = finish(replay(agent, { snapshot, records: [] }, checked.value));
  const field = finish(findNaN(ownOf(durable)));
  if (field !== undefined) throw nanError(field, "its log");
  return ownOf(durable);
}
