// A stand-in for an agent that loads its states as they were recorded: without defaults, and before `upgrade`. The usual
// readers then give the old states, whether those are in a store, a snapshot, a journal or a replicated log.

import { copyData, type Data, type Fields, isFields } from "../../data/data.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { Entities, EntityRecord } from "../../definitions/entities.ts";
import { filterFields } from "../updates/state_schema.ts";
import { isUpdateRecord } from "../updates/updates.ts";
import type { StoredState } from "./compare.ts";
import { withDerived } from "../../contract/own_parts.ts";
import { applyOwnedTo, isOwnedEntry, ownedRecordLength } from "../../contract/owned_keys.ts";

/** The version that has written a state. It is a field, since readers encode and copy states. */
const versionField = "ovid.writtenBy";

const versionOf = (agent: AgentDefinition, loaded: Fields): number =>
  Number(loaded[versionField] ?? agent.version);

/** A shallow copy of a state that `unconverted(agent)` has loaded, without the fields that Ovid keeps in it. */
export function storedStateOf(agent: AgentDefinition, loaded: Fields): StoredState {
  const state = filterFields(loaded, (name) => !name.startsWith("ovid."));
  return { state, version: versionOf(agent, loaded) };
}

/** The stand-in for an agent whose `durable` is a schema. It must never run, nor write to a disk. */
export function unconverted(agent: AgentDefinition): AgentDefinition {
  const { updates, entity } = agent.derived ?? {};
  const { index: _index, sortable: _sortable, unique: _unique, search: _search, ...unindexed } =
    agent;
  const rest = { ...unindexed, ...withDerived(agent, { updates: undefined }) };
  const defaulted = Object.keys(updates?.complete({}) ?? {});
  const marked = (state: unknown, version: number): Fields =>
    isFields(state) ? { ...state, [versionField]: version } : {};
  const apply = (state: Fields, record: unknown): undefined => {
    const isOld = versionOf(agent, state) < agent.version;
    if (isUpdateRecord(record)) {
      const { version = 1 } = record[0];
      if (isOld && version === agent.version) upgradeInPlace(agent, state);
      // An update of the present version is only assigned.
      applyTo(agent, state, [{ ...record[0], version: agent.version }]);
      state[versionField] = version;
    } else if (!updates?.hasRecord) applyTo(agent, state, record);
    // The author's `apply` knows only the present shape.
    else if (!isOld) applyToStoredFields(agent, state, record, defaulted);
  };
  if (entity === undefined) return { ...rest, durable: () => ({}), upgrade: marked, apply };
  return {
    ...rest,
    ...withDerived(rest, { entity: { ...entity, durable: () => ({}) } }),
    upgrade: (entities, version) =>
      new Map(
        Array.from(
          entities as Entities,
          ([key, state]) => [key, isOwnedEntry(key, state) ? state : marked(state, version)],
        ),
      ),
    apply(entities: Entities, record: EntityRecord): undefined {
      const [key, own] = record;
      if (record.length === 1) return void entities.delete(key);
      if (record.length >= ownedRecordLength) return applyOwnedTo(entities, record);
      const state = entities.get(key) ?? {};
      entities.set(key, state);
      apply(state as Fields, own);
    },
  };
}

function applyTo(agent: AgentDefinition, state: Fields, record: unknown): void {
  if (agent.derived?.entity === undefined) agent.apply?.(state, record);
  else agent.apply?.(new Map([["", state]]), ["", record]);
}

/** A default is recorded before `apply` first changes it. So the code that wrote a record lacked each missing field. */
function applyToStoredFields(
  agent: AgentDefinition,
  state: Fields,
  record: unknown,
  defaulted: readonly string[],
): void {
  const isBlank = Object.keys(state).length === 0;
  const missing = isBlank ? [] : defaulted.filter((name) => !Object.hasOwn(state, name));
  applyTo(agent, state, record);
  for (const name of missing) delete state[name];
}

/** For a state that the present code has already updated. */
function upgradeInPlace(agent: AgentDefinition, loaded: Fields): void {
  const { state, version } = storedStateOf(agent, loaded);
  try {
    const upgraded = agent.derived?.updates?.ownUpgrade?.(copyData(state) as Data, version) ??
      state;
    for (const name in loaded) delete loaded[name];
    Object.assign(loaded, upgraded);
  } catch {
    // Loading the entity with the agent's own code reports this.
  }
}
