// What a deploy will do to the stored fields of a grid's agents, for `ovid check --data` and `ovid sim --from`. It takes
// the data of one box after the other, reads one entity at a time, and counts only the latest replica of each group.

import { fieldsOf } from "../core/data/record.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { assert, messageOf, unlessThrown } from "../core/error.ts";
import { compareState, type FieldFinding } from "../core/schema/field_check/compare.ts";
import { type FieldReport, FieldTally } from "../core/schema/field_check/tally.ts";
import { storedStateOf, unconverted } from "../core/schema/field_check/unconverted.ts";
import type { AgentEntry, Grid } from "../core/grid/grid.ts";
import type { Storage } from "../core/host/store/storage.ts";
import { agentOfGroup, describeGroup, groupOf, roleOf, wholeType } from "../core/grid/parts.ts";
import { loadOffline, openStates, type StoredData, type StoredStates } from "./stored_states.ts";
import { withParts } from "./replicated/definitions.ts";
import { isLater, survivorOf } from "./stored_replica.ts";
import type { OwnedRow } from "../core/host/records/owned_rows.ts";
import { MapStore } from "../core/host/store/map_store.ts";
import type { Stores } from "../core/store.ts";
import { storedRowOf } from "../core/schema/updates/row_schema.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** Nothing is flushed. The records of a journal fit in memory, since a snapshot replaces them when they are many. */
export function readOnlyStorage(stores: Pick<Stores, "open" | "view">): Storage {
  return {
    stores: {
      create: (agent) => new MapStore(agent),
      open: (name) => stores.open(name),
      view: (name) => stores.view(name),
    },
    limits: { entities: Infinity, rows: Infinity, recordsLength: Infinity },
  };
}

/** The findings in one group, or in an agent on a single box. */
interface Counted {
  readonly agent: string;
  readonly isKeyed: boolean;
  /** Whether the data are from before the agent moved to several boxes. */
  readonly isFormer: boolean;
  readonly rank: readonly number[];
  readonly tally: FieldTally;
  /** By collection. */
  readonly rows: ReadonlyMap<string, FieldTally>;
}

/** Counts the entities of one agent or replica. */
export interface FieldPass {
  /**
   * Counts the next entity, in the order of the stored keys.
   *
   * @param recorded Its state, if the caller has that exactly as it is stored. That saves loading it again.
   */
  add(key: string, recorded?: unknown): void;
  /**
   * Counts the remaining entities, and adds all to the reports.
   *
   * @throws {Error} if the data cannot be read.
   */
  finish(tell?: (progress: () => string) => void): void;
}

export class FieldCheck {
  readonly #definitions: Definitions;
  readonly #unconverted: Definitions;
  readonly #counted = new Map<string, Counted>();

  constructor(grid: Grid, definitions: Definitions) {
    const standIns = [...definitions]
      .filter(([type, agent]) => roleOf(type) === undefined && agent.derived?.updates !== undefined)
      .map(([type, agent]) => [type, unconverted(agent)] as const);
    this.#definitions = definitions;
    this.#unconverted = withParts(new Map(standIns), grid);
  }

  /**
   * Counts the data of an agent or a replica, if its `durable` is a schema.
   *
   * @throws {Error} if they cannot be read.
   */
  add(entry: AgentEntry, data: StoredData): void {
    this.begin(entry, data)?.finish();
  }

  /** Like {@linkcode add}, for a caller that goes through the entities itself. Undefined if the data do not count. */
  begin(entry: AgentEntry, data: StoredData): FieldPass | undefined {
    try {
      return this.#begin(entry, data);
    } catch (error) {
      return {
        add() {},
        finish(): never {
          throw error;
        },
      };
    }
  }

