// A group that runs without its boxes, in virtual time, to read or write the data of its replicas. It opens no store, since a
// replica that is behind would copy all rows: the replicas of an agent with `boxes` only agree on their log.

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
import { type Command, type Outcome, replicaProtocol } from "./protocol.ts";

/** What an offline group runs with. */
export interface OfflineOptions {
  /** All replicas, spares included. */
  readonly replicas: readonly AgentEntry[];
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** The time of day. */
  readonly wallNow: number;
  readonly seed: bigint;
}

/** The only client of the group. */
export const offlineClient = agentId("ovid/restore");
const box = "restore" as BoxId;

/** How often it asks, and how long it waits, in virtual time. */
const askMs = 100;
const answerMsMax = 60_000;

/** How long replicas get to catch up with their leader. */
const settleMs = 5000;

/** The data of a replica without its store, for a host without stores. Each host needs its own. */
export function logOnly(image: DurableImage): DurableImage {
  if (image.snapshot === undefined || checkpointOf(image) === undefined) return image;
  const durable = replicaIn(finish(readPieces(piecesOf(image)))) as Data;
  const stream = { count: countRecords(image), pieces: () => [], records: () => recordsOf(image) };
  return { copy: { version: image.snapshot.version, durable }, records: [], stream };
}

/** An image with more records. */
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

/** The replicas cannot agree. */
export class NoMajority extends Error {}

/** See the top of this file. */
export class OfflineGroup {
  readonly #names: readonly AgentId[];
  readonly #host: Host;
  readonly #session: number;
  /** What each replica of an agent with `boxes` began with, and has appended. A snapshot would lack its store. */
  readonly #journals = new Map<AgentId, { image: DurableImage | undefined; records: string[] }>();
  #requests = 0;
  #now = 0;

  /** @throws {NoMajority} if the replicas cannot agree, as when a majority of them has no data. */
  constructor({ replicas, definitions, images, wallNow, seed }: OfflineOptions) {
    this.#names = replicas.map(({ id }) => id);
    const agents = new Map(replicas.map((entry) => [entry.id, { ...entry, box }]));
    this.#host = new Host({
      box,
      definitions,
      seed,
      grid: { file: "", agents, boxes: [box], plugins: new Map() },
      isGuest: (id) => id === offlineClient,
      wallNow: () => wallNow + this.#now,
    });
    const logs = new Map<AgentId, DurableImage>();
    for (const { id, type } of replicas) {
      const image = images.get(id);
      const hasStore = definitions.get(type)?.["~replicaOf"] !== undefined;
      if (hasStore) this.#journals.set(id, { image, records: [] });
      if (image !== undefined) logs.set(id, hasStore ? logOnly(image) : image);
    }
    this.#keep(this.#host.boot(this.#now, logs));
    // The time of day distinguishes this session from earlier ones.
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

  /** Lets the replicas catch up. Returns up to which position each knows its log to be committed. */
  settle(): Map<AgentId, number> {
    for (const until = this.#now + settleMs; this.#now < until;) {
      const { busy, wakeAt = until } = this.#keep(this.#host.step(this.#now, []));
      if (!busy) this.#now = Math.max(this.#now, wakeAt);
    }
    return new Map(this.#names.map((id) => {
      // The names of VR, and of Paxos.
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

  #ask(session: number, request: number, command: Command): Outcome {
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
