// The entities of an agent in a folder of boxes, as JSON lines. One shard is open at a time, and one entity is decoded.

import { encodeData, encodePart } from "../../../core/data/data.ts";
import { Sharing } from "../../../core/data/sharing.ts";
import { messageOf } from "../../../core/error.ts";
import { describeGroup } from "../../../core/grid/parts.ts";
import { type OnProgress, sometimes } from "../../progress.ts";
import type { DumpedAgent } from "./agent.ts";
import type { Places } from "./places.ts";
import { statesAt } from "./states.ts";
import type { StoredStates } from "../../../agents/stored_states.ts";
import { describeRow, type OwnedRow } from "../../../core/host/records/owned_rows.ts";
import { storedRowOf } from "../../../core/schema/updates/row_schema.ts";
import { arraysIn } from "../../../core/host/records/array_items.ts";
import { filterFields } from "../../../core/schema/updates/state_schema.ts";
import { fieldsOf } from "../../../core/data/record.ts";

export interface DumpOptions {
  /** Called for each entity or shard that the dump lacks. */
  readonly onMissing: (text: string) => void;
  /** Called for each state that is dumped though it does not fit its schema. */
  readonly onMisfit: (text: string) => void;
  readonly onProgress?: OnProgress | undefined;
}

/**
 * Yields `{"key":…,"state":…}` for each entity of a shard, and then `{"key":…,"rows":…,"id":…,"row":…}` for each of
 * their rows. Undefined stands for one that cannot be read.
 */
export function* dumpLines(
  agent: DumpedAgent,
  { single, groups }: Places,
  options: DumpOptions,
): Generator<string | undefined, void> {
  let hasTold = false;
  const tell = sometimes((text) => {
    hasTold = true;
    options.onProgress?.(text);
  });
  for (const group of groups.length > 0 ? groups : [undefined]) {
    const name = describeGroup(group?.name ?? agent.entry.id);
    using open = new DisposableStack();
    let count = 0;
    try {
      const states = statesAt(
        agent,
        { group, single: groups.length > 1 ? undefined : single },
        open,
      );
      const progress = () => `dumped ${count} of ${states.size} entities of ${name}`;
      for (const key of states.keys()) {
        yield lineOf(agent, key, states, options);
        count++;
        tell(progress);
      }
      if (hasTold) options.onProgress?.(progress());
      let rowCount = 0;
      for (const row of states.rows?.() ?? []) {
        yield lineOfRow(agent, row, options);
        rowCount++;
        tell(() => `dumped ${rowCount} rows of ${name}`);
      }
      if (count !== states.size) {
        throw new Error(`its store has ${count} entities, expected ${states.size}`);
      }
    } catch (error) {
      options.onMissing(
        `Cannot read ${count > 0 ? "the rest of " : ""}${name}: ${messageOf(error)}`,
      );
    }
  }
}

function lineOf(
  { definition }: DumpedAgent,
  key: string | null,
  states: StoredStates,
  { onMissing, onMisfit }: DumpOptions,
): string | undefined {
  const quoted = JSON.stringify(key);
  const what = key === null ? "the state" : `entity ${quoted}`;
  try {
    const state = states.get(key);
    if (state === undefined) throw new Error("its store lists it, but has no state for it");
    const misfit = definition.derived?.updates?.findMisfit(state);
    if (misfit !== undefined) onMisfit(`${what} does not fit its schema: ${misfit}`);
    // The items of an array that becomes rows get the lines of rows.
    const fields = arraysIn(definition, state).map(({ field }) => field);
    const json = fields.length === 0
      ? states.jsonOf?.(key, state) ?? encodeState(state)
      : encodeState(filterFields(fieldsOf(state), (name) => !fields.includes(name)));
    return `{"key":${quoted},"state":${json}}`;
  } catch (error) {
    onMissing(`Cannot read ${what}: ${messageOf(error)}`);
  }
}

/** The line of a row. One that the code has no collection for, or cannot read, is written as it is stored. */
function lineOfRow(
  { definition }: DumpedAgent,
  row: OwnedRow,
  { onMissing, onMisfit }: DumpOptions,
): string | undefined {
  const { owner, collection, id } = row;
  try {
    const text = row.text();
    let value: unknown;
    try {
      value = definition.derived?.rowCodecs?.get(collection)?.decode(text);
    } catch (error) {
      onMisfit(`${describeRow(row)} does not fit its schema: ${messageOf(error)}`);
    }
    const place = JSON.stringify({ key: owner, rows: collection, id }).slice(0, -1);
    return `${place},"row":${encodeState(value ?? storedRowOf(text).state)}}`;
  } catch (error) {
    onMissing(`Cannot read ${describeRow(row)}: ${messageOf(error)}`);
  }
}

/** Encodes a state, with references only if it contains itself, since other programs cannot follow them. */
function encodeState(state: unknown): string {
  try {
    return encodeData(state);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return encodePart(state, 0, new Sharing());
  }
}
