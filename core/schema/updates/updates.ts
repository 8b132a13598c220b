// The records of `ctx.update`, for an agent whose `durable` is a schema.
//
// What is stored follows from the records alone, whichever schema the code has. So replicas stay equal while their boxes
// get another one, and a changed default leaves the past alone. A handler's state also has the defaults that no record
// has set. Those are *implied*: rows leave them out, and the next record has them.
//
// A large field is recorded as an edit, but only of a value that the records alone give: never of one with an implied
// default, or of one that `upgrade` may have made. A replay may begin at an older row, and with a later `upgrade`.

import { ApplyCheck } from "./apply_check.ts";
import { changedFields } from "./conversion.ts";
import { type ConversionOrigin, Converter } from "./conversion_origin.ts";
import {
  copyData,
  type Data,
  encodeData,
  type Fields,
  isFields,
  setProperty,
} from "../../data/data.ts";
import type {
  AgentDefinition,
  FieldGuard,
  Provenance,
  Updater,
  Updates,
} from "../../contract/definition.ts";
import type { MigratedArray } from "../../contract/rows.ts";
import { needsStep } from "../../contract/needs_step.ts";
import { type Drafts, findEdit, type ValueEdit } from "../../data/edit.ts";
import { isObject, ownValue } from "../../data/record.ts";
import { type WeakField, weakField } from "../../data/weak_field.ts";
import { assert, messageOf } from "../../error.ts";
import { quickCheck, validateJson, withQuickCheck } from "../quick_check.ts";
import { plainSchema, type Schema } from "../schema.ts";
import { describeMisfit, type SchemaDifference } from "../state/differences.ts";
import { defaultsByField } from "../state/defaults.ts";
import { NestedDefaults } from "../state/nested_defaults.ts";
import { isOmitted } from "../state/omissions.ts";
import { isEditable } from "../state/parse_edit.ts";
import { formatPath, parsePath } from "../state/paths.ts";
import { hasSameEncoding } from "../state/value_type.ts";
import { filterFields, StateSchema } from "./state_schema.ts";
import { UnknownFieldError, UpdateError } from "./update_error.ts";
import { decodeFields, encodeFields, hasEdits } from "./update_fields.ts";
import { leftoverAdvice, omissionAdvice } from "./upgrade_errors.ts";
import { withDerived } from "../../contract/own_parts.ts";
import { changesBeside } from "./array_updates.ts";

const updateField = "ovid.update";

/** The field in which a stored state keeps what it was before `upgrade`: see conversion_origin.ts. */
export const originField = "ovid.origin";

/**
 * The record of a `ctx.update`. It is an array, so that older code refuses it even if all fields of
 * its own records are optional.
 */
type UpdateRecord = readonly [{ readonly [updateField]: unknown; readonly version?: number }];

/** An update repeats no longer field than this that `upgrade` has changed beside `apply`, where fields can outgrow a record. */
const repeatedLengthMax = 100_000;

export function isUpdateRecord(record: unknown): record is UpdateRecord {
  return Array.isArray(record) && isFields(record[0]) && isFields(record[0][updateField]);
}

/** Whether the JSON of a record of `ctx.update` begins at this offset. This parses nothing. */
export const isUpdateAt = (text: string, offset: number): boolean =>
  text.startsWith(`[{"${updateField}":{`, offset);

/** The fields that a record of `ctx.update` without edits sets; undefined for each that it clears. */
export function fieldsOfUpdate(record: unknown): Fields {
  assert(isUpdateRecord(record), "ctx.update has made the record");
  return decodeFields(record[0][updateField], {});
}

/**
 * The parts that stand for a schema in `durable`.
 *
 * @param subject What errors call the value.
 */
