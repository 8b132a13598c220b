// Holding and releasing work on the page of `ovid watch`, in a real browser.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { assertFits, confirm, follow, press, see, seeButtons, seeFocus } from "./console_page.ts";
import { Shop } from "./console_shop.ts";

const rowOf = (key: string) => `.work tr:has(.entity bdi:text-is("${key}"))`;
const groupButtons = "section > .group";

browserTest("ovid watch: holds an activity, finds the waiting work, and releases it", async () => {
  await using shop = new Shop();
  const url = await shop.open();
  const charges = () => shop.effects(/^charge/).sort();
  shop.setFaults({ charge: "down" });
  await shop.start("o1", "o2", "o3");
  await withPage(url.slice(0, -1), async (page) => {
    await follow(page, "3 work items failing");
    await seeButtons(page, groupButtons, [
      "Hold activity…",
      "Retry all…",
      "Cancel all…",
      "Resolve all…",
    ]);

    // Any held row gives the list its button to release all.
    await press(page, "Hold", rowOf("o2"));
    await seeButtons(page, rowOf("o2"), ["Retry…", "Release…", "Cancel…", "Resolve…"]);
    await seeFocus(page, `${rowOf("o2")} button:text("Release…")`);
    await see(page, groupButtons, "Release all…");
    await press(page, "Retry all…");
    await see(page, "dialog", "For 1 of them, this ends a hold.");
    await press(page, "Go back");

    await press(page, "Hold activity…");
    await confirm(page, "also for new work");
    await seeFocus(page, 'button:text("Release activity…")');
    shop.setFaults({});
    await shop.start("o4", "o5");
    await see(page, ".note", "Activity charge is held, with 4 pending.");
    await seeButtons(page, rowOf("o1"), ["Hold", "Cancel…", "Resolve…"]);
    await seeButtons(page, groupButtons, ["Release single holds…", "Cancel all…", "Resolve all…"]);
    await assertFits(page, "failing");

    await follow(page, "Entities");
    await see(page, 'tr:has(.entity bdi:text-is("o5"))', "charge is held");
    await assertFits(page, "entities");
    await follow(page, "Health");
    await page.locator('[data-column="Held"] a', { hasText: "5" }).click();
    await see(page, rowOf("o2"), "by itself, and with its activity");
    assertEquals((await page.locator(".work .entity").allTextContents()).sort(), [
      "o1",
      "o2",
      "o3",
      "o4",
      "o5",
    ]);
    await assertFits(page, "held");
    await press(page, "Hold", rowOf("o5"));
    await see(page, rowOf("o5"), "by itself");
    assertEquals(charges(), []);

    await press(page, "Release activity…");
    await confirm(page, "work with a hold of its own stays held");
    await seeFocus(page, 'tr:has-text("charge") button:text("Hold activity…")');
    await eventually("o4 is charged", () => charges().join() === "charge o4");
    await press(page, "Release all…");
    await confirm(page, "Release charge of checkout (2 held items)?");
    await see(page, "main", "No work of checkout is held.");
    await seeFocus(page, "main > div");
    await eventually("o5 is charged", () => charges().join() === "charge o4,charge o5");
    await follow(page, "Failing work");
    await press(page, "Retry all…");
    await confirm(page, "3 failing items");
    await see(page, "header", "Healthy");
    assertEquals(charges().length, 5);

    // An activity can be held before any of its work fails.
    await follow(page, "Held work");
    await press(page, "Hold activity…", 'tr:has-text("unseat")');
    await confirm(page, "Hold activity unseat of checkout?");
    await see(page, ".note", "Activity unseat is held, with 0 pending.");
    await seeFocus(page, 'button:text("Release activity…")');
    await press(page, "Close");
    await page.locator(".notice button").waitFor({ state: "detached" });
    await seeFocus(page, 'button:text("Release activity…")');
  });
});

browserTest("ovid watch: finds the work that a restore holds, and releases the grid", async () => {
  await using shop = new Shop();
  const url = await shop.open();
  await shop.fine("backup", shop.grid, "copy");
  await shop.stopAll("SIGTERM");
  for (const box of shop.addresses) await shop.loseDisk(box);
  await shop.fine("restore", shop.grid, "copy");
  shop.startBoxes();
  await shop.start("o1");
  await withPage(url, async (page) => {
    await page.locator('[data-column="Held"] a', { hasText: "all" }).click();
    await see(page, rowOf("o1"), "by a restore");
    await seeButtons(page, rowOf("o1"), ["Hold", "Cancel…", "Resolve…"]);
    await assertFits(page, "restored");
    await press(page, "Release the grid…");
    assertEquals(shop.effects(/o1/), []);
    await confirm(page, "Work that has finished since the backup runs again");
    await see(page, ".notice", "released the activities of checkout");
    await seeFocus(page, "main > div");
    await eventually("o1 has its ticket", () => shop.effects(/^issue o1/).length === 1);
  });
});
