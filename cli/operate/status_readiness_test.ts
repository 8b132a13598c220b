import { assertEquals } from "@std/assert";
import type { StatusAnswer } from "../../admin/ask_status.ts";
import type { BoxId } from "../../core/id.ts";
import { askReadiness } from "./status.ts";

/** What the box `a` awaits. `running` has the peers of each box that answers; no link is up. */
async function awaited(running: Record<string, string[]>, lacks = ["till"]) {
  const answer = await askReadiness("a" as BoxId, ["a", "b", "c"] as BoxId[], (box) => {
    const links = running[box]?.map((peer) => ({ peer, up: false }));
    const said = links ? { status: { awaits: [], lacks, links } } : { fault: "refused" };
    return Promise.resolve({ box, ...said } as StatusAnswer);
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
