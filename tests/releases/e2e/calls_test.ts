// One rolling deploy takes a grid from the previous release to today's, and its agents from `asks` and plain signals to
// `calls` and awaited signals. Questions and runs are open throughout.

import { assert, assertEquals } from "@std/assert";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { ovid } from "../../e2e/shared/support.ts";
import { agentsOn, Shop } from "../calls/shop.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";
import { underLoad } from "../rolling/under_load.ts";

/** Leaves a run in each state that the old code can have. Returns the function that ends them all. */
async function openOrders(shop: Shop, group: number): Promise<() => Promise<void>> {
  const [waiting, skipped] = [`waiting ${group}`, `skipped ${group}`];
  const [held, buffered] = [`held ${group}`, `held with signals ${group}`];
  for (const key of [waiting, skipped, held, buffered]) await shop.place(key);
  assert(await shop.decide(skipped, "stale"));
  assert(await shop.decide(buffered, "stale") && await shop.decide(buffered, "approved"));
  return async () => {
    for (const key of [held, buffered]) await shop.release(key);
    for (const key of [waiting, skipped, held]) await shop.approve(key);
  };
}

Deno.test({
  name:
    `a grid of ${latestRelease} moves to calls by a rolling deploy, with open questions and runs`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    await using grid = new MixedGrid(await sourcesOf(latestRelease), "calls/old", agentsOn);
    const { boxes } = grid;
    await grid.start(boxes, "old");
    await using shop = new Shop(boxes);
    const users = [shop, shop];
    const endings = await Promise.all([0, 1, 2, 3].map((group) => openOrders(shop, group)));

    // The old boxes have read their code, and none of them starts again.
    grid.writeProject("calls/new");
    for (const [index, box] of boxes.entries()) {
      await underLoad(users, () => grid.stop([box], index === 1 ? "SIGKILL" : "SIGTERM"));
      await underLoad(users, () => grid.start([box], "new"));
      await endings.pop()?.();
    }

    // The last open orders are read from the disks.
    await grid.stop(boxes, "SIGKILL");
    await grid.start(boxes, "new");
    assertEquals(await shop.decide("waiting 0", "stale"), false);
    assertEquals(await shop.decide("held 0", "early"), false);
    await endings.pop()?.();
    assertEquals(await shop.decide("waiting 0", "late"), false);
    await shop.check();
    const status = await ovid(["status", "grid.json", "--wait", "60000"], {
      cwd: grid.project.path,
    });
    assertEquals(status.code, 0, status.stdout + status.stderr + grid.logs);
  },
});
