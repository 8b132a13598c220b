// Bad deploys on a real box: none of them changes the data, and the operator sees what is wrong.

import { assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const wallet = (
  field: string,
  parts: string,
  durable = `z.object({ ${field}: z.int().default(0) })`,
) =>
  `import { defineAgent } from "ovid"; import { z } from "zod";
  export default defineAgent({
    type: "wallet", keyedBy: "key", ${parts}
    protocol: { add: z.object({ key: z.string() }), has: z.object({ n: z.int() }) },
    requests: { add: "has" },
    durable: ${durable},
    on: { add({ durable }, _, ctx) {
      ctx.update({ ${field}: durable.${field} + 1 });
      ctx.answer({ type: "has", n: durable.${field} });
    } },
  });`;

browserTest(
  "old code starts after a refused deploy, and a failing upgrade() shows everywhere",
  async () => {
    using workspace = new Workspace();
    const [box, grid] = [`127.0.0.1:${freePorts(1)[0]}`, workspace.file("g.json")];
    const options = { cwd: workspace.path };
    Deno.writeTextFileSync(grid, JSON.stringify({ it: { type: "./wallet.js", box } }));
    const start = (field: string, parts = "", durable?: string) => {
      Deno.writeTextFileSync(workspace.file("wallet.js"), wallet(field, parts, durable));
      return new Running(["box", grid, box, "--supervised"], options);
    };
    const said = async (command: string, ...rest: string[]) =>
      (await ovid([command, grid, ...rest], options)).stdout;
    const add = async () => {
      await using old = start("euros");
      await old.up();
      return await said("send", "it", '{"type":"add","key":"k"}', "--timeout", "60000");
    };
    await add();
    {
      await using refused = start(
        "cents",
        "version: 2, record: z.never(), apply() {},",
        "() => ({ cents: 0 })",
      );
      await eventually("a refusal", () => refused.stderr.includes("Cannot start"));
    }
    assertStringIncludes(await add(), '"n":2');

    await using broken = start(
      "cents",
      'version: 2, upgrade() { throw new Error("<b>a bug</b>"); },',
    );
    await eventually("the sweep", () => broken.stderr.includes("entity.outdated"));
    assertStringIncludes(await said("status"), "upgrading (1 entity remains, 1 failing)");
    const hasText = 'Cannot upgrade entity "k": <b>a bug</b>';
    assertStringIncludes(await said("entities", "it", "--failing"), hasText);
    await using watch = new Running(["watch", grid], options);
    const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
    await withPage(url, async (page) => {
      await page.getByRole("link", { name: "The upgrade of it is failing" }).click();
      await page.locator("main .failed", { hasText }).waitFor();
    });
  },
);
