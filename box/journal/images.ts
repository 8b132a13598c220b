// Assembles each agent's image (its state and later records) from a snapshot and the journals after
// it. Large images stay in their files, and are streamed.

import type { Append, DurableImage } from "../../core/messages/envelope.ts";
import { discardRecord } from "../../core/host/records/discard.ts";
import { streamedImage, withStores } from "../../core/host/records/image.ts";
import type { AgentId } from "../../core/id.ts";
import type { Stores } from "../../core/store.ts";

/** A sequence of texts that can be read repeatedly. */
export interface TextSequence {
  read(): Iterable<string>;
  /** How many bytes `read` takes from a file; 0 if the texts are in memory. */
  readonly bytes: number;
}

/** How much stored data is loaded at once instead of streamed: for one agent, and in total. */
const readAtOnceBytes = { each: 1024 * 1024, all: 16 * 1024 * 1024 };

interface Found {
  snapshot?: { readonly version: number; readonly pieces: TextSequence };
  readonly records: TextSequence[];
  count: number;
}

export class ImageBuilder {
  readonly #agents = new Map<AgentId, Found>();

  addState(agent: AgentId, version: number, pieces: TextSequence): void {
    this.#of(agent).snapshot = { version, pieces };
  }

  addRecords(agent: AgentId, records: TextSequence, count: number): void {
    if (count === 0) return;
    const found = this.#of(agent);
    found.records.push(records);
    found.count += count;
  }

  addAppends(appends: readonly Append[]): void {
    for (const [agent, own] of Map.groupBy(appends, ({ agent }) => agent)) {
      const from = own.findLastIndex(({ record }) => record === discardRecord) + 1;
      if (from > 0) this.discard(agent);
      const records = own.slice(from).map(({ record }) => record);
      this.addRecords(agent, { read: () => records, bytes: 0 }, records.length);
    }
  }

  discard(agent: AgentId): void {
    this.#agents.delete(agent);
  }

  /** @param streams Whether large images may be streamed from their files later. */
  finish(stores: Pick<Stores, "view">, streams: boolean): Map<AgentId, DurableImage> {
    let room = readAtOnceBytes.all;
    const images = new Map<AgentId, DurableImage>();
    for (const [agent, { snapshot, records, count }] of this.#agents) {
      const stream = {
        count,
        pieces: () => snapshot?.pieces.read() ?? [],
        *records() {
          for (const texts of records) yield* texts.read();
        },
      };
      const bytes = records.reduce((sum, { bytes }) => sum + bytes, snapshot?.pieces.bytes ?? 0);
      const isRead = !streams || bytes <= Math.min(readAtOnceBytes.each, room);
      if (isRead) room = Math.max(0, room - bytes);
      const image = !isRead ? streamedImage(snapshot?.version, stream) : {
        ...snapshot && { snapshot: { version: snapshot.version, durable: [...stream.pieces()] } },
        records: [...stream.records()],
      };
      images.set(agent, withStores(image, stores));
    }
    return images;
  }

  #of(agent: AgentId): Found {
    return this.#agents.getOrInsertComputed(
      agent,
      () => ({ records: [], count: 0 }),
    );
  }
}
