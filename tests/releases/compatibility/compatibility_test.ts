// Data that a release has stored under the key `compatibility` open once the grid file lacks that
// key. If a test here fails, do not write the archives again: users have such data.

import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { rmSync } from "node:fs";
import { gridFolder } from "../../../admin/folders.ts";
import { backupGrid, loadGrid, restoreGrid } from "../../../box/mod.ts";
import { dumpOf } from "../../rigs/dump.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { archiveNames, readArchive } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { Site } from "../service/site.ts";
import { tierOfArchive } from "../tiers.ts";
import { edit } from "../workflows/check.ts";
import { checkPlansEnd, checkProbes, sendPlan } from "./check.ts";

/** Moves the value to another field: in a state, and in a record that only a journal has. */
const upgrade = `version: 2,
  durable: parts.durable.omit({ state: true }).extend({ phase: parts.record.default("open") }),
  upgrade: ({ state, changes }) => ({ ...state && { phase: state }, changes }),
  apply: (durable, to) => void (durable.phase = to),
  on: { ...parts.on, get: ({ durable: { phase, changes } }, _, ctx) =>
    ctx.answer({ type: "is", state: phase, changes }) }`;

/**
 * Unpacks an archive, and takes the step that the refusal of its grid file asks for.
 *
 * @param upgraded The agents that get an `upgrade` for their states that contradict the schema.
 */
async function unpack(name: string, upgraded = ["settings"]): Promise<Site<SiteArchive>> {
  const site = new Site<SiteArchive>(readArchive(name));
  for (const agent of upgraded.filter((agent) => agent in site.archive.agents)) {
    edit(site.folder, `${agent}.ts`, "...parts,", `...parts, ${upgrade},`);
  }
  // This update showed the rules of 0.1 by a skipped transform, which now throws.
  edit(site.folder, "probe.ts", "ctx.update({ it: { n: 2 } });", "");
  if ("plans" in site.archive.agents) {
    edit(site.folder, "plans.ts", "finally {", "catch (e) { flow.expect(e); throw e; } finally {");
  }
  await assertRejects(() => loadGrid(site.gridFile(-1)), Error, "compatibility");
  const grid = JSON.parse(Deno.readTextFileSync(site.gridFile(-1)));
  for (const entry of Object.values(grid.agents)) delete entry.compatibility;
  Deno.writeTextFileSync(site.gridFile(-1), JSON.stringify(grid));
  return site;
}

async function assertDumped(site: Site<SiteArchive>, agent: string, folder?: string) {
  const grid = await loadGrid(site.gridFile(-1));
  const { lines, problems } = await dumpOf(grid, agent, folder ?? gridFolder(site.gridFile(-1)));
  assertEquals(lines.at(-1)?.state, { state: "draft", changes: 1 }, agent);
  assertEquals(problems.length, 1);
}

const converted = { type: "is", state: "draft", changes: 1 };

const names = archiveNames("").filter((name) => name.includes("_compatibility_"));

for (const name of names) {
  const tier = tierOfArchive(name, { slow, verySlow });

  tier.test(`the agents of ${name} keep their entities`, async () => {
    using site = await unpack(name);
    await site.restoreIfBackup();
    for (const round of [2, 3]) {
      await using running = await site.start(-1);
      await checkProbes(running.clientOf, round);
      assertEquals(running.errors, []);
    }
  });
}

for (const name of names.filter((name) => name.startsWith("0.6.0"))) {
  const tier = tierOfArchive(name, { slow, verySlow });

  tier.test(`the open runs of ${name} keep their rules, and a new run has today's`, async () => {
    using site = await unpack(name);
    await site.restoreIfBackup();
    await using running = await site.start(-1);
    await checkPlansEnd(running.clientOf);
    const dues = ["due", "due", "due", "due"];
    assertEquals(await sendPlan(running.clientOf, "new", "start", ...dues, "closed"), "running");
    assertEquals(await sendPlan(running.clientOf, "new", "closed", "closed", "closed"), 4);
  });

  tier.test(`the entity of ${name} that contradicts its schema stays whole`, async () => {
    using site = await unpack(name);
    await site.restoreIfBackup();
    const copy = join(site.folder, "copy");
    {
      await using running = await site.start(-1);
      const get = (key: string) => running.clientOf("tickets").ask({ type: "get", key });
      assertEquals((await get("fits")).changes, 1);
      await assertRejects(() => get("misfit"), Error, "upgrade()");
      await backupGrid(site.gridFile(-1), copy, running.reach);
    }
    await assertDumped(site, "tickets");
    await assertDumped(site, "tickets", copy);

    // The upgrade comes with another apply(), so the earlier one must fold the backup's records.
    rmSync(gridFolder(site.gridFile(-1)), { recursive: true });
    await restoreGrid(site.gridFile(-1), copy);
    {
      await using running = await site.start(-1);
      await Promise.all(running.boxes.map((box) => box.stop()));
    }
    using mended = await unpack(name, ["settings", "tickets"]);
    rmSync(gridFolder(mended.gridFile(-1)), { recursive: true, force: true });
    await restoreGrid(mended.gridFile(-1), gridFolder(site.gridFile(-1)));
    await using running = await mended.start(-1);
    for (const agent of ["tickets", "settings"]) {
      assertEquals(await running.clientOf(agent).ask({ type: "get", key: "misfit" }), converted);
    }
  });

  tier.test(`the state without keyedBy of ${name} that contradicts it stays whole`, async () => {
    using site = await unpack(name, []);
    await site.restoreIfBackup();
    await assertDumped(site, "settings");
    if (name.includes("_one_")) await assertRejects(() => site.start(-1), Error, "upgrade()");
    else await (await site.start(-1))[Symbol.asyncDispose]();
    await assertDumped(site, "settings");
  });
}
