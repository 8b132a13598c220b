// One agent inside its host: its definition, its state, and what is needed to run its handlers.

import type { AnyMessage, StartReason } from "../../contract/agent.ts";
import { type Capture, finish, type Slicing } from "../../data/capture.ts";
import { copyData, copyJson, type Data, encodeData, type Json } from "../../data/data.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { fieldsOf } from "../../data/record.ts";
import { assert, messageOf } from "../../error.ts";
import { type AgentEntry, diskNameOf } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import { quickCheck } from "../../schema/quick_check.ts";
import type { Random } from "../../random.ts";
import { afterArrival } from "../transfer/arrival.ts";
import { type Ledger, ownOf, storedOf } from "../records/ledger.ts";
import { deepFreeze, RecordedAttrs } from "../records/recorded_attrs.ts";
import { withoutTags } from "../../contract/tags.ts";
import {
  describeRename,
  renameEvent,
  renameSampleSize,
} from "../../schema/updates/upgrade_errors.ts";
import { Agenda } from "../work/agenda.ts";
import { discardRecord } from "../records/discard.ts";
import { releaseVolatile } from "../work/entities.ts";
import { countRecords, isEmpty } from "../records/image.ts";
import { isArriving, partlyArrived } from "../records/row_records.ts";
import { recordsOfRows } from "../store/export.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import { createData, replayInto, requireFit, sampleRename } from "../store/open.ts";
import { codeOf, openOptionsOf, replicaOptionsOf, type Storage } from "../store/storage.ts";
import { type AgentData, baseOf, type Overlay } from "../store/overlay.ts";
import type { ReplicaStore } from "../store/replica_store.ts";
import { findNaN } from "../records/stored_state.ts";
import { describeIssues, describeMismatch, toJsonSchema, validate } from "../../schema/schema.ts";
import { convertedEvent, mayBeOlder } from "../records/upgrade_end.ts";
import { DurableState } from "../state/durable_state.ts";
import { Tap } from "../transfer/tap.ts";
import { type SearchBudget, StorableCheck } from "../../data/storable.ts";
import { warnsOfUnknownFields } from "../unknown_fields.ts";
import { Intakes } from "./intake.ts";
import type { ActivityEvent } from "../../contract/activity.ts";
import { resultType } from "../../messages/inspection.ts";
import { answerBodyFor, bodyFor } from "../../schema/fields/message.ts";
import { faultEventOf } from "../../store.ts";
import { type Rules, rulesOf } from "../../contract/compatibility.ts";
import { isGateway } from "../../grid/gateway.ts";
import { diskOf, openPlacement, type Placement, placementOf } from "../state/placement.ts";
import { ledgerCode } from "../store/ledger_code.ts";
import type { Rows } from "../rows/rows.ts";
import { isPlainText, text as builtInText } from "../../contract/text.ts";
import { RecentWrites } from "./recent_writes.ts";
import { Reports } from "../reports.ts";

/**
 * `idle`: not started yet. `running`: takes mail. `faulted`: waits to be rebuilt. `stopped`: ended gracefully, until its
 * box restarts. `failed`: ended by faults, until its box restarts.
 */
export type InstanceStatus = "idle" | "running" | "faulted" | "stopped" | "failed";

/** Thrown by `ctx.fail`. */
export class AgentFailure extends Error {
  override readonly name = "AgentFailure";
}

/** How many entities new code must be able to read before it replaces that of a running agent. */
const triedMax = 1000;

/** What ties an agent to a grid. */
export type Binding = Pick<AgentInstance, "entry" | "definition" | "attrs">;

