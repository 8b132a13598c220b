// The channels and the messages of `bench chat`. A message follows from its id, so a page can be checked without a copy.

import { randomInteger, seededRandom } from "../../../core/random.ts";
import type { Settings } from "../harness/benchmark.ts";

export interface ChatMessage {
  readonly author: string;
  readonly text: string;
  readonly at: number;
  readonly mentions: readonly string[];
}

export interface NumberedMessage {
  readonly id: number;
  readonly row: ChatMessage;
}

/** A channel, and how many messages it begins with. */
export type ChannelSize = readonly [channel: string, count: number];

/** The messages of one call of an import. */
export interface MessageBatch {
  readonly channel: string;
  readonly first: number;
  readonly count: number;
}

export const members: string[] = Array.from({ length: 200 }, (_, number) => `u${number}`);
export const pageLength = 50;

const batchLength = 500;
const wordsPerMessage = 15;
const vocabulary = 20_000;

/** 33 channels, which have `size` messages together. The first has three fifths of them. */
export function channelsOf({ size }: Settings): ChannelSize[] {
  const shares = [0.6, 0.2, 0.05, ...Array<number>(30).fill(0.005)];
  return shares.map((share, number) => [`team/c${number}`, Math.ceil(share * size)]);
}

/** Words follow Zipf's law, and every tenth message mentions a member. */
export function messageOf({ seed }: Settings, id: number): ChatMessage {
  const random = seededRandom(BigInt(seed) << 32n | BigInt(id));
  const drawMember = (): string => `u${randomInteger(random, 0, members.length - 1)}`;
  const drawWord = (): string => {
    const rank = Math.floor(vocabulary ** (randomInteger(random, 0, 999_999) / 1e6));
    return `w${rank.toString(36)}x`;
  };
  const mentions = id % 10 === 0 ? [drawMember()] : [];
  const words = Array.from({ length: wordsPerMessage }, drawWord);
  const text = [...words, ...mentions.map((user) => `@${user}`)].join(" ");
  return { author: drawMember(), text, at: 1_767_000_000_000 + 30_011 * id, mentions };
}

export function batchesOf(channels: readonly ChannelSize[]): MessageBatch[] {
  return channels.flatMap(([channel, total]) =>
    Array.from({ length: Math.ceil(total / batchLength) }, (_, number) => {
      const before = number * batchLength;
      return { channel, first: before + 1, count: Math.min(batchLength, total - before) };
    })
  );
}

export function messagesIn(settings: Settings, { first, count }: MessageBatch): NumberedMessage[] {
  return Array.from(
    { length: count },
    (_, at) => ({ id: first + at, row: messageOf(settings, first + at) }),
  );
}
