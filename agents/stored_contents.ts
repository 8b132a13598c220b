// Looks into the data of an agent or a replica, to see whether a suspicious change of its code affects any of them.

import { isWorkflow } from "../core/contract/is_workflow.ts";
import { withoutTags } from "../core/contract/tags.ts";
import { isFields } from "../core/data/data.ts";
import { fieldsOf } from "../core/data/record.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { assert, unlessThrown } from "../core/error.ts";
import type { AgentEntry, Grid } from "../core/grid/grid.ts";
import { roleOf, wholeType } from "../core/grid/parts.ts";
import { type Work, workIn } from "../core/host/records/ledger.ts";
import { hasRecordsToApply } from "../core/host/store/open.ts";
import { bodyOf, nameOf } from "../core/host/work/stored_work.ts";
import type { Compared, Contents, Suspicion } from "../core/meaning/misreading.ts";
import { storedAgentOf } from "../core/meaning/stored_agent_of.ts";
import { collectionIn, stateSubject, storedTypesOf } from "../core/meaning/stored_types.ts";
import { convertedState, type StoredState } from "../core/schema/field_check/compare.ts";
import { storedStateOf, unconverted } from "../core/schema/field_check/unconverted.ts";
import { differencesOf } from "../core/schema/state/differences.ts";
import { lacksUpgrade } from "../core/schema/updates/upgrade_errors.ts";
import { quote } from "../core/text/wording.ts";
import { receivedIn } from "../core/workflow/received.ts";
import type { Run } from "../core/workflow/run.ts";
import { loadStates } from "./field_check.ts";
import { withParts } from "./replicated/definitions.ts";
import { loadOffline, openStates, type StoredData, type StoredStates } from "./stored_states.ts";
import { describeRow, type OwnedRow } from "../core/host/records/owned_rows.ts";
import { storedRowOf } from "../core/schema/updates/row_schema.ts";
import { reservedKeyIn } from "../core/host/store/entity_cache.ts";

/** The code that would read the data. */
export interface ReadingCode {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
}

/** The text of the first suspicion that the data confirm. This writes nothing. */
export function confirmed(
  suspicions: readonly Suspicion[],
  entry: AgentEntry,
  reader: ReadingCode,
  data: StoredData,
): string | undefined {
  if (suspicions.length === 0) return undefined;
  const contents = new StoredContents(entry, reader, data);
  return suspicions.values().map((suspicion) => suspicion(contents)).find(Boolean);
}

const describeOwner = (noun: string, key: string | null): string =>
  key === null ? "its state" : `${noun} ${quote(key)}`;

/** The data as the agent's code loads them. */
type Loaded = ReturnType<typeof openStates> & {
  readonly store: ReturnType<typeof loadOffline>["stores"][number] | undefined;
};

class StoredContents implements Contents {
  readonly #entry: AgentEntry;
  readonly #reader: ReadingCode;
  readonly #data: StoredData;
  readonly #agent: AgentDefinition;
  /** Undefined until the first attempt to load the data. */
  #attempt: { readonly loaded?: Loaded; readonly error?: unknown } | undefined;

  constructor(entry: AgentEntry, reader: ReadingCode, data: StoredData) {
    const agent = storedAgentOf(entry, reader.definitions);
    assert(agent !== undefined, "an agent and its parts have definitions");
    this.#entry = entry;
    this.#reader = reader;
    this.#data = data;
    this.#agent = agent;
  }