/** @throws {TypeError} if the grid's attrs do not satisfy the definition. */
export function attrsOf(entry: AgentEntry, definition: AgentDefinition): unknown {
  const defaults = isGateway(definition) && rulesOf(entry).gatewayAttrs;
  const attrs = validate(
    definition.attrs,
    defaults ? { ...defaults, ...entry.attrs } : entry.attrs,
  );
  if (attrs.ok) return deepFreeze(attrs.value);
  const why = describeIssues(attrs.issues, "attrs");
  throw new TypeError(`Cannot make agent ${entry.id} of type ${definition.type}: ${why}`);
}

/**
 * An agent's definition and state. Only its host calls it.
 *
 * @internal
 */
export class AgentInstance {
  entry: AgentEntry;
  readonly diskName: AgentId;
  readonly rules: Rules;
  definition: AgentDefinition;
  attrs: unknown;
  readonly random: Random;
  status: InstanceStatus = "idle";
  /**
   * Whether the state must be built first: it never was, or a handler has thrown since. The state may then hold changes
   * that no journal has.
   */
  tainted = true;
  /** When its handlers last threw, newest last; later by the time that it has taken to rebuild the agent since. */
  faultsAt: readonly number[] = [];
  /** When a handler last threw, also for a sender. */
  faultedAt = 0;
  /** What its state may follow from, as in `Release.writes`. */
  writes = 0;
  /** The same for each of its entities. */
  readonly recentWrites: RecentWrites = new RecentWrites();
  /** Set by `ctx.stop` during a handler. */
  stopping = false;
  /** Why the agent starts, by what {@linkcode rebuild} found. */
  startReason: StartReason = "new";
  /** The field of the durable state in which {@linkcode rebuild} found NaN after records, which may have been misread. */
  fieldWithNaN: string | undefined;
  state: object = {};
  /** Whether a record was applied since {@linkcode requireStorable}. */
  hasApplied = false;
  /** Whether the box has yet to be told of a field that no schema names; see unknown_fields.ts. */
  seeksUnknownField: boolean;
  #hasNotedSkippedTransform = false;
  #hasNotedMisfit = false;
  readonly storage: Storage | undefined;
  placement: Placement;
  /** The store of its entities and its ledger; undefined while it has neither. `#setData` derives the next three fields. */
  data: AgentData | undefined;
  /** Equals `data` if the agent has that store to itself, on a disk. */
  ownData: KeyedData | undefined;
  /** The rows under `data`, if reading them may wait for a disk. */
  diskRows: Rows | undefined;
  /** Whether `data` takes all of its records, and not only those of the ledger. */
  hasEntities = false;
  /** Set for a replica of an agent with `boxes`. */
  replicaStore: ReplicaStore | undefined;
  /** Set while it has `data`, and takes up its pending work. */
  agenda: Agenda | undefined;
  /** Is told when {@linkcode stores} has changed. */
  onData: () => void = () => {};
  /** Gets its records while it is handed over. */
  tap: Tap | undefined;
  recordedAttrs: RecordedAttrs = new RecordedAttrs();
  /** Whether the whole state was converted at the start, so that the disk may have an older version. */
  #isConverted = false;
  /** The warning about a field that seems renamed, for the next start. */
  #rename: Json | undefined;
  durable: DurableState = new DurableState(this);
  /** By types of questions: whether their schemas want a number `id`. */
  readonly #numbered = new Map<string, boolean>();
  readonly #ownIds = new Map<string, boolean>();
  #note: (event: string, detail: Json) => void = () => {};
  #storable: StorableCheck | undefined;
  intakes: Intakes = new Intakes(this);
  readonly reports: Reports = new Reports();
  /** How its attempts have ended while it was being rebuilt. */
  readonly endedAttempts: ActivityEvent[] = [];

  /** @throws {TypeError} if the grid's attrs do not satisfy the definition. */
  constructor(entry: AgentEntry, definition: AgentDefinition, random: Random, storage?: Storage) {
    this.storage = storage;
    this.entry = entry;
    this.diskName = diskNameOf(entry);
    this.rules = rulesOf(entry);
    this.definition = definition;
    this.attrs = attrsOf(entry, definition);
    this.placement = placementOf(this);
    this.random = random;
    this.seeksUnknownField = warnsOfUnknownFields(definition);
  }

