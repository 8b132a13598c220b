// The repair of a failed trip of examples/workflows/saga, in a real browser.

import { assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { bookedParts, type Bookings, serve } from "../../../examples/workflows/saga/agency.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { addressOf, assertFits, confirm, press, see } from "./console_page.ts";

const status = '[aria-label="Status"]';

browserTest("ovid watch: a repair by hand books the undone flight of a trip again", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  const bookings: Bookings = new Map();
  const { addr } = site.adopt(
    Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (it) => serve(bookings, it)),
  );
  const agency = `http://127.0.0.1:${addr.port}`;
  site.env = { AGENCY_URL: agency };
  site.workspace.copy("examples", "workflows", "saga");
  const trips = { type: "./trip.ts", activities: "./activities.ts", boxes: site.addresses };
  site.writeFile(site.grid, { trips });
  site.startBoxes("--new");
  await site.up();
  const client = site.adopt(
    new AgentClient({ agent: "trips", boxes: site.addresses, deadlineMs: 120_000 }),
  );
  await client.ask({ type: "start", key: "t1", input: { nights: 30 }, wait: true });
  for (const part of ["hotel", "car"]) {
    const body = JSON.stringify({ part, nights: 30 });
    await (await fetch(`${agency}/limit`, { method: "POST", body })).text();
  }
  assertMatch(
    await site.fine("entity", site.grid, "trips", "t1"),
    /^1 +run book +\{"part":"flight".* done .*\n2 +run book +\{"part":"hotel".* failed /m,
  );

  const url = await addressOf(site.run("watch", site.grid, "--control"));
  await withPage(`${url}#view=entities&agent=trips&key=t1`, async (page) => {
    await see(page, status, /^failed/);
    await press(page, "Repair run…");
    const rows = await page.locator(".verdict-row label > span").allTextContents();
    assertEquals(rows.map((row) => /run (\w+).*"part":"(\w+)"/.exec(row)?.slice(1).join(" ")), [
      "book flight",
      "book hotel",
      "undo hotel",
      "undo flight",
    ]);
    await assertFits(page, "the rows");
    for (const step of ["2. run book", "3. run undo", "4. run undo"]) {
      await page.getByLabel(step).selectOption("redo");
    }
    await press(page, "Repair it");
    await see(page, ".refusal", /step 1 \(run book\).*"flight".*a later step may have undone it/);
    await assertFits(page, "an undone step");
    await page.locator(".refusal button").first().click();
    await confirm(page, "Your choice: redo step 2, step 3, step 4, step 1");
    await see(page, status, /^done/);
    await assertFits(page, "repaired");
  });
  assertEquals(bookedParts(bookings, "t1"), ["flight", "hotel", "car"]);
});
