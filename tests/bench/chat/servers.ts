// The servers of `bench chat`. Each starts and gets its messages when a row first needs it, so any row can run alone.

import assert from "node:assert/strict";
import type { TurnSite } from "../harness/benchmark.ts";
import { callForEach } from "../harness/load.ts";
import { measureTurns } from "../harness/turns.ts";
import { memoryMbOf, peakMbOf, sum } from "../harness/usage.ts";
import {
  batchesOf,
  type ChannelSize,
  channelsOf,
  members,
  type MessageBatch,
  messagesIn,
} from "./messages.ts";
import { type OvidChat, ovidChat } from "./ovid.ts";
import { postgresChat } from "./postgres.ts";
import type { ChatProduct } from "./product.ts";

/** A server, and the channels that it has. */
export interface FilledChat<Product = ChatProduct> {
  readonly product: Product;
  readonly channels: readonly ChannelSize[];
}

export interface ImportedChats {
  /** Ovid, and then its peer if that is installed. */
  readonly chats: readonly FilledChat[];
  /** The processor time of each for one message, in µs. */
  readonly importUs: readonly number[];
  readonly diskBytes: readonly number[];
}

/** Both boxes have restarted since they got their messages, so they differ only in those. */
export interface SizedChats {
  /** It has many channels of {@linkcode smallSize} messages, so that posts can leave each of them small. */
  readonly small: FilledChat<OvidChat>;
  /** It has one channel. */
  readonly large: FilledChat<OvidChat>;
  /** The peak memory of the large channel's box while it got each half of its messages. */
  readonly peaksMb: readonly number[];
}

export const smallSize = 1000;

const importers = 4;
const importTurns = 10;

export class ChatServers {
  readonly #site: TurnSite;
  #imported: Promise<ImportedChats> | undefined;
  #sized: Promise<SizedChats> | undefined;

  constructor(site: TurnSite) {
    this.#site = site;
  }

  get imported(): Promise<ImportedChats> {
    return this.#imported ??= this.#import();
  }

  get sized(): Promise<SizedChats> {
    return this.#sized ??= this.#fill();
  }

  async #import(): Promise<ImportedChats> {
    const site = this.#site;
    const products: ChatProduct[] = [await ovidChat(site, "channels")];
    if (site.hasCompanion) products.push(await postgresChat(site));
    const channels = channelsOf(site);
    const parts = partsOf(batchesOf(channels), importTurns);
    const importUs = await measureTurns(products, {
      count: parts.length,
      hasWrites: true,
      take: (product, turn) => this.#load(product, parts[turn] ?? []),
    });
    const diskBytes: number[] = [];
    for (const product of products) {
      await product.analyze?.();
      diskBytes.push(await product.diskBytes());
      await finishImport({ product, channels });
    }
    return { chats: products.map((product) => ({ product, channels })), importUs, diskBytes };
  }

  async #fill(): Promise<SizedChats> {
    const site = this.#site;
    await site.servers.crash();
    const smallChannels = Array.from(
      { length: Math.ceil(site.size / 5000) },
      (_, number): ChannelSize => [`team/c${number}`, smallSize],
    );
    const small = { product: await ovidChat(site, "small"), channels: smallChannels };
    await this.#load(small.product, batchesOf(small.channels));
    await finishImport(small);
    await small.product.finishWrites(smallChannels.length * smallSize);
    await small.product.restart();
    const largeChannel: ChannelSize = ["team/c0", 10 * site.size];
    const large = { product: await ovidChat(site, "large"), channels: [largeChannel] };
    const peaksMb: number[] = [];
    for (const part of partsOf(batchesOf(large.channels), 2)) {
      const work = () => this.#load(large.product, part);
      peaksMb.push(await peakMbOf(work, () => memoryMbOf(large.product.pid())));
    }
    await finishImport(large);
    // Otherwise the next start would store the rest of the import, and that would count towards the calls.
    await large.product.finishWrites(largeChannel[1]);
    await large.product.restart();
    return { small, large, peaksMb };
  }

  /** Returns the number of messages. */
  async #load(product: ChatProduct, batches: readonly MessageBatch[]): Promise<number> {
    const load = (batch: MessageBatch) =>
      product.load(batch.channel, messagesIn(this.#site, batch));
    await callForEach(importers, batches, load);
    return sum(batches.map(({ count }) => count));
  }
}

/** Checks that the channels have all their messages, and gives each its members. */
async function finishImport({ product, channels }: FilledChat): Promise<void> {
  for (const [channel, count] of channels) {
    assert.equal((await product.totals(channel)).messages, count);
    await product.join(channel, members);
  }
  await product.analyze?.();
}

/** Cuts a list into up to `count` parts of about equal length. */
function partsOf<Item>(items: readonly Item[], count: number): Item[][] {
  const length = Math.ceil(items.length / count);
  return Array.from(
    { length: Math.ceil(items.length / length) },
    (_, number) => items.slice(number * length, (number + 1) * length),
  );
}