export function updateParts(
  definition: AgentDefinition,
  durable: Schema<unknown>,
  subject: "durable" | "row" = "durable",
): Partial<AgentDefinition> {
  const { version, record, apply, upgrade } = definition;
  const schema = new StateSchema(durable, subject);
  const updates = new StateUpdates(
    schema,
    { version, apply, upgrade },
    (from) => needsStep(definition, from),
    definition.derived?.migratedArrays,
  );
  const anyRecord = plainSchema<unknown>((value) => {
    if (isUpdateRecord(value) || (record && quickCheck(record)(value))) return { value };
    if (record !== undefined) return validateJson(record, value);
    // Earlier code has written it, whose `apply` was Object.assign.
    const unknown = isFields(value) ? schema.findUnknown(value) : undefined;
    if (isFields(value) && unknown === undefined) return { value };
    const problem = unknown === undefined
      ? "it is no update"
      : `durable has no field ${JSON.stringify(unknown)}`;
    return { issues: [{ message: `${problem}, so keep record and apply beside that schema` }] };
  }, {});
  return {
    ...withDerived(definition, {
      updates,
      schema: durable,
      // `apply` changes items in place, and its records do not reach the old state during an upgrade.
      recordsEdits: apply === undefined && isEditable(schema.type),
    }),
    durable: () => updates.complete({}),
    apply: (state, each) => updates.apply(state as Fields, each),
    upgrade: (state, from) => updates.upgrade(state, from),
    record: withQuickCheck(anyRecord, () => isUpdateRecord),
  };
}

/** What the author has written beside the schema. */
type OwnParts = { readonly [K in "version" | "apply" | "upgrade"]: AgentDefinition[K] };

class StateUpdates implements Updates {
  readonly hasRecord: boolean;
  readonly #hasUpgrade: boolean;
  /** Whether a replay may convert an older state. Later code may add `upgrade` without raising the version. */
  readonly #mayUpgrade: boolean;
  readonly ownUpgrade: AgentDefinition["upgrade"];
  readonly #schema: StateSchema;
  readonly #own: OwnParts;
  readonly #implied = new WeakMap<Fields, Set<string>>();
  /** The origins of complete states. Any other state has its origin as a field. */
  readonly #origins = new WeakMap<Fields, ConversionOrigin>();
  /** The states that an update of this version has changed. Any other may still be old on a disk, or on another replica. */
  readonly #marked = new WeakSet<Fields>();
  readonly #converter: Converter;
  readonly #nested: NestedDefaults;
  /** The states that no record has changed since they were completed, each with its first misfit or null. */
  readonly #verdicts = weakField<SchemaDifference | null>();
  /** What edits have made in a state since it was completed. No handler has seen that, so a replay need not copy it again. */
  #drafts: WeakField<Drafts> | undefined;
  /** If `#mayUpgrade`: the fields to which an update of this version has given an object since the load. */
  readonly #rewritten = weakField<Set<string>>();
  /** Undefined if the author has no `apply`. */
  readonly #applyCheck: ApplyCheck | undefined;
  readonly #needsStep: (from: number) => boolean;
  /** The arrays that become rows. A state may have them, though its schema lacks them. */
  readonly #arrays: readonly MigratedArray[] | undefined;