  #begin(entry: AgentEntry, data: StoredData): FieldPass | undefined {
    const agent = this.#definitions.get(wholeType(entry.type));
    const role = roleOf(entry.type);
    if (agent?.derived?.updates === undefined) return;
    if (role !== undefined && role !== "replica" && role !== "former") return;
    const group = role === undefined ? entry.id : groupOf(entry.id);
    const place = role === "replica" ? group : entry.id;
    const rank = role === "replica" ? survivorOf(entry, this.#unconverted, data.image).rank : [0];
    if (!isLater({ rank }, this.#counted.get(place))) return;

    const name = describeGroup(group);
    const stored = loadStates(entry, this.#unconverted, data);
    const applied = agent.derived?.updates.hasRecord ? this.#applied(entry, data) : undefined;
    const tally = new FieldTally();
    let added = 0;
    const add = (key: string | null, recorded?: unknown): void => {
      added++;
      if (key === null && Object.keys(fieldsOf(stored.get(key))).length === 0) return;
      const source = recorded === undefined ? stored : { get: () => recorded };
      tally.add(key ?? name, findingsOf(agent, key, source, applied));
    };
    const finish: FieldPass["finish"] = (tell) => {
      let skipped = added;
      for (const key of added > 0 && added === stored.size ? [] : stored.keys()) {
        if (skipped-- > 0) continue;
        add(key);
        tell?.(() => `compared ${tally.entities} of ${stored.size} entities of ${name}`);
      }
      const isKeyed = agent.keyedBy !== undefined;
      const isFormer = role === "former";
      // Code that cannot load the data is reported for that.
      const states = agent.rows && unlessThrown(() => loadStates(entry, this.#definitions, data));
      const rows = tallyRows(
        agent,
        states?.rows?.() ?? [],
        (count) => tell?.(() => `compared ${count} rows of ${name}`),
      );
      this.#counted.set(place, {
        agent: agentOfGroup(group),
        isKeyed,
        isFormer,
        rank,
        tally,
        rows,
      });
    };
    return { add, finish };
  }

  /** Gives the states as the agent's own code loads them. If it refuses the data, it throws for each key. */
  #applied(entry: AgentEntry, data: StoredData): Pick<StoredStates, "get"> {
    try {
      return loadStates(entry, this.#definitions, data);
    } catch (error) {
      return {
        get(): never {
          throw error;
        },
      };
    }
  }

  reports(): FieldReport[] {
    const filled = this.#counted.values().filter(({ tally }) => tally.entities > 0);
    return [...Map.groupBy(filled, ({ agent }) => agent)].flatMap(([agent, all]) => {
      const present = all.filter(({ isFormer }) => !isFormer);
      const counted = present.length > 0 ? present : all;
      const isKeyed = all.some((each) => each.isKeyed);
      const reportOf = (tallies: readonly FieldTally[]): FieldReport => {
        const total = new FieldTally();
        for (const tally of tallies) total.merge(tally);
        return { agent, isKeyed, entities: total.entities, changes: total.changes() };
      };
      const collections = [...new Set(counted.flatMap(({ rows }) => [...rows.keys()]))].sort();
      return [
        reportOf(counted.map(({ tally }) => tally)),
        ...collections.map((name) => (
          { ...reportOf(counted.flatMap(({ rows }) => rows.get(name) ?? [])), rows: name }
        )),
      ];
    });
  }
}

/** The findings of each collection that the code has. */
function tallyRows(
  { derived }: AgentDefinition,
  rows: Iterable<OwnedRow>,
  onRow: (count: number) => void,
): Map<string, FieldTally> {
  const tallies = new Map<string, FieldTally>();
  let count = 0;
  for (const { owner, collection, id, text } of rows) {
    onRow(++count);
    const code = derived?.rowCodecs?.get(collection)?.code;
    if (code === undefined) continue;
    let findings: FieldFinding[];
    try {
      findings = compareState(code, storedRowOf(text()));
    } catch (error) {
      const detail = `cannot be loaded: ${messageOf(error)}`;
      findings = [{ kind: "misfit", path: "(the whole row)", detail }];
    }
    tallies.getOrInsertComputed(collection, () => new FieldTally()).add(`${owner}/${id}`, findings);
  }
  return tallies;
}

/** @param applied The states after the author's `apply`, if there is one. Only those tell what fits. */
function findingsOf(
  agent: AgentDefinition,
  key: string | null,
  stored: Pick<StoredStates, "get">,
  applied: Pick<StoredStates, "get"> | undefined,
): FieldFinding[] {
  let found: FieldFinding[] = [];
  try {
    found = compareState(agent, storedStateOf(agent, fieldsOf(stored.get(key))));
    const updates = agent.derived?.updates;
    if (applied === undefined || updates === undefined) return found;
    const misfits = updates.differencesOf(updates.recorded(applied.get(key)))
      .flatMap(({ kind, path, detail }) => kind === "misfit" ? [{ kind, path, detail }] : []);
    return [...found.filter(({ kind }) => kind !== "misfit"), ...misfits];
  } catch (error) {
    if (found.some(({ kind }) => kind === "misfit")) return found;
    const detail = `cannot be loaded: ${messageOf(error)}`;
    return [...found, { kind: "misfit", path: "(the whole state)", detail }];
  }
}

export function loadStates(
  entry: AgentEntry,
  definitions: Definitions,
  data: StoredData,
): StoredStates {
  const own = definitions.get(entry.type);
  const agent = definitions.get(wholeType(entry.type));
  assert(own !== undefined && agent !== undefined, "an agent and its parts have definitions");
  return openStates(loadOffline(entry, own, data), agent).states;
}
