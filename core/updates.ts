// The records of `ctx.update`, for an agent whose `durable` is a schema.
//
// What is stored follows from the records alone, whichever schema the code has. So replicas stay equal while their boxes
// get another one, and a changed default leaves the past alone. A handler's state also has the defaults that no record
// has set. Those are *implied*: rows leave them out, and the next record has them.
//
// An update names the fields of the version that wrote it. So a state that `upgrade` has made keeps its *origin*: an older
// update changes that, which is then upgraded again (conversion.ts). The next newer update has all that `upgrade` has
// changed. It also marks the later records of `apply` as new, since those have no version.

import { afterUpdate, changedFields, type Convert, withApplied, withFields } from "./conversion.ts";
import { refuseRename } from "./upgrade_errors.ts";
import {
  copyData,
  type Data,
  encodeData,
  fromJsonValue,
  setProperty,
  toJsonValue,
} from "./data/data.ts";
import type { AgentDefinition, Updates } from "./definition.ts";
import { messageOf } from "./error.ts";
import type { QuickChecks } from "./quick_check.ts";
import { plainSchema, type Schema, validate } from "./schema.ts";
import type { Difference } from "./state/differences.ts";
import { NestedDefaults } from "./state/nested_defaults.ts";
import { type Fields, isEqual, isFields, ownField } from "./state/value_type.ts";
import { filterFields, StateSchema } from "./state_schema.ts";

const updateField = "ovid.update";
const originField = "ovid.origin";

/** In an array, so that older code refuses it even if all fields of its records are optional. */
type UpdateRecord = readonly [{ readonly [updateField]: unknown; readonly version?: number }];

/** An update repeats no longer field than this that `upgrade` has changed beside `apply`, where fields can outgrow a record. */
const repeatedLengthMax = 100_000;

interface Origin {
  /** Empty if the code has no `upgrade`. */
  readonly state: Fields;
  /** Set once an older update has changed it. More may follow, so a row must keep it. */
  readonly isChanged?: true;
  /** The version of `state`; missing if only records of Object.assign have made it. */
  readonly version?: number;
  /** Set until {@linkcode Updates.finish} has accepted the result. */
  readonly isOpen?: true;
  /** Set once `apply` has changed the converted state. */
  readonly isApplied?: true;
  /** Why `upgrade` has failed. It may still succeed after a later update. */
  readonly problem?: string;
}

export function isUpdateRecord(record: unknown): record is UpdateRecord {
  return Array.isArray(record) && isFields(record[0]) && isFields(record[0][updateField]);
}

/** The parts that stand for a schema in `durable`. */
export function updateParts(
  { version, record, apply, upgrade }: AgentDefinition,
  durable: Schema<unknown>,
  quick: QuickChecks,
): Partial<AgentDefinition> {
  const schema = new StateSchema(durable);
  const updates = new StateUpdates(schema, { version, apply, upgrade });
  return {
    "~updates": updates,
    durable: () => updates.complete({}),
    apply: (state, each) => updates.apply(state as Fields, each),
    upgrade: (state, from) => updates.upgrade(state, from),
    record: plainSchema<unknown>((value) => {
      if (isUpdateRecord(value) || (record && quick.of(record)(value))) return { value };
      if (record !== undefined) {
        const verdict = validate(record, value);
        return verdict.ok ? { value: verdict.value } : { issues: verdict.issues };
      }
      // Earlier code has written it, whose `apply` was Object.assign.
      const unknown = isFields(value) ? schema.findUnknown(value) : undefined;
      if (isFields(value) && unknown === undefined) return { value };
      const problem = unknown === undefined
        ? "it is no update"
        : `durable has no field ${JSON.stringify(unknown)}`;
      return { issues: [{ message: `${problem}, so keep record and apply beside that schema` }] };
    }, {}),
  };
}

/** What the author has written beside the schema. */
interface OwnParts {
  readonly version: number;
  readonly apply: AgentDefinition["apply"];
  readonly upgrade: AgentDefinition["upgrade"];
}

