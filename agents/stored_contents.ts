// Looks into the data of an agent or a replica, to see whether a suspicious change of its code affects any of them.

import type { AgentDefinition } from "../core/definitions/define.ts";
import { isFields } from "../core/data/data.ts";
import { fieldsOf } from "../core/data/record.ts";
import { assert, unlessThrown } from "../core/error.ts";
import type { AgentEntry, Grid } from "../core/grid/grid.ts";
import { wholeType } from "../core/grid/parts.ts";
import { workIn } from "../core/host/records/ledger.ts";
import { bodyOf, nameOf, validateWork } from "../core/host/work/stored_work.ts";
import type { Rename } from "../core/meaning/field_paths.ts";
import { runWork } from "../core/meaning/meaning.ts";
import type { Contents, Suspicion } from "../core/meaning/misreading.ts";
import { ownerOf } from "../core/meaning/owner_of.ts";
import type { StoredState } from "../core/schema/field_check/compare.ts";
import { isIdempotent } from "../core/schema/field_check/idempotence.ts";
import { storedStateOf, unconverted } from "../core/schema/field_check/unconverted.ts";
import { type Schema, validate } from "../core/schema/schema.ts";
import { parsePath, valuesAt } from "../core/schema/state/paths.ts";
import { lacksUpgrade, likelyRenames } from "../core/schema/updates/upgrade_errors.ts";
import type { Run } from "../core/workflow/run.ts";
import { loadStates } from "./field_check.ts";
import { withParts } from "./replicated/definitions.ts";
import { loadOffline, openStates, type StoredData, type StoredStates } from "./stored_states.ts";

/** The code that would read the data. */
export interface ReadingCode {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
}

/** How many states are searched for a field that may have been renamed. */
const sampleMax = 1000;

/** The text of the first suspicion that the data confirm. This writes nothing. */
export function confirmed(
  suspicions: readonly Suspicion[],
  entry: AgentEntry,
  reader: ReadingCode,
  data: StoredData,
): string | undefined {
  if (suspicions.length === 0) return undefined;
  const contents = contentsOf(entry, reader, data);
  return suspicions.map((suspicion) => suspicion(contents)).find(Boolean);
}

/** Only the sandbox of an agent can load its data. Code that fails to load them has some to misread. */
function contentsOf(entry: AgentEntry, reader: ReadingCode, data: StoredData): Contents {
  const unread: Contents = {
    hasState: true,
    hasOlder: () => false,
    isUnconverted: () => false,
    hasPending: () => false,
    hasValue: () => true,
    isIdempotent: () => false,
    findRename: () => undefined,
  };
  if (reader.definitions.get(entry.type)?.derived?.meaning !== undefined) return unread;
  try {
    return loadContents(entry, reader, data);
  } catch (error) {
    return { ...unread, hasPending: () => true, lacksUpgrade: lacksUpgrade(error) };
  }
}

