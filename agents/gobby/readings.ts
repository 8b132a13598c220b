// Executes the part of Gobby's log that has no version by the rules that wrote it.
//
// Two releases wrote such logs. They differ in how many revisions a large delete takes, in which transactions they
// refuse, and in where they cut a batch. The entry that begins a master's term tells them apart:
//
//   no name for the store     dc2de9db, format 1
//   a name                    3777d019, format 2
//   a name that ends in /v2   a later build, which goes on with the state that it finds
//
// Each release executed the whole log by its own rules, the entries of the other one too. So a log that dc2de9db wrote
// has two readings, and only a later entry shows which one the clients saw. Both are kept up to date until the group has
// raised its version. The state is the reading of the release that began the last term, unless that one has lost a write.
// If a release has acknowledged further writes on top of such a loss, no reading is right, and the log is refused.

import { copyData } from "../../core/data.ts";
import { isRead } from "./machine/machine.ts";
import type { GobbyView } from "./machine/state.ts";
import type { Service, ServiceOperation, ServiceResult } from "./service_operation.ts";
import type { Format, Readings, ServiceState } from "./service_state.ts";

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
  operation: Service<"beginTerm" | "batch">,
  executors: Executors,
): ServiceResult {
  const { gobby: { store, term } } = state;
  const isFormat1 = operation.kind === "beginTerm" && operation.store === undefined;
  if (state.readings === undefined && store === undefined && (term > 0 || isFormat1)) {
    state.readings = { format: 1, writer: 1, other: copyData(state) };
  }
  if (operation.kind === "beginTerm") changeWriter(state, writerOf(operation));
  const { readings } = state;
  if (readings === undefined) return executors[2](state, operation);
  const { format, writer, other } = readings;
  if (writer !== "later" && !isReadingOf(writer, state, format) && writes(operation, term)) {
    throw new Error(describeFork(state, writer, other));
  }
  // Once a later build has gone on with the reading of format 1, that has a name, and follows the present rules.
  const isFrozen = writer !== "later" && state.gobby.store === undefined;
  if (other !== undefined) executors[format === 1 ? 2 : 1](other, operation);
  return executors[format === 1 && isFrozen ? 1 : 2](state, operation);
}

function writerOf({ store }: Service<"beginTerm">): Readings["writer"] {
  if (store === undefined) return 1;
  return store.endsWith(marker) ? "later" : 2;
}

/** Whether a release that executes the log gets this state, which is the reading of `format`. */
function isReadingOf(writer: Format, { gobby }: ServiceState, format: Format): boolean {
  return writer === format && (format === 2 || gobby.store === undefined);
}

/** A term begins. Takes the reading of its master's release, if no write is lost by that. */
function changeWriter(state: ServiceState, writer: Readings["writer"]): void {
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
  // dc2de9db would not get a reading that a later build has gone on with.
  const isLost = format === 1 && former.gobby.store !== undefined;
  state.readings = { format: writer, writer, ...isLost ? {} : { other: former } };
}

/** Whether a client, or a restore, is told that an operation has changed the store. */
function writes(operation: Service<"beginTerm" | "batch">, term: number): boolean {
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