  constructor(
    schema: StateSchema,
    own: OwnParts,
    needsStep: (from: number) => boolean,
    arrays: readonly MigratedArray[] | undefined,
  ) {
    this.#arrays = arrays;
    this.#needsStep = needsStep;
    this.#schema = schema;
    this.#own = own;
    this.#nested = new NestedDefaults(schema.type);
    this.#applyCheck = own.apply && new ApplyCheck(this.#nested);
    this.#converter = new Converter(own.upgrade, {
      recorded: (state) => this.recorded(state) as Fields,
      replace: (state, fields) => this.#replace(state, fields),
      assign: (state, fields) => {
        this.#nested.updated(state, fields);
        this.#assign(state, fields);
      },
    });
    this.ownUpgrade = own.upgrade;
    this.hasRecord = own.apply !== undefined;
    this.#hasUpgrade = own.upgrade !== undefined;
    this.#mayUpgrade = this.#hasUpgrade || own.version > 1;
  }

  complete(state: unknown): unknown {
    this.#verdictOn(state);
    return state;
  }

  /** Completes a state if a record has changed it, and returns its first misfit. */
  #verdictOn(state: unknown): SchemaDifference | null | undefined {
    const known = isObject(state) ? this.#verdicts.get(state) : null;
    if (known !== undefined || !isFields(state)) return known;
    this.#completeFields(state);
    const misfit = this.#nested.complete(state) ?? null;
    this.#verdicts.set(state, misfit);
    return misfit;
  }

  defaults(): Map<string, string[]> {
    return defaultsByField(this.#schema.type);
  }

  markComplete(state: unknown): void {
    this.#completeFields(state as Fields);
    this.#verdicts.set(state as Fields, null);
  }

  findMisfit(state: unknown): string | undefined {
    const misfit = this.#verdictOn(state);
    return misfit ? describeMisfit(misfit, this.#schema.subject) : undefined;
  }

  requireLoadable(state: unknown): void {
    this.#applyCheck?.afterStep(state as Fields);
  }

  differencesOf(recorded: unknown): SchemaDifference[] {
    if (!isFields(recorded)) return [];
    const isCompared = (name: string) =>
      name !== originField && !this.#arrays?.some(({ field }) => field === name);
    return this.#nested.differencesOf(filterFields(recorded, isCompared), true);
  }

  #completeFields(state: Fields): void {
    this.#drafts?.set(state, undefined);
    if (originField in state) {
      this.#origins.set(state, state[originField] as ConversionOrigin);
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
    if (!this.hasImplied(state) || !isFields(state)) return state;
    const fields = { ...state, ...this.#nested.recordedIn(state) };
    return filterFields(fields, (name) => !this.#implied.get(state)?.has(name));
  }

  stored(state: unknown): unknown {
    const recorded = this.recorded(state);
    const origin = this.#origins.get(state as Fields);
    return origin?.isChanged ? { ...recorded as Fields, [originField]: origin } : recorded;
  }

  hasImplied(state: unknown): boolean {
    return this.#implied.has(state as Fields) ||
      (this.hasRecord && this.#hasUpgrade && !this.#marked.has(state as Fields)) ||
      this.#nested.recordedIn(state as Fields) !== undefined;
  }

  lacksDefault(state: unknown): boolean {
    if (!isFields(state) || this.#isBlank(state)) return false;
    return this.#implied.has(state) || this.#nested.recordedIn(state) !== undefined;
  }

  recordOf(
    durable: unknown,
    update: unknown,
    updater?: Updater,
    guard?: FieldGuard,
    received?: Provenance,
  ): UpdateRecord {
    const state = durable as Fields;
    const { version } = this.#own;
    const fields: Fields = {};
    for (const name of this.#implied.get(state) ?? []) fields[name] = state[name];
    for (const name in this.#nested.recordedIn(state)) fields[name] = state[name];
    const old = this.#origins.get(state)?.state;
    for (const name of old === undefined ? [] : changedFields(old, state)) {
      if (this.hasRecord && encodeData(state[name]).length > repeatedLengthMax) continue;
      fields[name] = state[name];
    }
    try {
      const changes = this.#arrays === undefined
        ? this.#schema.changesOf(state, update, updater, guard, received)
        : changesBeside(
          this.#arrays,
          state,
          update,
          (rest) => this.#schema.changesOf(state, rest, updater, guard, received),
        );
      let edits: Record<string, ValueEdit> | undefined;
      if (guard !== undefined) {
        for (const name in changes) {
          const isRecorded = guard.protects(state[name]) && !Object.hasOwn(fields, name) &&
            (!this.#mayUpgrade || this.#rewritten.get(state)?.has(name));
          const edit = isRecorded ? findEdit(state[name], changes[name]) : undefined;
          if (edit === undefined) continue;
          setProperty(edits ??= {}, name, edit);
          delete changes[name];
        }
      }
      Object.assign(fields, changes);
      return [{ [updateField]: encodeFields(fields, edits), ...version > 1 && { version } }];
    } catch (error) {
      throw new UpdateError(messageOf(error), error instanceof UnknownFieldError);
    }
  }

  apply(state: Fields, record: unknown): undefined {
    const isUpdate = isUpdateRecord(record);
    if (isUpdate && Object.isFrozen(state)) return void this.#applyToFrozen(state, record);
    const origin = this.#takeOrigin(state);
    this.#applyCheck?.markChanged(state, isUpdate);
    const next = isUpdate
      ? this.#applyUpdate(state, record, origin)
      : this.#applyRecord(state, record, origin);
    if (next !== undefined) state[originField] = next;
  }

  upgrade(stored: Data, version: number): unknown {
    if (!isFields(stored)) {
      return this.#hasUpgrade ? this.#converter.upgraded(stored, version) : stored;
    }
    const earlier = stored[originField] as ConversionOrigin | undefined;
    if (earlier?.isPostponed) return this.upgrade(earlier.state as Data, earlier.version ?? 1);
    const old = filterFields(stored, (name) => name !== originField);
    if (this.#isBlank(old)) return old;
    const origin: ConversionOrigin = {
      state: this.#hasUpgrade ? copyData(old) : {},
      version,
      isOpen: true,
    };
    return {
      ...this.#hasUpgrade ? this.#converter.upgraded(old as Data, version) : old,
      [originField]: origin,
    };
  }

  finish(state: unknown, key?: string): unknown {
    if (!isFields(state)) return state;
    const origin = this.#originOf(state);
    if (!origin?.isOpen) return this.complete(state);
    this.#takeOrigin(state);
    try {
      const closed = this.#converter.close(state, origin);
      if (this.#hasUpgrade) {
        if (this.#needsStep(closed.version ?? 1)) this.#requireSchemaFields(state, closed);
        this.#origins.set(state, closed);
      }
      const misfit = this.findMisfit(state);
      if (misfit === undefined) return state;
      throw new TypeError(`${misfit}. Convert the value of version ${origin.version} in upgrade()`);
    } catch (error) {
      const whole = this.#schema.subject === "durable" ? "its state" : "it";
      const what = key === undefined ? whole : `entity ${JSON.stringify(key)}`;
      throw new Error(`Cannot upgrade ${what}: ${messageOf(error)}`, { cause: error });
    }
  }

  /**
   * @throws {TypeError} if the last step has returned a field that the schema lacks, or `upgrade` has omitted one that had
   * a value, and that the schema still has.
   */
  #requireSchemaFields(state: Fields, origin: ConversionOrigin): void {
    const { subject } = this.#schema;
    const next = this.#converter.resultOf(state, origin);
    const differences = this.differencesOf(next);
    const leftover = differences.find(({ kind, isKept }) => kind === "unknown" && !isKept);
    if (leftover !== undefined) {
      throw new TypeError(
        `upgrade() returns ${subject}.${leftover.path}, which the schema lacks. ${leftoverAdvice}`,
      );
    }
    const nested = differences
      .filter(({ kind }) => kind === "default" || kind === "absent").map(({ path }) => path);
    // Of a library that Ovid cannot read, only the defaults at the top are known.
    const atTop = Object.keys(this.#schema.defaults).filter((name) => !Object.hasOwn(next, name));
    const upgraded = { old: origin.state, next, complete: (each: Fields) => this.complete(each) };
    const omitted = [...atTop.map((name) => [name]), ...Array.from(new Set(nested), parsePath)]
      .find((path) => isOmitted(path, upgraded));
    if (omitted === undefined) return;
    throw new TypeError(`upgrade() omits ${subject}.${formatPath(omitted)}. ${omissionAdvice}`);
  }

  #originOf(state: Fields): ConversionOrigin | undefined {
    return this.#origins.get(state) ?? state[originField] as ConversionOrigin | undefined;
  }

  /** Prepares a state for a change, and removes its origin. */
  #takeOrigin(state: Fields): ConversionOrigin | undefined {
    this.#verdicts.set(state, undefined);
    this.#nested.restore(state);
    const origin = this.#originOf(state);
    if (origin !== undefined && !this.#origins.delete(state)) delete state[originField];
    return origin;
  }

  /** Applies a record that is no update. Returns the origin after that. */
  #applyRecord(
    state: Fields,
    record: unknown,
    found: ConversionOrigin | undefined,
  ): ConversionOrigin | undefined {
    const origin = found && this.#converter.catchUp(state, found);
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
    origin: ConversionOrigin | undefined,
  ): ConversionOrigin | undefined {
    const [{ [updateField]: written, version = 1 }] = record;
    const drafts = hasEdits(written) ? this.#draftsOf(state) : undefined;
    const isOlder = version < this.#own.version;
    if (isOlder && this.#hasUpgrade) {
      // Records of `apply` may precede the first update.
      if (origin === undefined && !this.hasRecord && !this.#isBlank(state)) {
        throw new Error(`an update of version ${version} follows a state of a later version`);
      }
      const fields = decodeFields(written, origin?.state ?? state, drafts);
      // Edits are short, so thousands may follow each other, and each conversion reads the whole state.
      return origin && !origin.isApplied && (origin.isPostponed || drafts !== undefined)
        ? this.#converter.postpone(fields, version, origin)
        : this.#converter.applyOlder(state, fields, version, origin);
    }
    if (origin !== undefined) this.#converter.close(state, origin);
    if (this.hasRecord && this.#hasUpgrade) this.#marked.add(state);
    const fields = decodeFields(written, state, drafts);
    if (isOlder) this.#rewritten.set(state, undefined);
    else if (this.#mayUpgrade) this.#noteRewritten(state, fields);
    this.#nested.updated(state, fields);
    this.#assign(state, fields);
    return isOlder ? { state: {}, version, isOpen: true } : undefined;
  }

  #draftsOf(state: Fields): Drafts {
    this.#drafts ??= weakField();
    const drafts = this.#drafts.get(state) ?? new WeakSet();
    this.#drafts.set(state, drafts);
    return drafts;
  }

  #noteRewritten(state: Fields, fields: Fields): void {
    for (const name in fields) {
      if (!isObject(fields[name])) continue;
      this.#rewritten.set(state, (this.#rewritten.get(state) ?? new Set<string>()).add(name));
    }
  }

  /**
   * Applies an update to a state that the running handler has frozen, as Immer does when a recipe
   * changes nothing. The host replaces such a state after the step.
   *
   * @throws {TypeError} if a value changes. On a copy, the handler would go on reading the old one.
   */
  #applyToFrozen(state: Fields, [{ [updateField]: written }]: UpdateRecord): void {
    for (const [name, value] of Object.entries(decodeFields(written, state))) {
      if (hasSameEncoding(value, ownValue(state, name))) continue;
      throw new TypeError(
        `Cannot update durable.${name}: this handler has frozen the state. Freeze a copy, as in produce({ ...durable }, recipe)`,
      );
    }
    // The update has recorded all defaults and conversions that the state shows.
    this.#implied.delete(state);
    this.#origins.delete(state);
    this.#nested.markRecorded(state);
    this.#marked.add(state);
  }

  #replace(state: Fields, { ...fields }: Fields): void {
    for (const name in state) delete state[name];
    this.#implied.delete(state);
    Object.assign(state, fields);
    this.#nested.updated(state, fields);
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
      const value = ownValue(state, name);
      if (isFirst || !hasSameEncoding(value, defaults[name])) {
        this.#assign(state, { [name]: value });
      } else if (missing.includes(name)) this.#assign(state, { [name]: undefined });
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
  { derived: { updates } = {} }: AgentDefinition,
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
export function completeWhole(
  { derived: { updates } = {} }: AgentDefinition,
  durable: unknown,
): void {
  if (updates === undefined) return;
  if (!(durable instanceof Map)) updates.finish(durable);
  else for (const [key, state] of durable) updates.finish(state, key);
}

/** The whole durable state of an agent without its implied fields. */
export function recordedWhole(
  { derived: { updates } = {} }: AgentDefinition,
  durable: unknown,
): unknown {
  if (updates === undefined) return durable;
  if (!(durable instanceof Map)) return updates.recorded(durable);
  return new Map(
    Array.from(durable, ([key, state]) => [key, isObject(state) ? updates.recorded(state) : state]),
  );
}
