import { assertEquals } from "@std/assert";
import type { BoxId } from "../../core/id.ts";
import { answerOf } from "../../tests/rigs/status.ts";
import { askReadiness } from "./status.ts";

/** What the box `a` awaits. `running` has the peers of each box that answers; no link is up. */
async function awaited(running: Record<string, string[]>, lacks = ["till"]) {
  const answer = await askReadiness("a" as BoxId, ["a", "b", "c"] as BoxId[], (box) => {
    const link = { up: false, roundTripMs: null, queuedCharacters: 0 };
    const links = running[box]?.map((peer) => ({ peer, ...link }));
    return Promise.resolve(links ? answerOf(box, { lacks, links }) : { box, fault: "refused" });
  });
  return "fault" in answer ? answer.fault : answer.status.awaits;
}

Deno.test("askReadiness() waits for the link to a box that runs, if a group lacks boxes", async () => {
  assertEquals(await awaited({ a: ["b", "c"], b: ["a", "c"] }), ["its link to b"]);
  assertEquals(await awaited({ a: ["b", "c"], b: ["a", "c"] }, []), []);
});

Deno.test("askReadiness() waits for no box that is down, or has another grid", async () => {
  assertEquals(await awaited({ a: ["b", "c"], b: ["c"] }), []);
});
