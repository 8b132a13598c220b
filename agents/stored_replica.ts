// The data of a replica outside its group, for VR and Paxos alike: what they amount to, and how a group goes on from them
// when a majority of its replicas is lost for good.

import { fieldsOf } from "../core/data/record.ts";
import { finish } from "../core/data/capture.ts";
import { encodeData } from "../core/data/data.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import type { DurableImage } from "../core/messages/envelope.ts";
import { assert } from "../core/error.ts";
import type { AgentEntry } from "../core/grid/grid.ts";
import { Host } from "../core/host/host.ts";
import { piecesOf, recordsOf } from "../core/host/records/image.ts";
import type { AgentId } from "../core/id.ts";
import type { Stores } from "../core/store.ts";
import { logOnly } from "./group/offline.ts";
import type { Member } from "./group/protocol.ts";
import { isBlank } from "./group/replica.ts";
import { logEnd, type PaxosDurable } from "./paxos/state.ts";
import { opNumber, type VrDurable } from "./vr/state.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;
type Images = ReadonlyMap<AgentId, DurableImage>;
type Durable = VrDurable | PaxosDurable;

/** The snapshot of a replica that has never taken part is shorter than this. */
const blankLengthMax = 256 * 1024;

function durableOf(
  entry: AgentEntry,
  definitions: Definitions,
  image?: DurableImage,
  stores?: Stores,
): Durable {
  const { id, box } = entry;
  const grid = { file: "", agents: new Map([[id, entry]]), boxes: [box], plugins: new Map() };
  const host = new Host({ box, grid, definitions, seed: 0n, storage: stores && { stores } });
  const skipsStore = stores === undefined &&
    definitions.get(entry.type)?.system?.replicaOf !== undefined;
  finish(host.rebuild(id, skipsStore ? image && logOnly(image) : image));
  return fieldsOf(host.inspect(id)?.state)["durable"] as Durable;
}

/** Whether a replica has data of its group. One that has only waited to be taken in has none. */
export function hasTakenPart(entry: AgentEntry, definitions: Definitions, images: Images): boolean {
  const image = images.get(entry.id);
  if (image === undefined) return false;
  let length = 0;
  for (const piece of piecesOf(image)) if ((length += piece.length) > blankLengthMax) return true;
  try {
    if (recordsOf(image).some((record) => JSON.parse(record).kind !== "start")) return true;
    return !isBlank(durableOf(entry, definitions, image));
  } catch {
    // Data that cannot be read are data all the same. The start of the replica says what is wrong.
    return true;
  }
}

/** A replica that has executed all of its log, also what it does not know to be committed. */
export interface Survivor {
  readonly id: AgentId;
  readonly position: number;
  readonly members: readonly Member[];
  /** Of two survivors, the one that is larger in the first number that differs has the later data. */
  readonly rank: readonly number[];
  readonly durable: Durable;
}

/**
 * Executes all of a replica's log into its checkpoint, by `apply` of its definition. Returns the position after it.
 *
 * @param until Where to stop instead. The log must be known to be committed so far.
 */
export function executeWholeLog(
  durable: Durable,
  apply: (record: object) => void,
  until?: number,
): number {
  if ("lastNormal" in durable) {
    const op = until ?? opNumber(durable);
    apply({ kind: "checkpoint", op, keep: 0 });
    return op;
  }
  let slot = until ?? logEnd(durable);
  while (until === undefined && durable.accepted.has(slot + 1)) slot++;
  apply({ kind: "decided", to: slot });
  apply({ kind: "checkpoint", slot, keep: 0 });
  return slot;
}

export interface SurvivorOptions {
  /** Without them, a replica only counts the records for its store. */
  readonly stores?: Stores;
  /** See {@linkcode executeWholeLog}. */
  readonly until?: number | undefined;
}

export function survivorOf(
  entry: AgentEntry,
  definitions: Definitions,
  image: DurableImage | undefined,
  { stores, until }: SurvivorOptions = {},
): Survivor {
  const { id, type } = entry;
  const durable = durableOf(entry, definitions, image, stores);
  const apply = (record: object) => definitions.get(type)?.apply?.(durable, record);
  if ("lastNormal" in durable) {
    const { complete, epoch, lastNormal, replicas: members } = durable;
    const position = executeWholeLog(durable, apply, until);
    const rank = [Number(complete), epoch, lastNormal, position];
    return { id, position, members, rank, durable };
  }
  const decided = logEnd(durable);
  const position = executeWholeLog(durable, apply, until);
  const { members } = durable.checkpoint.application.configuration;
  const rank = [decided, durable.promise.ballot.round, position];
  return { id, position, members, rank, durable };
}

export function isLater({ rank }: Pick<Survivor, "rank">, other?: Pick<Survivor, "rank">): boolean {
  return (rank.map((each, at) => each - (other?.rank[at] ?? -1)).find(Boolean) ?? 0) > 0;
}

/** The one of `replicas` that has the latest data; undefined if none has any. */
export function latestOf(
  replicas: readonly AgentEntry[],
  definitions: Definitions,
  images: Images,
): Survivor | undefined {
  let latest: Survivor | undefined;
  for (const entry of replicas.filter((each) => hasTakenPart(each, definitions, images))) {
    const next = survivorOf(entry, definitions, images.get(entry.id));
    if (isLater(next, latest)) latest = next;
  }
  return latest;
}

/** The data with which `founders` begin a group that has the state of a survivor. For stores, see replicated/restore/refounded.ts. */
export function foundedOn(
  { durable: old, position }: Survivor,
  founders: readonly AgentEntry[],
  definitions: Definitions,
): Map<AgentId, DurableImage> {
  return new Map(founders.map((entry) => {
    const fresh = durableOf(entry, definitions);
    const version = definitions.get(entry.type)?.version;
    assert(version !== undefined, "a replica that was built has a definition");
    const { application } = old.checkpoint;
    const checkpoint = "lastNormal" in fresh
      ? { op: position, application: { ...application, epoch: 0 } }
      : {
        slot: position,
        application: {
          ...application,
          configuration: { ...fresh.checkpoint.application.configuration, start: position + 1 },
          old: [],
          next: null,
        },
      };
    const durable = { ...fresh, incarnation: 0, starts: 1, base: position, checkpoint };
    return [entry.id, { snapshot: { version, durable: [encodeData(durable)] }, records: [] }];
  }));
}
