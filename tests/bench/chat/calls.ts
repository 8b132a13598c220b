// The timed calls of `bench chat`. Each server gets the same ones, and their answers are checked.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Settings } from "../harness/benchmark.ts";
import { closedLoop } from "../harness/load.ts";
import { measureTurns } from "../harness/turns.ts";
import { sum } from "../harness/usage.ts";
import { type ChannelSize, members, messageOf, pageLength } from "./messages.ts";
import type { FilledChat } from "./servers.ts";

export const callers = 16;

const turns = 10;

interface ChatLoad {
  /** The calls of one turn. `--ms` may end it earlier. */
  readonly calls: number;
  readonly hasWrites: boolean;
  /** @param serial It counts the calls of one server from 0. */
  call(chat: FilledChat, serial: number, caller: number): Promise<void>;
}

/** The processor time of each server for one call, in µs, after a warm-up of half as many calls. */
async function measureCalls(
  { ms = Infinity }: Settings,
  chats: readonly FilledChat[],
  { calls, hasWrites, call }: ChatLoad,
): Promise<number[]> {
  const servers = chats.map((chat) => ({ ...chat.product, chat, serial: 0 }));
  const take = async (server: typeof servers[number]): Promise<number> => {
    const [first, endAt] = [server.serial, performance.now() + ms / turns];
    const hasMore = (begun: number) => begun < calls && performance.now() < endAt;
    await closedLoop(callers, hasMore, (_, caller) => call(server.chat, server.serial++, caller));
    return server.serial - first;
  };
  await measureTurns(servers, { count: turns / 2, hasWrites, take });
  return measureTurns(servers, { count: turns, hasWrites, take });
}

const channelAt = ({ channels }: FilledChat, number: number): ChannelSize =>
  channels[number % channels.length] ?? assert.fail("a chat has a channel");

export interface PostLoad {
  readonly calls: number;
  readonly raisesCounters: boolean;
  /** The number of a post's channel. */
  channelOf(serial: number, caller: number): number;
}

export async function measurePosts(
  settings: Settings,
  chats: readonly FilledChat[],
  { calls, raisesCounters, channelOf }: PostLoad,
): Promise<number[]> {
  const expected = new Map<FilledChat, { messages: number; unread: number }>();
  for (const chat of chats) expected.set(chat, await totalsOf(chat));
  const figures = await measureCalls(settings, chats, {
    calls,
    hasWrites: true,
    async call(chat, serial, caller) {
      const [channel, count] = channelAt(chat, channelOf(serial, caller));
      const message = messageOf(settings, 10 * settings.size + serial);
      const options = { idempotencyKey: randomUUID(), raisesCounters };
      assert(await chat.product.post(channel, message, options) > count, "a post gets a new id");
      const totals = expected.get(chat) ?? assert.fail("each chat has its totals");
      totals.messages++;
      if (raisesCounters) totals.unread += members.length;
    },
  });
  for (const chat of chats) assert.deepEqual(await totalsOf(chat), expected.get(chat));
  return figures;
}

async function totalsOf({ product, channels }: FilledChat) {
  const all = await Promise.all(channels.map(([channel]) => product.totals(channel)));
  return {
    messages: sum(all.map(({ messages }) => messages)),
    unread: sum(all.map(({ unread }) => unread)),
  };
}

/** Reads pages from all over the first channel. */
export function measurePages(
  settings: Settings,
  chats: readonly FilledChat[],
  method: "history" | "list",
): Promise<number[]> {
  return measureCalls(settings, chats, {
    calls: 800,
    hasWrites: false,
    async call(chat, serial) {
      const [channel, count] = channelAt(chat, 0);
      // Multiples of the golden ratio spread evenly over any range.
      const newest = count - Math.floor(serial * 0.618034 % 1 * Math.max(0, count - pageLength));
      const page = await (chat.product[method] ?? chat.product.history)(channel, newest + 1);
      const ids = Array.from({ length: Math.min(pageLength, newest) }, (_, at) => newest - at);
      assert.deepEqual(page.map(({ id }) => id), ids);
      const checked = page[serial % page.length];
      assert.deepEqual(checked?.row, messageOf(settings, checked?.id ?? 0));
    },
  });
}