  /** The ledger without its idempotency keys and its work, which only `data` has. */
  get ledger(): Ledger | undefined {
    return this.data?.ledger.ledger;
  }

  /** The data that its box has to flush. */
  get stores(): KeyedData[] {
    return this.replicaStore?.all ?? (this.ownData === undefined ? [] : [this.ownData]);
  }

  /** A handler has thrown, and the state may have changes that no journal has. */
  taint(): void {
    this.tainted = true;
    this.replicaStore?.endTerm();
    this.replicaStore = undefined;
    // A ledger has been rolled back.
    this.#setData(this.hasEntities ? undefined : this.data);
  }

  /** A handler was interrupted, perhaps within Ovid's own code. So its savepoint and its ledger are read anew too. */
  abandon(): void {
    this.taint();
    this.durable = new DurableState(this);
    this.#setData(undefined);
  }

  /** Builds the state from its savepoint, or else from what the disk holds, with fresh volatile state. Pauses, since that can take long. */
  *rebuild(found: DurableImage | undefined): Generator<void, void> {
    const { definition } = this;
    yield* this.durable.hasSavepoint ? this.#restore() : this.#load(found);
    if (definition.prepare !== undefined) yield* this.#named(definition.prepare(this.state));
    this.tainted = false;
  }

  *#restore(): Generator<void, void> {
    this.#begin(yield* this.#named(this.durable.restore()), this.data);
    this.durable.keepSavepoints(true);
    this.startReason = "recovered";
    // The record of the attrs may have been among those that were taken back.
    this.recordedAttrs.isCurrent = false;
    this.#isConverted = false;
  }

  *#load(found: DurableImage | undefined): Generator<void, void> {
    const { definition, entry, placement } = this;
    // The old state and the new one may not fit in memory together.
    this.state = {};
    this.durable = new DurableState(this);
    // The arrival is an importer's own state.
    const arrived = placement === "importing"
      ? found
      : yield* this.#named(afterArrival(found, definition));
    const { image, stored, data } = yield* this.#named(openPlacement(this, arrived));
    const empty = isEmpty(image);
    this.recordedAttrs = empty
      ? RecordedAttrs.ofBlank(entry.attrs)
      : RecordedAttrs.ofImage(definition, image);
    const isReplayed = placement !== "replica" && countRecords(image) > 0;
    const entities = placement !== "memory" && data && baseOf(data).hasEntities
      ? data.entities
      : undefined;
    const replayed = entities?.changedStates ?? ownOf(stored);
    this.fieldWithNaN = isReplayed ? yield* findNaN(replayed) : undefined;
    this.#isConverted = entities === undefined && mayBeOlder(definition, image);
    this.startReason = empty ? "new" : "recovered";
    if (definition["~updates"] !== undefined) {
      const own = ownOf(stored);
      const states = (own instanceof Map ? own : [own]).values().take(renameSampleSize);
      this.#rename = states.map((state) => describeRename(definition, state)).find(Boolean);
    }
    this.#begin(definition["~entity"] ? undefined : stored, data);
    // A sandbox and an executor make a new host after a throw. The state of a replica is mostly its log.
    if (placement === "disk" && !this.hasEntities) this.durable.keepSavepoints(!empty);
  }

  /** For an agent on several boxes: with `keyedBy` in place of {@linkcode rebuild}, and otherwise after it. */
  runOn(overlay: Overlay): void {
    assert(this.data === undefined, "an agent has one store");
    this.placement = "overlay";
    if (this.tainted) this.#begin(undefined, overlay);
    else this.#setLedger(overlay);
    this.tainted = false;
  }

  /** Makes the store for the first record of a ledger, within the running handler. */
  beginLedger(): KeyedData {
    const data = createData(openOptionsOf(this, diskOf(this)), ledgerCode);
    this.#setLedger(data);
    this.#startWork();
    data.begin();
    return data;
  }

  #setLedger(data: AgentData): void {
    this.#setData(data);
    this.durable.attachTo(this.state);
  }

  /** About how many characters an entity has, for the time limit. */
  lengthOfEntity(key: string): number {
    return this.data?.entities.lengthOf(key) ?? 0;
  }

  /** Makes fresh volatile state. */
  #begin(stored: unknown, data: AgentData | undefined): void {
    const { definition, attrs, entry } = this;
    this.durable = new DurableState(this, stored);
    this.hasApplied = false;
    this.#storable = undefined;
    this.#setData(data);
    this.state = definition.init(attrs, entry.id);
    this.durable.attachTo(this.state);
  }

  #setData(data: AgentData | undefined): void {
    const base = data && baseOf(data);
    this.data = data;
    this.ownData = diskOf(this) && base;
    this.diskRows = (this.placement === "overlay" ? base : this.ownData)?.rows;
    this.hasEntities = base?.hasEntities ?? false;
    this.agenda = undefined;
    this.onData();
  }

  /** The agent starts. Data that it has got from an earlier instance are its own from now on. */
  start(note: (event: string, detail: Json) => void): void {
    const { data, ownData, definition, entry } = this;
    this.recentWrites.addForAll(this.writes);
    if (this.#rename !== undefined) note(renameEvent, this.#rename);
    if (this.#isConverted) note(convertedEvent, definition["~entity"] ? "entities" : "state");
    const options = replicaOptionsOf(this);
    if (options !== undefined) this.replicaStore?.start(options, () => this.onData());
    this.#note = note;
    const misfit = this.rules.requiresType && definition["~updates"]?.findMisfit(this.durable.own);
    if (misfit) this.noteMisfit(misfit);
    if (data === undefined || definition["~importerOf"] !== undefined) return;
    if (definition["~entity"] === undefined) return this.#startWork();
    if (ownData !== undefined) {
      const { code } = ownData.entities;
      if (code.definition !== definition || code.attrs !== this.attrs) {
        ownData.recode(codeOf(this));
      }
    }
    const rename = this.#rename === undefined ? sampleRename(baseOf(data)) : undefined;
    if (rename !== undefined) note(renameEvent, rename);
    const { observer } = data.entities;
    const owner = { instance: this, self: entry.id };
    if (definition["~entity"].init === undefined) delete observer.mustKeep;
    else observer.mustKeep = (key, state) => releaseVolatile(owner, key, state);
    observer.unwritable = (key, why) => note("entity.unwritable", { key, why });
    observer.unindexed = (key, why) => note("entity.unindexed", { key, why });
    this.#startWork();
  }

  #startWork(): void {
    const { data, ownData, definition } = this;
    const noteDamage = (error: unknown) => this.#note(faultEventOf(error), messageOf(error));
    if (ownData) ownData.entities.observer.damaged = noteDamage;
    data?.ledger.trackWork(undefined);
    if (data !== undefined && !definition["~isIdle"]) this.agenda = new Agenda(data);
  }

  /** See `Effects.appendArrived`. */
  takeArrived(record: string): void {
    assert(this.storage !== undefined, "rows go only to a host with stores");
    const options = openOptionsOf(this, this.storage);
    if (record === discardRecord || isArriving(record)) {
      // A snapshot may still wait for a flush of the former data, and no flush begins within a handler.
      this.data?.end();
      if (record === discardRecord) return this.#setData(undefined);
      this.#setData(createData(options));
    }
    assert(this.ownData !== undefined, "an arrival begins with its state");
    replayInto(this.ownData, record, options);
  }

  /**
   * Whether a number `id` in a question of this type is data, such as a key, and not the number of the question. It is if
   * the agent itself declares the type as a request or a query, or if the schema of the answer has no `id`.
   */
  hasOwnId(type: string): boolean {
    return this.#ownIds.getOrInsertComputed(type, () => {
      const { requests = {}, queries = {}, asks = {}, protocol } = this.definition;
      if (Object.hasOwn(requests, type) || Object.hasOwn(queries, type)) return true;
      const answer = protocol[asks[type] ?? ""];
      const { properties } = fieldsOf(answer && toJsonSchema(answer));
      return properties !== undefined && fieldsOf(properties).id === undefined;
    });
  }

  /** Whether the schema of a question, which has no `id`, wants one. */
  isNumbered(question: AnyMessage): boolean {
    const known = this.#numbered.get(question.type);
    if (known !== undefined) return known;
    const schema = this.definition.protocol[question.type];
    const fits = (message: AnyMessage) =>
      schema !== undefined && validate(schema, bodyFor(schema, message)).ok;
    const isNumbered = !fits(question);
    // Otherwise this question is wrong in another way, and says nothing of its type.
    if (!isNumbered || fits({ ...question, id: 1 })) this.#numbered.set(question.type, isNumbered);
    return isNumbered;
  }

  /** @throws {TypeError} if a message that the agent sends is not in its own protocol. */
  requireOwn(message: AnyMessage, act = "send"): void {
    if (message.type === resultType) return;
    const { type, protocol } = this.definition;
    const schema = Object.hasOwn(protocol, message.type) ? protocol[message.type] : undefined;
    if (schema === undefined) {
      const sent = JSON.stringify(message.type) ?? "a message without a type";
      const known = Object.keys(protocol).join(", ");
      throw new TypeError(`Cannot ${act} ${sent}: the protocol of ${type} has ${known}`);
    }
    if (quickCheck(schema)(message)) return;
    // Plain text may lack its port, which it gets from its route.
    if (message.type === "text" && (schema === builtInText || isPlainText(message, 0))) return;
    const problem = describeMismatch(schema, answerBodyFor(schema, copyJson(withoutTags(message))));
    if (problem === undefined) return;
    throw new TypeError(
      `Cannot ${act} ${message.type}: the protocol of ${type} refuses it: ${problem}`,
    );
  }

  /**
   * Makes the instance that replaces this one under another definition or entry, with the same durable state. One that
   * has stored nothing begins by its new attrs, as it would after a restart.
   *
   * @throws {Error} if the definition cannot take the attrs or the durable state.
   */
  successor(definition: AgentDefinition, random: Random, entry = this.entry): AgentInstance {
    const instance = new AgentInstance(entry, definition, random, this.storage);
    const { isBlank } = this.recordedAttrs;
    if (isBlank && entry !== this.entry && definition["~readsAttrs"]) {
      finish(instance.rebuild(undefined));
    } else {
      if (!instance.#share(this, definition !== this.definition)) {
        instance.replicaStore = this.replicaStore;
        const snapshot = this.#encoded(this.#storedFor(instance));
        finish(instance.rebuild(snapshot && { snapshot, records: [] }));
      }
      instance.recordedAttrs = this.recordedAttrs.inherited();
    }
    instance.writes = this.writes;
    return instance;
  }

  /**
   * Like {@linkcode successor}, for a part that takes the place of an agent or the other way round. Their code is the
   * same, so the state need not be copied: this instance must not run again.
   */
  renamed(definition: AgentDefinition, random: Random, entry: AgentEntry): AgentInstance {
    const instance = new AgentInstance(entry, definition, random, this.storage);
    if (!instance.#share(this, false)) {
      const stored = this.#storedFor(instance);
      const copy = stored && { version: this.definition.version, durable: stored.data as Data };
      finish(instance.rebuild(copy && { copy, records: [] }));
    }
    instance.recordedAttrs = this.recordedAttrs.inherited();
    return Object.assign(instance, { writes: this.writes, tap: this.tap });
  }

  /** What another instance is rebuilt from: without the rows of a ledger that it shares. */
  #storedFor({ data }: Pick<AgentInstance, "data">): { readonly data: unknown } | undefined {
    return data ? { data: storedOf(this.durable.own, this.ledger) } : this.durable.whole();
  }

  /** Goes on with the store of another instance, from {@linkcode start} on. Returns whether that has all of its state. */
  #share({ ownData: data, hasEntities }: AgentInstance, isOtherCode: boolean): boolean {
    const isKeyed = this.definition["~entity"] !== undefined;
    if (!hasEntities && !isKeyed && diskOf(this)) this.#setData(data);
    if (data === undefined || !hasEntities || !isKeyed) return false;
    try {
      if (data.isArriving) throw partlyArrived();
      if (isOtherCode) requireFit(data, codeOf(this), "each", triedMax);
    } catch (error) {
      throw this.#startError(error);
    }
    this.#begin(undefined, data);
    this.startReason = "recovered";
    this.tainted = false;
    return true;
  }

  /** Begins to tap the agent anew. One with `keyedBy` needs memory for all entities then. */
  beginTap(): Tap {
    const { data } = this;
    this.tap?.state.release();
    if (this.hasEntities) return this.tap = new Tap(copyData(this.durable.whole()?.data));
    const rows = data && recordsOfRows(data.rows, data.ledger);
    return this.tap = new Tap(this.#storedFor(this)?.data ?? null, rows);
  }

  /** Goes on in another grid, under a definition of the same code. */
  rebind({ entry, definition, attrs }: Binding): void {
    this.entry = entry;
    this.definition = definition;
    this.attrs = attrs;
    this.recordedAttrs.isCurrent = false;
    this.intakes = new Intakes(this);
  }

  /** @throws {TypeError} if the durable state has what no snapshot can hold, and the budget allows a search. */
  requireStorable(budget: SearchBudget, durable = this.durable.own): void {
    this.hasApplied = false;
    // The state of a replica is large, and mostly its log.
    if (this.definition.replica !== undefined) return;
    (this.#storable ??= new StorableCheck(budget)).afterStep(durable);
  }

  /** @throws {TypeError} if `apply` has made a state that the next load would refuse. */
  requireLoadable(durable: unknown): void {
    if (this.rules.requiresType) this.definition["~updates"]?.requireLoadable(durable);
  }

  /** Warns once that handlers get a stored value which does not fit the schema. */
  noteMisfit(misfit: string): void {
    if (!this.#hasNotedMisfit) this.#note("state.misfit", misfit);
    this.#hasNotedMisfit = true;
  }

  noteSkippedTransform(field: string): void {
    if (!this.#hasNotedSkippedTransform) this.#note("state.transform_skipped", { field });
    this.#hasNotedSkippedTransform = true;
  }

  /** The durable state as a snapshot holds it; undefined for an agent without one. */
  snapshot(): NonNullable<DurableImage["snapshot"]> | undefined {
    this.recordedAttrs.captured();
    return this.#encoded();
  }

  #encoded(stored = this.durable.whole()): NonNullable<DurableImage["snapshot"]> | undefined {
    return stored && { version: this.definition.version, durable: [encodeData(stored.data)] };
  }

  /** See {@linkcode DurableState.capture}. */
  capture(slicing?: Slicing): { version: number; durable: Capture } | undefined {
    this.recordedAttrs.captured();
    const durable = this.durable.capture(slicing);
    return durable && { version: this.definition.version, durable };
  }

  /** Does a part of the start, and names the agent in its errors. */
  *#named<T>(work: Iterable<void, T>): Generator<void, T> {
    try {
      return yield* work;
    } catch (error) {
      throw this.#startError(error);
    }
  }

  #startError(error: unknown): Error {
    return new Error(`Cannot start agent ${this.entry.id}: ${messageOf(error)}`, { cause: error });
  }
}