  /** Only the sandbox of an agent can load its data. */
  get #isSandboxed(): boolean {
    return this.#agent.derived?.meaning !== undefined;
  }

  /** Undefined if the code cannot load the data. */
  #load(): Loaded | undefined {
    const own = this.#reader.definitions.get(this.#entry.type);
    if (own === undefined || this.#isSandboxed) return undefined;
    if (this.#attempt !== undefined) return this.#attempt.loaded;
    try {
      const instance = loadOffline(this.#entry, own, this.#data, { takesMisfits: true });
      const loaded = { ...openStates(instance, this.#agent), store: instance.stores[0] };
      this.#attempt = { loaded };
    } catch (error) {
      this.#attempt = { error };
    }
    return this.#attempt.loaded;
  }

  /** Code that fails to load the data has some to misread. */
  hasState(): boolean {
    const states = this.#load()?.states;
    if (states === undefined) return true;
    const { keyedBy, derived } = this.#agent;
    const state = keyedBy === undefined && derived?.updates?.recorded(states.get(null));
    return isFields(state) ? Object.keys(state).length > 0 : states.size > 0;
  }

  hasOlder(version: number, subject: string): boolean {
    const collection = collectionIn(subject);
    if (collection !== undefined) {
      // The rows of a sandbox cannot be read here, and its start does not try them.
      return this.#isSandboxed ||
        this.#storedRows(collection).some(([, stored]) => stored.version < version);
    }
    const loaded = this.#load();
    if (loaded === undefined) return lacksUpgrade(this.#attempt?.error);
    const versions = loaded.store?.hasEntities ? loaded.store.versions : undefined;
    if (!this.hasState() || (versions?.oldest ?? 0) >= version) return false;
    // The store's `oldest` is only a bound. Each update has its version, but no record of `apply`.
    if (this.#agent.derived?.updates?.hasRecord !== false) return versions !== undefined;
    return this.#unconverted()?.some(([, each]) => each.version < version) ??
      versions !== undefined;
  }

  hasRecords(): boolean {
    const { image, storage } = this.#data;
    return roleOf(this.#entry.type) !== "replica" && hasRecordsToApply(image, storage.stores);
  }

  findReservedKey(): string | undefined {
    const store = this.#load()?.store;
    return store?.hasEntities ? reservedKeyIn(store.entities) : undefined;
  }

  holdersOf(field: string): Iterable<string> | undefined {
    return (this.#isSandboxed ? undefined : this.#unconverted())
      ?.filter(([, { state: { [field]: items } }]) => Array.isArray(items) && items.length > 0)
      .map(([key]) => describeOwner("entity", key));
  }

  valuesOf(subject: string): Iterable<Compared> | undefined {
    if (this.#isSandboxed) return undefined;
    const collection = collectionIn(subject);
    if (collection !== undefined) return this.#comparedRows(collection);
    return subject === stateSubject ? this.#comparedStates() : this.#comparedWork(subject);
  }

  /** A state that cannot be loaded or converted is left out, since no handler gets it. */
  *#comparedStates(): Generator<Compared> {
    for (const [key, stored] of this.#unconverted() ?? []) {
      const converted = unlessThrown(() => convertedState(this.#agent, stored));
      if (converted !== undefined) yield { ...converted, owner: describeOwner("entity", key) };
    }
  }

  /** The rows of a collection that the code lacks have no differences. */
  *#comparedRows(collection: string): Generator<Compared> {
    const code = this.#agent.derived?.rowCodecs?.get(collection)?.code;
    for (const [row, stored] of this.#storedRows(collection)) {
      const converted = code === undefined
        ? { value: stored.state, differences: [] }
        : unlessThrown(() => convertedState(code, stored));
      if (converted !== undefined) yield { ...converted, owner: describeRow(row) };
    }
  }

  /** The readable rows of a collection, as they were written. */
  *#storedRows(collection: string): Generator<readonly [OwnedRow, StoredState]> {
    for (const row of this.#load()?.states.rows?.() ?? []) {
      const stored = row.collection === collection && unlessThrown(() => storedRowOf(row.text()));
      if (stored) yield [row, stored];
    }
  }

  /** The states as they were written, before `upgrade`; undefined if the data cannot be opened. */
  #unconverted(): Generator<readonly [string | null, StoredState]> | undefined {
    const agent = this.#agent;
    const standIn = new Map([[wholeType(this.#entry.type), unconverted(agent)]]);
    const definitions = withParts(standIn, this.#reader.grid);
    const states = unlessThrown(() => loadStates(this.#entry, definitions, this.#data));
    return states && storedStatesIn(agent, states);
  }

  *#comparedWork(subject: string): Generator<Compared> {
    const type = storedTypesOf(this.#agent).get(subject);
    const loaded = this.#load();
    if (type === undefined || loaded === undefined) return;
    const compared = (owner: string, stored: unknown): Compared => {
      const isMessage = /^(question|answer) /.test(subject) && isFields(stored);
      const { type: _, ...body } = isMessage ? withoutTags({ type: "", ...stored }) : { type: "" };
      const value = isMessage ? body : stored;
      return { owner, value, differences: differencesOf(type, value, true) };
    };
    const { states, store, ledger } = loaded;
    const pending = store?.ledger.queues.size
      ? store.ledger.workIds("").flatMap((id) => [store.ledger.findWork(id) ?? []].flat())
      : workIn(ledger);
    for (const work of pending) {
      const { entity } = work.origin;
      const owner = `pending work${entity === undefined ? "" : ` of ${quote(entity)}`}`;
      for (const value of storedIn(work, subject)) yield compared(owner, value);
    }
    const isReceived = isWorkflow(this.#agent) && this.#agent.derived?.received?.has(subject);
    for (const key of isReceived ? states.keys() : []) {
      for (const value of unlessThrown(() => receivedIn(states.get(key) as Run, subject)) ?? []) {
        yield compared(describeOwner("the open run", key), value);
      }
    }
  }
}

/** Leaves out a state that is empty, or cannot be loaded. */
function* storedStatesIn(
  agent: AgentDefinition,
  states: StoredStates,
): Generator<readonly [string | null, StoredState]> {
  for (const key of states.keys()) {
    const stored = unlessThrown(() => storedStateOf(agent, fieldsOf(states.get(key))));
    if (stored && Object.keys(stored.state).length > 0) yield [key, stored];
  }
}

/** The values of a subject in some pending work. */
function storedIn(work: Work, subject: string): unknown[] {
  if (work.kind === "alarm" || work.isGivenUp) return [];
  const name = nameOf(work);
  if (work.kind === "question") {
    const isOwn = subject === `question ${name}` || subject === `question ${work.to}.${name}`;
    return isOwn ? [bodyOf(work)] : [];
  }
  if (subject === `activity ${name}`) return [work.input];
  return subject === `result ${name}` && work.result?.ok ? [work.result.value] : [];
}
