// Executes the part of Gobby's log that has no version by the rules that wrote it.
//
// Two releases wrote such logs. They differ in how many revisions a large delete takes, in which transactions they
// refuse, and in where they cut a batch. The entry that begins a master's term tells them apart:
//
//   no name for the store     dc2de9db, format 1
//   a name                    3777d019, format 2
//   a name that ends in /v2   a later build; it keeps to the format that it finds, as replicas of a release would
//
// Each release executed the whole log by its own rules, the entries of the other one too. So a log that dc2de9db wrote
// has two readings, and only a later entry shows which one the clients saw. Both are kept up to date until the group has
// raised its version. The state is the reading of the release that began the last term, unless that one has lost a write.
// If a release has acknowledged further writes on top of such a loss, no reading is right, and the log is refused.

import { copyData } from "../../../core/data/data.ts";
import { startLife } from "../machine/ages.ts";
import { forgetBefore } from "../machine/history.ts";
import { isRead } from "../machine/machine.ts";
import type { GobbyView } from "../machine/state.ts";
import type { ServiceOperation, ServiceOperationOf, ServiceResult } from "../service_operation.ts";
import type { Format, FormatReadings, ServiceState } from "../service_state.ts";

/** Executes an operation of the service, changing `state` in place. */
export type Execute = (state: ServiceState, operation: ServiceOperation) => ServiceResult;

/** The rules of each format. */
export type Executors = Readonly<Record<Format, Execute>>;

const releases: Readonly<Record<Format, string>> = { 1: "dc2de9db", 2: "3777d019" };

/** The marker is part of the name, since replicas of 3777d019 stop at a field that they do not know. */
const marker = "/v2";

/** The name that a master of this build proposes for a store. */
export function markedName(name: string): string {
  return name + marker;
}

/**
 * Executes an operation that may write.
 *
 * @throws {Error} with advice, if no reading of the log has all acknowledged writes.
 */
export function executeUnversioned(
  state: ServiceState,
  operation: ServiceOperationOf<"beginTerm" | "batch">,
  executors: Executors,
): ServiceResult {
  const { gobby: { store, term } } = state;
  const isFormat1 = operation.kind === "beginTerm" && operation.store === undefined;
  if (state.readings === undefined && store === undefined && (term > 0 || isFormat1)) {
    state.readings = { format: 1, writer: 1, other: copyData(state) };
  }
  if (operation.kind === "beginTerm") {
    const writer = writerOf(operation);
    changeWriter(state, writer);
    // Format 1 knows no restore, and no replica of a release takes part in this one.
    if (writer === "later" && operation.restored) settleReadings(state);
  }
  if (state.readings === undefined) return executors[2](state, operation);
  const { format, writer, other } = state.readings;
  if (writer !== "later" && writer !== format && writes(operation, term)) {
    throw new Error(describeFork(state, writer, other));
  }
  if (other !== undefined) executors[format === 1 ? 2 : 1](other, operation);
  return executors[format](state, operation);
}

/** Whether dc2de9db may have begun the store: later builds begin its revisions at their date. */
function mayBeOfFormat1({ gobby, readings }: ServiceState): boolean {
  return gobby.origin === undefined || readings !== undefined;
}

/** Until the readings are settled, the state of such a store depends on where a replica has its snapshot. */
export function isComparable(state: ServiceState, version: number): boolean {
  return version > 1 || !mayBeOfFormat1(state);
}

/**
 * Takes the state to version 2, with a single reading. 3777d019 gave ages to the keys that followed a replica's snapshot,
 * and kept the compacted events that followed it. Replicas differ in those, so they all forget them.
 */
export function settleReadings(state: ServiceState): void {
  if (!mayBeOfFormat1(state)) return;
  const { gobby } = state;
  delete state.readings;
  forgetBefore(gobby, gobby.history.oldest);
  delete gobby.ages;
  for (const { key, ttlMs } of gobby.entries.values()) {
    if (ttlMs !== null) startLife(gobby, key);
  }
}

function writerOf({ store }: ServiceOperationOf<"beginTerm">): FormatReadings["writer"] {
  if (store === undefined) return 1;
  return store.endsWith(marker) ? "later" : 2;
}

/** A term begins. Takes the reading of its master's release, if no write is lost by that. */
function changeWriter(state: ServiceState, writer: FormatReadings["writer"]): void {
  const { format = 2, other } = state.readings ?? {};
  if (format === 2 && (writer === "later" || (writer === 2 && other === undefined))) {
    if (state.readings !== undefined) delete state.readings;
    return;
  }
  state.readings = { format, writer, ...other && { other } };
  if (writer === "later" || writer === format || other === undefined) return;
  if (differences(state.gobby, other.gobby).length > 0) return;
  const { readings: _, ...former } = state;
  Object.assign(state, other);
  state.readings = { format: writer, writer, other: former };
}

/** Whether a client, or a restore, is told that an operation has changed the store. */
function writes(operation: ServiceOperationOf<"beginTerm" | "batch">, term: number): boolean {
  if (operation.kind === "beginTerm") return operation.restored === true;
  return operation.term === term &&
    operation.calls.some((call) => call.kind === "request" && !isRead(call.operation));
}

/** The keys that have other values, and the locks that have another number of holders. */
function differences(a: GobbyView, b: GobbyView): string[] {
  const keys = [...new Set([...a.entries.keys(), ...b.entries.keys()])]
    .filter((key) => a.entries.get(key)?.value !== b.entries.get(key)?.value);
  const holders = ({ locks }: GobbyView, key: string) => locks.get(key)?.holders.size ?? 0;
  const locks = [...new Set([...a.locks.keys(), ...b.locks.keys()])]
    .filter((key) => holders(a, key) !== holders(b, key));
  return [
    ...keys.map((key) => `key ${JSON.stringify(key)}`),
    ...locks.map((key) => `lock ${JSON.stringify(key)}`),
  ];
}

/** How many differences an error names. */
const shownMax = 3;

function describeFork(state: ServiceState, writer: Format, other?: ServiceState): string {
  const found = other === undefined ? [] : differences(state.gobby, other.gobby);
  const more = found.length > shownMax ? ` and ${found.length - shownMax} more` : "";
  const where = found.length === 0 ? "" : ` (${found.slice(0, shownMax).join(", ")}${more})`;
  return `Ovid ${
    releases[writer]
  } has continued a log of Gobby that another version wrote, and has read it ` +
    `differently${where}. Both have acknowledged writes, so neither state is whole. Start the version whose ` +
    `keys you want on a copy of these data, save them with "ovid gobby GRID snapshot FILE", and put them into ` +
    `a new Gobby with "ovid gobby GRID restore FILE"`;
}
