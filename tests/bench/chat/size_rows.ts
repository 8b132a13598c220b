// The rows of `bench chat` that show what the size of an entity costs. They have no peer.

import assert from "node:assert/strict";
import { median } from "../../../master/bench/contest.ts";
import type { BenchRow, RowFigures } from "../harness/benchmark.ts";
import { costOf, memoryMbOf } from "../harness/usage.ts";
import { measurePages, measurePosts } from "./calls.ts";
import { messagesIn } from "./messages.ts";
import { type ChatServers, smallSize } from "./servers.ts";

const figuresOf = (
  [base, other]: readonly [string, string],
  [first = NaN, second = NaN]: readonly (number | undefined)[],
): RowFigures => ({ [base]: first, [other]: second, "ratio": second / first });

const bySize = ["small channel, µs", "large channel"] as const;

export const sizeRows: BenchRow<ChatServers>[] = [{
  name: "large-import",
  title:
    "the box's peak memory while the large channel gets the first half of its messages, and the second",
  async measure(servers) {
    const { peaksMb } = await servers.sized;
    return figuresOf(["first half, MB", "second half"], [peaksMb[0], peaksMb.at(-1)]);
  },
}, {
  name: "large-list",
  title: `list pages of a channel of ${smallSize} messages, and of the large one`,
  async measure(servers, site) {
    const { small, large } = await servers.sized;
    return figuresOf(bySize, await measurePages(site, [small, large], "list"));
  },
}, {
  name: "large-post",
  title: `post to channels of ${smallSize} messages, and to the large one`,
  async measure(servers, site) {
    const { small, large } = await servers.sized;
    const channelOf = (serial: number): number => Math.floor(serial / smallSize);
    const load = { calls: smallSize, raisesCounters: false, channelOf };
    return figuresOf(bySize, await measurePosts(site, [small, large], load));
  },
}, {
  name: "large-memory",
  title: "the memory of the two boxes after those calls",
  async measure(servers) {
    const { small, large } = await servers.sized;
    const megabytes = [small, large].map(({ product }) => memoryMbOf(product.pid()));
    return figuresOf(["small channel, MB", "large channel"], megabytes);
  },
}, {
  name: "large-delete",
  title: "the time until the large channel answers an update, and its deletion",
  async measure(servers, site) {
    const { large: { product, channels: [[channel] = [""]] } } = await servers.sized;
    // The large channel can be deleted only once, so the code of a deletion runs first for others.
    for (let number = 0; number < 10; number++) {
      await product.load("other", messagesIn(site, { channel: "other", first: 1, count: 200 }));
      await product.remove("other");
    }
    await product.finishWrites(0);
    const updatesMs: number[] = [];
    while (updatesMs.length < 21) {
      updatesMs.push(await elapsedMsOf(() => product.rename(channel, `${updatesMs.length}`)));
    }
    const deletionMs = await elapsedMsOf(() => product.remove(channel));
    assert.equal((await product.totals(channel)).messages, 0);
    return figuresOf(["update, ms", "deletion"], [median(updatesMs), deletionMs]);
  },
}];

const elapsedMsOf = async (call: () => Promise<unknown>): Promise<number> =>
  (await costOf(call)).elapsedMs;
