// `ovid apply --delete-data` for agents that left the grid in a restart, and not in a change.

import { assertEquals } from "@std/assert";
import { applyGrid } from "../../../box/mod.ts";
import { assertOutcome, counterType as type, siteTest } from "../shared/apply_support.ts";

siteTest(
  "ovid apply deletes the data of agents that have left the file",
  3,
  async (site, ...boxes) => {
    const [a, b, c] = boxes;
    const stays = { stays: { type, box: a }, second: { type, box: b }, third: { type, box: c } };
    const all = { ...stays, plain: { type, box: c }, group: { type, boxes } };
    const grid = site.write("grid", all);
    const add = async (agent: string) =>
      Number(
        /"total":(\d+)/.exec(await site.fine("send", grid, agent, '{"type":"add","key":"k"}'))?.[1],
      );
    const addAll = () => Promise.all(Object.keys(all).map(add));
    await site.start(grid, boxes, "--new");
    assertEquals(await addAll(), [1, 1, 1, 1, 1]);
    await site.stopAll("SIGTERM");

    site.write("grid", stays);
    await site.start(grid, [a, b]);
    assertEquals((await applyGrid(grid)).outcome, "unchanged");
    const { plan } = await applyGrid(grid, { deleteData: true, plan: true });
    assertEquals(plan.deletes, ["group"]);
    assertOutcome(await site.ovid("apply", grid, "--delete-data"), 2, "use --yes");
    const partly = await site.ovid("apply", grid, "--delete-data", "--yes");
    assertOutcome(partly, 1, "delete the data of group", `${c}: it has data of group, plain`);

    await site.start(grid, [c]);
    const applied = await applyGrid(grid, { deleteData: true });
    assertEquals([applied.outcome, applied.plan.deletes], ["applied", ["group", "plain"]]);
    assertEquals((await applyGrid(grid, { deleteData: true })).outcome, "unchanged");

    await site.stopAll("SIGKILL");
    site.write("grid", all);
    await site.start(grid, boxes);
    assertEquals(await addAll(), [2, 2, 2, 1, 1]);
  },
);
