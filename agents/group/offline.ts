// Runs a group without its boxes, in virtual time, to read or write its replicas' data during a
// restore. No store is opened, since a replica that is behind would copy all rows. So the replicas
// of an agent with `boxes` only agree on their log here.

import { finish } from "../../core/data/capture.ts";
import type { Data, Json } from "../../core/data/data.ts";
import { readPieces } from "../../core/data/reader.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Batch, DurableImage, MailInput } from "../../core/messages/envelope.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { Host } from "../../core/host/host.ts";
import {
  checkpointOf,
  countRecords,
  piecesOf,
  recordsOf,
  replicaIn,
  streamedImage,
  withStores,
} from "../../core/host/records/image.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { type CommandOutcome, type GroupCommand, replicaProtocol } from "./protocol.ts";

/** The options of an {@linkcode OfflineGroup}. */
export interface OfflineOptions {
  /** All replicas, spares included. */
  readonly replicas: readonly AgentEntry[];
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** The wall-clock time at which virtual time begins, in milliseconds. */
  readonly wallNow: number;
  readonly seed: bigint;
}

/** The agent id under which an offline group is sent all its requests. */
export const offlineClient = agentId("ovid/restore");
const box = "restore" as BoxId;

/** The retry interval and the timeout of a request, in virtual milliseconds. */
const askMs = 100;
const answerMsMax = 60_000;

/** How long replicas get to catch up with their leader. */
const settleMs = 5000;

/**
 * A replica's disk image without its store, for a host that has no stores. Hosts must not share the
 * result, so call this once for each.
 */
export function logOnly(image: DurableImage): DurableImage {
  if (image.snapshot === undefined || checkpointOf(image) === undefined) return image;
  const durable = replicaIn(finish(readPieces(piecesOf(image)))) as Data;
  const stream = { count: countRecords(image), pieces: () => [], records: () => recordsOf(image) };
  return { copy: { version: image.snapshot.version, durable }, records: [], stream };
}

/** A disk image that consists of `image` with `records` appended. */
export function followedBy(
  image: DurableImage | undefined,
  records: readonly string[],
): DurableImage {
  const longer = streamedImage(image?.snapshot?.version, {
    count: countRecords(image) + records.length,
    pieces: () => piecesOf(image),
    *records() {
      yield* recordsOf(image);
      yield* records;
    },
  });
  return withStores(longer, image?.stores);
}

/** Thrown when an offline group answers no request, because it cannot form a quorum. */
export class NoMajority extends Error {}

/** All replicas of a group in one in-memory host, driven synchronously in virtual time. */
export class OfflineGroup {
  readonly #names: readonly AgentId[];
  readonly #host: Host;
  readonly #session: number;
  /**
   * For each replica of an agent with `boxes`: its initial disk image, and the records appended
   * since. `images()` joins the two, because a snapshot of this host would lack the store.
   */
  readonly #journals = new Map<AgentId, { image: DurableImage | undefined; records: string[] }>();
  #requests = 0;
  #now = 0;

  /**
   * Starts the replicas from their disk images, and opens a session.
   *
   * @throws {NoMajority} if the replicas cannot agree, as when a majority of them has no data.
   */
  constructor({ replicas, definitions, images, wallNow, seed }: OfflineOptions) {
    this.#names = replicas.map(({ id }) => id);
    const agents = new Map(replicas.map((entry) => [entry.id, { ...entry, box }]));
    this.#host = new Host({
      box,
      definitions,
      seed,
      grid: { file: "", agents, boxes: [box], plugins: new Map() },
      isClient: (id) => id === offlineClient,
      wallNow: () => wallNow + this.#now,
    });
    const logs = new Map<AgentId, DurableImage>();
    for (const { id, type } of replicas) {
      const image = images.get(id);
      const hasStore = definitions.get(type)?.system?.replicaOf !== undefined;
      if (hasStore) this.#journals.set(id, { image, records: [] });
      if (image !== undefined) logs.set(id, hasStore ? logOnly(image) : image);
    }
    this.#keep(this.#host.boot(this.#now, logs));
    // The wall-clock time is the client's incarnation, so that no earlier session is resumed.
    const opened = this.#ask(0, Math.floor(wallNow), { kind: "open" });
    this.#session = opened.kind === "opened" ? opened.session : 0;
  }

  /**
   * Executes an operation of the group's machine, and returns its result.
   *
   * @throws {Error} if the group refuses it.
   */
  apply(operation: Json): Json {
    const outcome = this.#ask(this.#session, ++this.#requests, { kind: "apply", operation });
    if (outcome.kind === "applied") return outcome.result;
    throw new Error(
      `Cannot restore ${this.#names.join(", ")}: they answer ${JSON.stringify(outcome)}`,
    );
  }

  /**
   * Lets the replicas catch up. Returns up to which position each knows its log to be committed.
   */
  settle(): Map<AgentId, number> {
    for (const until = this.#now + settleMs; this.#now < until;) {
      const { busy, wakeAt = until } = this.#keep(this.#host.step(this.#now, []));
      if (!busy) this.#now = Math.max(this.#now, wakeAt);
    }
    return new Map(this.#names.map((id) => {
      // VR calls the committed position `commit`, and Paxos calls it `decided`.
      const { commit, decided } = fieldsOf(this.#host.stateOf(id));
      return [id, Number(commit ?? decided ?? 0)];
    }));
  }

  /** What the disks of the replicas hold now. */
  images(): Map<AgentId, DurableImage> {
    if (this.#journals.size > 0) {
      return new Map(
        this.#journals.entries().map((
          [id, { image, records }],
        ) => [id, followedBy(image, [...records])]),
      );
    }
    const parts = [...this.#host.snapshot() ?? []];
    return new Map(parts.map(([id, part]) => [id, { snapshot: part, records: [] }]));
  }

  #keep(batch: Batch): Batch {
    for (const { agent, record } of batch.appends) this.#journals.get(agent)?.records.push(record);
    return batch;
  }

  #ask(session: number, request: number, command: GroupCommand): CommandOutcome {
    const message = { type: "request", client: offlineClient, session, request, command };
    const mail = this.#names.map((to): MailInput => (
      { kind: "mail", envelope: { from: offlineClient, to, message: message as never } }
    ));
    const until = this.#now + answerMsMax;
    for (let askAt = this.#now; this.#now < until;) {
      const isDue = this.#now >= askAt;
      if (isDue) askAt = this.#now + askMs;
      const { sends, busy, wakeAt = Infinity } = this.#keep(
        this.#host.step(this.#now, isDue ? mail : []),
      );
      for (const { message } of sends) {
        const reply = replicaProtocol.reply.safeParse(message).data;
        if (message.type === "reply" && reply?.request === request) return reply.outcome;
      }
      if (!busy) this.#now = Math.max(this.#now, Math.min(wakeAt, askAt));
    }
    throw new NoMajority(
      `Cannot restore ${this.#names.join(", ")}: the backup lacks the data of a majority of them`,
    );
  }
}
