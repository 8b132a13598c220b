// A Map of texts whose bytes lie outside the garbage-collected heap. It is log-structured memory
// (Rumble et al., FAST 2014, section 3): texts are appended to segments, and a cleaner copies the
// live texts out of the oldest segment, so that it can be freed.

import { assert } from "../../error.ts";
import { overhead } from "./cache_entry.ts";

export const segmentBytes = 256 * 1024;

/** Each text follows two 32-bit words: its length in bytes, and its stamp. */
const headerBytes = 8;

/** The cleaner works while the segments are this many times as long as the live texts. */
const slackFactor = 1.5;

/** How many texts the cleaner visits for each one that is deleted. */
const cleanedAtOnce = 4;

interface Segment {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The key of each text, live or not, that the cleaner has yet to visit. */
  readonly keys: string[];
  end: number;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export class TextLog {
  /** Where each live text begins: its segment's number times `segmentBytes`, plus its offset. */
  readonly #addresses = new Map<string, number>();
  readonly #segments: (Segment | undefined)[] = [];
  /** The numbers of the segments, oldest first. They are reused, so addresses stay small integers. */
  readonly #order: number[] = [];
  #liveBytes = 0;

  /** What the texts count towards the capacity of a cache. */
  get length(): number {
    return this.#liveBytes + overhead * this.#addresses.size;
  }

  get allocatedBytes(): number {
    return this.#order.length * segmentBytes;
  }

  has(key: string): boolean {
    return this.#addresses.has(key);
  }

  get(key: string): string | undefined {
    const address = this.#addresses.get(key);
    return address === undefined ? undefined : decoder.decode(this.#bytesAt(address));
  }

  /** Stamps a text with a positive number. Returns whether it had that stamp already. */
  stamp(key: string, stamp: number): boolean {
    const address = this.#addresses.get(key);
    if (address === undefined) return false;
    const { view } = this.#segmentAt(address);
    const at = address % segmentBytes + 4;
    const before = view.getUint32(at);
    view.setUint32(at, stamp);
    return before === stamp;
  }

  /** The text must have no lone surrogate, and fit into a segment at three bytes a character. */
  set(key: string, text: string): void {
    this.delete(key);
    const write = (into: Uint8Array) => encoder.encodeInto(text, into).written;
    this.#liveBytes += headerBytes + this.#append(key, 3 * text.length, write);
  }

  delete(key: string): void {
    if (!this.#forget(key)) return;
    for (let left = cleanedAtOnce; left > 0; left--) {
      if (this.allocatedBytes <= slackFactor * this.#liveBytes + 2 * segmentBytes) return;
      const live = this.#visitOldest();
      if (live === undefined) continue;
      const bytes = this.#bytesAt(live.address);
      this.#append(live.key, bytes.length, (into) => {
        into.set(bytes);
        return bytes.length;
      });
    }
  }

  /** Drops texts of the oldest segments until {@linkcode length} is at most `lengthMax`, or 0. */
  trim(lengthMax: number): void {
    while (this.#liveBytes > 0 && this.length > lengthMax) {
      const live = this.#visitOldest();
      if (live !== undefined) this.#forget(live.key);
    }
  }

  clear(): void {
    this.#addresses.clear();
    this.#segments.length = this.#order.length = this.#liveBytes = 0;
  }

  #forget(key: string): boolean {
    const address = this.#addresses.get(key);
    if (address === undefined) return false;
    this.#liveBytes -= headerBytes +
      this.#segmentAt(address).view.getUint32(address % segmentBytes);
    return this.#addresses.delete(key);
  }

  /** Takes a text off the oldest segment, or frees that. The caller must move or drop a live text. */
  #visitOldest(): { readonly key: string; readonly address: number } | undefined {
    const number = this.#order[0];
    assert(number !== undefined, "a log with texts has a segment");
    const key = this.#segments[number]?.keys.pop();
    if (key === undefined) {
      this.#order.shift();
      return this.#segments[number] = undefined;
    }
    const address = this.#addresses.get(key) ?? -1;
    return Math.floor(address / segmentBytes) === number ? { key, address } : undefined;
  }

  /** Returns the result of `write`: how many bytes it has written, at most `bytesMax`. */
  #append(key: string, bytesMax: number, write: (into: Uint8Array) => number): number {
    assert(headerBytes + bytesMax <= segmentBytes, "a text fits into a segment");
    let number = this.#order.at(-1) ?? 0;
    let segment = this.#segments[number];
    if (segment === undefined || segment.end + headerBytes + bytesMax > segmentBytes) {
      const free = this.#segments.indexOf(undefined);
      this.#order.push(number = free < 0 ? this.#segments.length : free);
      const bytes = new Uint8Array(segmentBytes);
      segment = { bytes, view: new DataView(bytes.buffer), keys: [], end: 0 };
      this.#segments[number] = segment;
    }
    const written = write(segment.bytes.subarray(segment.end + headerBytes));
    segment.view.setUint32(segment.end, written);
    segment.keys.push(key);
    this.#addresses.set(key, number * segmentBytes + segment.end);
    segment.end += headerBytes + written;
    return written;
  }

  #segmentAt(address: number): Segment {
    const segment = this.#segments[Math.floor(address / segmentBytes)];
    assert(segment !== undefined, "a segment is freed only after its live texts");
    return segment;
  }

  #bytesAt(address: number): Uint8Array {
    const { bytes, view } = this.#segmentAt(address);
    const at = address % segmentBytes;
    return bytes.subarray(at + headerBytes, at + headerBytes + view.getUint32(at));
  }
}
