// The link between the boxes of Gobby's master and of another server breaks silently: connections stay open, and nothing
// arrives. A program beside each box reaches that box only. All of them must still be served.

import { assert } from "@std/assert";
import { GobbyClient } from "../../../client/gobby.ts";
import { seededRandom } from "../../../core/random.ts";
import { assertInTime } from "../../rigs/real_time.ts";
import { FaultyWay } from "../shared/faulty_way.ts";
import { GobbyBoxes } from "../shared/gobby_support.ts";

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`Gobby serves programs beside all boxes although a link is silent, on ${engine}`, async () => {
    await using stack = new AsyncDisposableStack();
    const boxes = stack.use(new GobbyBoxes({ engine }));
    const names = Object.keys(boxes.servers);
    const ways = new Map<string, FaultyWay>();
    for (const from of names) {
      const detours = names.filter((to) => to !== from).map((to) => {
        const address = boxes.servers[to] ?? "";
        const target = Number(address.split(":")[1]);
        const random = seededRandom(1n);
        const way = new FaultyWay({ target, faults: {}, toll: { lost: 0, late: 0 }, random });
        ways.set(`${from} ${to}`, stack.use(way));
        return `${address}=127.0.0.1:${way.port}`;
      });
      boxes.start(from, "--at", detours.join(","));
    }
    const programs = names.map((name) => {
      const servers = { [name]: boxes.servers[name] ?? "" };
      return stack.use(new GobbyClient({ servers, deadlineMs: 60_000 }));
    });
    await Promise.all(programs.map((gobby, index) => gobby.put(`k${index}`, "0")));

    /** Lets all programs put for so long, and returns the longest wait. */
    const longestMs = async (ms: number) => {
      const end = performance.now() + ms;
      const waits = programs.map(async (gobby, index) => {
        let longest = 0;
        while (performance.now() < end) {
          const since = performance.now();
          await gobby.put(`k${index}`, "1");
          longest = Math.max(longest, performance.now() - since);
        }
        return longest;
      });
      return Math.max(...await Promise.all(waits));
    };
    await longestMs(1000);
    const { master = "" } = await programs[0]?.status() ?? {};
    const other = names.find((name) => name !== master);
    for (const way of [`${master} ${other}`, `${other} ${master}`]) {
      const found = ways.get(way);
      assert(found !== undefined, way);
      found.isSilent = true;
    }
    // The link stays silent, so a put that needs it fails at its deadline.
    assertInTime("A put after the break", await longestMs(2000), 2000);
    assertInTime("A later put", await longestMs(8000), 500);
  });
}
