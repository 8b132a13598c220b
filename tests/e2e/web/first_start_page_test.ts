// The page of `ovid watch` while its grid starts for the first time, in a real browser.

import { assertEquals } from "@std/assert";
import { browserTest, withPage } from "../shared/browser.ts";
import { addressOf, see } from "./console_page.ts";
import { Shop } from "./console_shop.ts";

browserTest("ovid watch: an open page reads the secret of each first start", async () => {
  await using shop = new Shop(3);
  const [first = "", ...others] = shop.addresses;
  const url = await addressOf(shop.run("watch", shop.grid));
  await withPage(`${url}#view=entities&agent=checkout&key=o1`, async (page) => {
    for (const status of ["signal deliver", /^done/]) {
      await see(page, "header", /3 boxes down.*This starts them/);
      // The first box draws the secret, and listens while it waits for the others.
      shop.startBox(first, "--new");
      await see(page, "header", /2 boxes down.*1 box waits with an empty disk/);
      assertEquals(await page.getByText("This starts them").count(), 0);
      for (const box of others) shop.startBox(box, "--new");
      await shop.start("o1");
      if (status !== "signal deliver") await shop.deliver("o1");
      await see(page, '[aria-busy="false"]:not(.stale) [aria-label="Status"]', status);
      assertEquals(await page.getByRole("alert").count(), 0);
      await shop.stopAll("SIGTERM");
      await Deno.remove(shop.workspace.file(".ovid"), { recursive: true });
    }
  });
});