class StateUpdates implements Updates {
  readonly hasRecord: boolean;
  readonly #hasUpgrade: boolean;
  readonly ownUpgrade: AgentDefinition["upgrade"];
  readonly #schema: StateSchema;
  readonly #own: OwnParts;
  readonly #implied = new WeakMap<Fields, Set<string>>();
  /** Those of complete states. Any other state has its origin as a field. */
  readonly #origins = new WeakMap<Fields, Origin>();
  /** The states that an update of this version has changed. Any other may still be old on a disk, or on another replica. */
  readonly #marked = new WeakSet<Fields>();
  readonly #nested: NestedDefaults;
  /** The states that no record has changed since they were completed, each with its first misfit or null. */
  readonly #verdicts = new WeakMap<Fields, Difference | null>();

  constructor(schema: StateSchema, own: OwnParts) {
    this.#schema = schema;
    this.#own = own;
    this.#nested = new NestedDefaults(schema.type);
    this.ownUpgrade = own.upgrade;
    this.hasRecord = own.apply !== undefined;
    this.#hasUpgrade = own.upgrade !== undefined;
  }

  complete(state: unknown): unknown {
    if (!isFields(state) || this.#verdicts.has(state)) return state;
    this.#completeFields(state);
    this.#verdicts.set(state, this.#nested.complete(state) ?? null);
    return state;
  }

  markComplete(state: unknown): void {
    this.#completeFields(state as Fields);
    this.#verdicts.set(state as Fields, null);
  }

  findMisfit(state: unknown): string | undefined {
    const misfit = this.#verdicts.get(this.complete(state) as Fields);
    return misfit ? `durable.${misfit.path} ${misfit.detail}` : undefined;
  }

  differencesOf(recorded: unknown): Difference[] {
    if (!isFields(recorded)) return [];
    return this.#nested.differencesOf(filterFields(recorded, (name) => name !== originField), true);
  }

  #completeFields(state: Fields): void {
    if (originField in state) {
      this.#origins.set(state, state[originField] as Origin);
      delete state[originField];
    }
    const { defaults } = this.#schema;
    for (const name in defaults) {
      if (Object.hasOwn(state, name)) continue;
      setProperty(state, name, copyData(defaults[name]));
      this.#implied.set(state, (this.#implied.get(state) ?? new Set<string>()).add(name));
    }
  }

