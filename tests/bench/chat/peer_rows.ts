// The rows of `bench chat` that compare Ovid with PostgreSQL.

import type { BenchRow, RowFigures } from "../harness/benchmark.ts";
import { callers, measurePages, measurePosts, type PostLoad } from "./calls.ts";
import { members, pageLength } from "./messages.ts";
import type { ChatServers } from "./servers.ts";

const figuresOf = (unit: string, [ovid = NaN, peer]: readonly number[]): RowFigures => ({
  [`Ovid, ${unit}`]: ovid,
  ...peer !== undefined && { "PostgreSQL": peer, "ratio": ovid / peer },
});

const pageRow = (name: "history" | "list", how: string): BenchRow<ChatServers> => ({
  name,
  title: `${callers} callers read ${pageLength} messages with ${how}`,
  measure: async (servers, site) =>
    figuresOf("µs", await measurePages(site, (await servers.imported).chats, name)),
});

const postRow = (name: string, what: string, load: PostLoad): BenchRow<ChatServers> => ({
  name,
  title: `${callers} callers ${what}`,
  measure: async (servers, site) =>
    figuresOf("µs", await measurePosts(site, (await servers.imported).chats, load)),
});

/** With a channel for each caller, none waits for a lock of the peer. */
const apart = (_serial: number, caller: number): number => caller;
const together = (): number => 0;
const raise = `post, and raise the counters of ${members.length} members`;

export const peerRows: BenchRow<ChatServers>[] = [
  {
    name: "import",
    title: "import the messages of 33 channels, 500 in each call; the time is for one message",
    measure: async (servers) => figuresOf("µs", (await servers.imported).importUs),
  },
  {
    name: "disk",
    title: "the size of those messages and their indexes",
    measure: async (servers) =>
      figuresOf("MB", (await servers.imported).diskBytes.map((bytes) => bytes / 1e6)),
  },
  pageRow("history", "a query"),
  pageRow("list", "the client's list"),
  postRow("post", "post, each to its own channel", {
    calls: 1200,
    raisesCounters: false,
    channelOf: apart,
  }),
  postRow("post-one", "post to one channel", {
    calls: 600,
    raisesCounters: false,
    channelOf: together,
  }),
  postRow("counters", `${raise}, each in its own channel`, {
    calls: 160,
    raisesCounters: true,
    channelOf: apart,
  }),
  postRow("counters-one", `${raise}, in one channel`, {
    calls: 64,
    raisesCounters: true,
    channelOf: together,
  }),
];
