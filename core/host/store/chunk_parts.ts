// Carries the chunks of stream.ts in messages. A chunk is a text of lines: its records, and then its bookmark. One entity
// may be longer than a message, so the text is cut into parts, and its target asks for one after another.

import { lengths } from "../../data/lengths.ts";
import type { Chunk } from "./stream.ts";

/** How many characters of rows a chunk has. With some records, that is one message and one entry of a log. */
export const chunkLength = lengths.page;

/** Asks for a part of the chunk with this name. If that has no such part, the next chunk is made. */
export interface PartWanted {
  /** The question's id, which a retry keeps. */
  readonly id: number;
  readonly supply: string;
  readonly index: number;
}

export interface ChunkPart {
  readonly supply: string;
  readonly index: number;
  /** Empty if there is nothing new. */
  readonly text: string;
  /** Whether the chunk ends with this part, or the copy must begin again. */
  readonly rows: "part" | "last" | "gone";
}

/** The latest chunk for one target. */
export class ChunkSender<C extends Chunk = Chunk> {
  #latest:
    | { readonly id: number; readonly name: string; readonly text: string; readonly chunk: C }
    | undefined;

  /**
   * @param name A unique name, used if a new chunk is made.
   * @param read Makes the next chunk; undefined if the source cannot answer now.
   */
  answer(
    { id, supply, index }: PartWanted,
    name: string,
    read: () => C | "gone" | undefined,
  ): { readonly part: ChunkPart; readonly chunk?: C } | undefined {
    let latest = this.#latest;
    const continues = latest?.name === supply && index * lengths.part < latest.text.length;
    if (latest === undefined || (!continues && latest.id !== id)) {
      const chunk = read();
      if (chunk === undefined) return undefined;
      if (chunk === "gone") return { part: { supply: "", index: 0, text: "", rows: "gone" } };
      const text = [...chunk.records.splice(0), JSON.stringify(chunk.bookmark)].join("\n");
      latest = this.#latest = { id, name, text, chunk };
    }
    const at = continues ? index : 0;
    const end = (at + 1) * lengths.part;
    const text = latest.text.slice(at * lengths.part, end);
    const rows = end < latest.text.length ? "part" : "last";
    return { part: { supply: latest.name, index: at, text, rows }, chunk: latest.chunk };
  }
}

/** A chunk as its target gets it. */
export interface ReceivedChunk {
  readonly records: string[];
  readonly bookmark: string;
}

/** Joins the parts from one source. */
export class ChunkReceiver {
  #text = "";

  /** Takes the part that was asked for, or the first one of another chunk. Returns the chunk if it is whole. */
  take(
    { index, text, rows }: Pick<ChunkPart, "index" | "text"> & { readonly rows?: unknown },
  ): ReceivedChunk | undefined {
    this.#text = index === 0 ? text : this.#text + text;
    if (rows !== "last") return undefined;
    const records = this.#text.split("\n");
    this.#text = "";
    return { records, bookmark: records.pop() ?? "" };
  }
}