  recorded(state: unknown): unknown {
    if (!isFields(state) || !this.hasImplied(state)) return state;
    const fields = { ...state, ...this.#nested.recordedIn(state) };
    return filterFields(fields, (name) => !this.#implied.get(state)?.has(name));
  }

  stored(state: unknown): unknown {
    const [recorded, origin] = [this.recorded(state), this.#origins.get(state as Fields)];
    return origin?.isChanged ? { ...recorded as Fields, [originField]: origin } : recorded;
  }

  hasImplied(state: unknown): boolean {
    return this.#implied.has(state as Fields) ||
      (this.hasRecord && this.#hasUpgrade && !this.#marked.has(state as Fields)) ||
      this.#nested.recordedIn(state as Fields) !== undefined;
  }

  recordOf(durable: unknown, update: unknown): UpdateRecord {
    const [state, { version }] = [durable as Fields, this.#own];
    const fields: Fields = {};
    for (const name of this.#implied.get(state) ?? []) fields[name] = state[name];
    for (const name in this.#nested.recordedIn(state)) fields[name] = state[name];
    const old = this.#origins.get(state)?.state;
    for (const name of old === undefined ? [] : changedFields(old, state)) {
      if (this.hasRecord && encodeData(state[name]).length > repeatedLengthMax) continue;
      fields[name] = state[name];
    }
    try {
      Object.assign(fields, this.#schema.changesOf(state, update));
      return [{ [updateField]: toJsonValue(fields, 0), ...version > 1 && { version } }];
    } catch (error) {
      throw new TypeError(`Cannot update: ${messageOf(error)}`);
    }
  }

  apply(state: Fields, record: unknown): undefined {
    const origin = this.#takeOrigin(state);
    const next = isUpdateRecord(record)
      ? this.#applyUpdate(state, record, origin)
      : this.#applyRecord(state, record, origin);
    if (next !== undefined) state[originField] = next;
  }

  upgrade(stored: Data, version: number): unknown {
    if (!isFields(stored)) return this.#hasUpgrade ? this.#upgraded(stored, version) : stored;
    const old = filterFields(stored, (name) => name !== originField);
    if (this.#isBlank(old)) return old;
    const origin: Origin = { state: this.#hasUpgrade ? copyData(old) : {}, version, isOpen: true };
    return {
      ...this.#hasUpgrade ? this.#upgraded(old as Data, version) : old,
      [originField]: origin,
    };
  }

  finish(state: unknown, key?: string): unknown {
    if (!isFields(state)) return state;
    const origin = this.#originOf(state);
    if (!origin?.isOpen) return this.complete(state);
    this.#takeOrigin(state);
    try {
      const closed = this.#close(state, origin);
      if (this.#hasUpgrade) this.#origins.set(state, closed);
      else {refuseRename(
          this.differencesOf(this.recorded(this.complete(state))),
          origin.version ?? 1,
        );}
      const misfit = this.findMisfit(state);
      if (misfit === undefined) return state;
      throw new TypeError(`${misfit}. Convert the value of version ${origin.version} in upgrade()`);
    } catch (error) {
      const what = key === undefined ? "its state" : `entity ${JSON.stringify(key)}`;
      throw new Error(`Cannot upgrade ${what}: ${messageOf(error)}`, { cause: error });
    }
  }

  #originOf(state: Fields): Origin | undefined {
    return this.#origins.get(state) ?? state[originField] as Origin | undefined;
  }

  /** Prepares a state for a change, and removes its origin. */
  #takeOrigin(state: Fields): Origin | undefined {
    this.#verdicts.delete(state);
    this.#nested.restore(state);
    const origin = this.#originOf(state);
    if (origin !== undefined && !this.#origins.delete(state)) delete state[originField];
    return origin;
  }

  /** Applies a record that is no update. Returns the origin after that. */
  #applyRecord(state: Fields, record: unknown, origin: Origin | undefined): Origin | undefined {
    if (origin?.problem !== undefined) return { ...origin, isApplied: true };
    const wasBlank = this.#isBlank(state);
    this.#applyOwn(state, record);
    if (!this.#hasUpgrade) return origin;
    if (this.hasRecord) {
      return origin && { ...origin, isChanged: true, isOpen: true, isApplied: true };
    }
    if (origin === undefined && !wasBlank) return undefined;
    // A record of Object.assign has no version, so it counts as written. Older updates may follow it.
    return { state: copyData({ ...origin?.state ?? state, ...record as Fields }), isChanged: true };
  }

  /** Returns the origin after the update. */
  #applyUpdate(
    state: Fields,
    record: UpdateRecord,
    origin: Origin | undefined,
  ): Origin | undefined {
    const [{ [updateField]: written, version = 1 }] = record;
    const fields = fromJsonValue(written, 0, {}) as Fields;
    const isOlder = version < this.#own.version;
    if (isOlder && this.#hasUpgrade) return this.#applyOlder(state, fields, version, origin);
    if (origin !== undefined) this.#close(state, origin);
    if (this.hasRecord && this.#hasUpgrade) this.#marked.add(state);
    this.#nested.updated(state, fields);
    this.#assign(state, fields);
    return isOlder ? { state: {}, version, isOpen: true } : undefined;
  }

  #applyOlder(state: Fields, fields: Fields, version: number, found: Origin | undefined): Origin {
    // Records of `apply` may precede the first update.
    if (found === undefined && !this.hasRecord && !this.#isBlank(state)) {
      throw new Error(`an update of version ${version} follows a state of a later version`);
    }
    let origin = found ?? { state: copyData(this.recorded(state) as Fields) };
    const marks = { version, isChanged: true, isOpen: true } as const;
    try {
      const update = this.#convertFrom(version);
      if (origin.isApplied) {
        origin = this.#close(state, origin);
        const conversion = { old: origin.state, state: this.recorded(state) as Fields };
        this.#replace(
          state,
          afterUpdate(conversion, fields, { old: this.#convertFrom(origin.version), update }),
        );
      } else this.#replace(state, update(withFields(origin.state, fields)));
    } catch (error) {
      return {
        ...origin,
        ...marks,
        state: withFields(origin.state, fields),
        problem: messageOf(error),
      };
    }
    const { problem: _, ...rest } = origin;
    return { ...rest, ...marks, state: withFields(origin.state, fields) };
  }

  /**
   * Brings a state and its origin up to date with the older records so far.
   *
   * @throws {Error} if `upgrade` has failed.
   */
  #close(state: Fields, { isOpen, ...origin }: Origin): Origin {
    if (origin.problem !== undefined) throw new Error(origin.problem);
    if (!isOpen || !origin.isApplied) return origin;
    const before = { old: origin.state, state: this.recorded(state) as Fields };
    const after = withApplied(before, this.#convertFrom(origin.version));
    this.#replace(state, after.state);
    return { ...origin, state: after.old };
  }

  #convertFrom(version = 1): Convert {
    return (old) => this.#upgraded(copyData(old) as Data, version);
  }

  #replace(state: Fields, { ...fields }: Fields): void {
    for (const name in state) delete state[name];
    this.#implied.delete(state);
    Object.assign(state, fields);
    this.#nested.updated(state, fields);
  }

  #upgraded(old: Data, from: number): Fields {
    const state = this.#own.upgrade?.(old, from);
    if (isFields(state)) return state;
    throw new TypeError(`upgrade() from version ${from} gave no object`);
  }

  #assign(state: Fields, fields: Fields): void {
    const implied = this.#implied.get(state);
    for (const name in fields) {
      if (fields[name] === undefined) delete state[name];
      else setProperty(state, name, fields[name]);
      implied?.delete(name);
    }
    if (implied?.size === 0) this.#implied.delete(state);
  }

  /** `apply` sees all defaults. Those that it changes are recorded by that. */
  #applyOwn(state: Fields, record: unknown): void {
    const { defaults } = this.#schema;
    // Only code whose `durable` was a function begins without an update, and its states had all fields.
    const isFirst = this.#isBlank(state);
    const missing = Object.keys(defaults).filter((name) => !Object.hasOwn(state, name));
    this.#completeFields(state);
    if (this.#own.apply === undefined) this.#assign(state, record as Fields);
    else this.#nested.applying(state, () => this.#own.apply?.(state, record));
    for (const name of this.#implied.get(state) ?? []) {
      const value = ownField(state, name);
      if (isFirst || !isEqual(value, defaults[name])) this.#assign(state, { [name]: value });
      else if (missing.includes(name)) this.#assign(state, { [name]: undefined });
    }
  }

  #isBlank(state: Fields): boolean {
    return Object.keys(state).length === (this.#implied.get(state)?.size ?? 0);
  }
}

/**
 * Keeps a state that contradicts its type from handlers.
 *
 * @param key The key of its entity, if the agent has `keyedBy`.
 * @throws {TypeError} if a stored value is missing or has another type than the schema says.
 */
export function requireType(
  { "~updates": updates }: AgentDefinition,
  state: unknown,
  key?: string,
): void {
  const misfit = updates?.findMisfit(state);
  if (misfit === undefined) return;
  const subject = key === undefined ? "its stored state" : `Entity ${JSON.stringify(key)}`;
  throw new TypeError(
    `${subject} does not fit the schema: ${misfit}. Its data are kept. Mend the schema, or raise version and convert the value in upgrade()`,
  );
}

/** Completes the whole durable state of an agent in place: with `keyedBy`, each entity. */
export function completeWhole({ "~updates": updates }: AgentDefinition, durable: unknown): void {
  if (updates === undefined) return;
  if (!(durable instanceof Map)) updates.finish(durable);
  else for (const [key, state] of durable) updates.finish(state, key);
}

/** The whole durable state of an agent without its implied fields. */
export function recordedWhole({ "~updates": updates }: AgentDefinition, durable: unknown): unknown {
  if (updates === undefined) return durable;
  if (!(durable instanceof Map)) return updates.recorded(durable);
  return new Map(Array.from(durable, ([key, state]) => [key, updates.recorded(state)]));
}