function loadContents(entry: AgentEntry, reader: ReadingCode, data: StoredData): Contents {
  const own = reader.definitions.get(entry.type);
  const agent = ownerOf(entry, reader.definitions);
  assert(own !== undefined && agent !== undefined, "an agent and its parts have definitions");
  const instance = loadOffline(entry, own, data, { takesMisfits: true });
  const { states, ledger } = openStates(instance, agent);
  const [store] = instance.stores;
  const versions = store?.hasEntities ? store.versions : undefined;
  const pending = () =>
    store?.ledger.queues.size
      ? store.ledger.workIds("").flatMap((id) => [store.ledger.findWork(id) ?? []].flat())
      : workIn(ledger);
  const state = agent.keyedBy === undefined && agent.derived?.updates?.recorded(states.get(null));
  const hasState = isFields(state) ? Object.keys(state).length > 0 : states.size > 0;
  const stored = () => unconvertedStates(entry, agent, reader, data);
  return {
    hasState,
    fieldWithNaN: instance.fieldWithNaN,
    hasOlder(version) {
      if (!hasState || (versions?.oldest ?? 0) >= version) return false;
      // The store's `oldest` is only a bound. Each update has its version, but no record of `apply`.
      if (agent.derived?.updates?.hasRecord !== false) return versions !== undefined;
      const isOlder = (each: StoredState): boolean => each.version < version;
      return unlessThrown(() => some(stored(), isOlder)) ?? versions !== undefined;
    },
    isUnconverted: (version) =>
      versions?.converting === undefined && (versions?.oldest ?? 0) >= version,
    hasPending(kind, path) {
      if (kind === runWork) {
        return some(recordedStates(agent, states), (run) => isOpenWith(agent, run, path));
      }
      for (const work of pending()) {
        if (work.kind === "alarm") continue;
        const isCall = work.kind === "question" && `question ${work.to}.${nameOf(work)}` === kind;
        if (!isCall && `${work.kind} ${nameOf(work)}` !== kind) continue;
        const input = work.kind === "question" ? bodyOf(work) : work.input;
        if (!hasField(input, path) || work.isGivenUp) continue;
        // Work that the schema refuses waits for an operator, and loses nothing.
        if (validateWork(agent, work) === undefined) return true;
      }
      return false;
    },
    hasValue: (path) => some(recordedStates(agent, states), (each) => hasField(each, path)),
    isIdempotent: (since) => unlessThrown(() => isIdempotent(agent, stored(), since)) ?? false,
    findRename: () => findRename(agent, states),
  };
}

const hasField = (value: unknown, path: string): boolean =>
  valuesAt(value, parsePath(path)).length > 0;

/** The states without their implied defaults. One that fails to load is left out, since no handler gets it. */
function* recordedStates(agent: AgentDefinition, states: StoredStates): Generator<unknown> {
  for (const key of states.keys()) {
    const state = unlessThrown(() => states.get(key));
    const recorded = agent.derived?.updates?.recorded(state) ?? state;
    if (Object.keys(fieldsOf(recorded)).length > 0) yield recorded;
  }
}

function some<T>(items: Iterable<T>, test: (item: T) => boolean): boolean {
  for (const item of items) if (test(item)) return true;
  return false;
}

/** Whether a run would go on without this field of its input. If the schema refuses the input, it gets stuck instead. */
function isOpenWith(workflow: AgentDefinition, run: unknown, path: string): boolean {
  const { status, beginning } = run as Run;
  return (status === "running" || status === "stuck") && hasField(beginning?.input, path) &&
    validate(fieldsOf(workflow).input as Schema<unknown>, beginning?.input).ok;
}

/** The states as they were written, before `upgrade`. */
function* unconvertedStates(
  entry: AgentEntry,
  agent: AgentDefinition,
  { grid }: ReadingCode,
  data: StoredData,
): Generator<StoredState> {
  const standIns = withParts(new Map([[wholeType(entry.type), unconverted(agent)]]), grid);
  const states = loadStates(entry, standIns, data);
  for (const key of states.keys()) yield storedStateOf(agent, fieldsOf(states.get(key)));
}

/**
 * An update stores all defaults. So a state that lacks the old field, or has the new one, shows that the change is from
 * an earlier deploy. The author's `apply` stores only what it changes, so its states show nothing.
 */
function findRename(agent: AgentDefinition, states: StoredStates): Rename | undefined {
  if (agent.derived?.updates?.hasRecord !== false) return undefined;
  const candidates = new Map<string, Rename>();
  let count = 0;
  for (const state of recordedStates(agent, states)) {
    for (const each of likelyRenames(agent, state)) candidates.set(`${each.from} ${each.to}`, each);
    if (++count === sampleMax) break;
  }
  return [...candidates.values()].find(({ from, to }) =>
    !some(recordedStates(agent, states), (state) => {
      const holders = valuesAt(state, parsePath(from).slice(0, -1)).filter(isFields);
      return hasField(state, to) || (holders.length > 0 && !hasField(state, from));
    })
  );
}
