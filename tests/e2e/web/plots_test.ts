// The page of `ovid sim compare` in a browser, and the manual's page on it.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { toFileUrl } from "@std/path";
import { browserTest, withPage } from "../shared/browser.ts";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

const svgOf = (url: string) => decodeURIComponent(url.slice(url.indexOf(",") + 1));

browserTest("the manual's sweep prints its table, and its page has the manual's plot", async () => {
  using workspace = new Workspace();
  const manual = Deno.readTextFileSync(projectPath("docs/teaching/plots.md"));
  const [, command, shown] = /^\$ ovid (.*)\n([^`]*)```/m.exec(manual);
  const args = command.split(" ").map((word) =>
    /\.(html|csv)$/.test(word) ? workspace.file(word) : word
  );
  assertEquals((await ovid(args)).stdout, shown);
  await withPage(toFileUrl(workspace.file("plots.html")).href, async (page) => {
    const plots = await page.$$eval("img", (all) => all.map((img) => [img.src, img.naturalWidth]));
    assert(plots.length > 5 && plots.every(([, width]) => width > 0));
    const saved = Deno.readTextFileSync(projectPath("docs/teaching/messages_by_size.svg"));
    assertEquals(svgOf(plots[0][0]), saved.trimEnd());
  });
});

browserTest("names stay text on a page of plots, with or without a sweep", async () => {
  using workspace = new Workspace().copyAsIs("examples", "gossip");
  const name = `<b>{a|b}&"'.json`;
  Deno.renameSync(workspace.file("grid.json"), workspace.file(name));
  for (const vary of [[], ["--vary", "size=4"]]) {
    const args = [
      "sim",
      "compare",
      name,
      ...vary,
      "--seed",
      "1",
      "--runs",
      "2",
      "--without",
      "all",
    ];
    assertEquals((await ovid([...args, "--report", "a.html"], { cwd: workspace.path })).code, 0);
    await withPage(toFileUrl(workspace.file("a.html")).href, async (page) => {
      assertStringIncludes(await page.innerText("h1"), name);
      const [src, width] = await page.$eval("img", (img) => [img.src, img.naturalWidth]);
      assert(width > 0);
      assertStringIncludes(svgOf(src), "&lt;b&gt;{a|b}&amp;");
    });
  }
});
