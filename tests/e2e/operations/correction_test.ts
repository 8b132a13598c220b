// Correcting an entity on real boxes: by `ovid entity --set`, and on the page of `ovid watch`.

import { assert, assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { ovidCommand } from "../shared/support.ts";

const show = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "show", keyedBy: "show", requests: { sell: "ok" },
  protocol: { sell: z.object({ show: z.string() }), ok: z.object({}) },
  durable: z.object({ seats: z.int().min(0).default(180), name: z.string().optional(), at: z.date().optional() }),
  index: ({ seats }) => ({ seats }),
  on: {
    sell({ durable }, _, ctx) {
      ctx.update({ seats: durable.seats - 1 });
      ctx.answer({ type: "ok" });
    },
  },
});`;

function prepare(site: RealBoxes, agents: object): void {
  site.env = { XDG_STATE_HOME: site.workspace.path };
  site.writeFile("show.ts", show);
  site.writeFile(site.grid, agents);
}

const clientOf = (site: RealBoxes, agent: string, boxes = site.addresses) =>
  site.adopt(new AgentClient({ agent, boxes, deadlineMs: 120_000 }));

async function set(site: RealBoxes, agent: string, key: string, ...words: string[]) {
  const running = site.run("entity", site.grid, agent, key, "--timeout=60000", "--set", ...words);
  const { code } = await running.end();
  return `${code} ${running.stdout}${running.stderr}`;
}

Deno.test("ovid entity --set corrects an entity on one box, in a sandbox and in shards", async () => {
  await using site = new RealBoxes();
  const { addresses: boxes, addresses: [box] } = site;
  const type = "./show.ts";
  site.writeFile("caged.ts", show.replace('type: "show"', 'type: "caged"'));
  prepare(site, {
    plain: { type, box },
    caged: { type: "./caged.ts", box, sandbox: true },
    split: { type, boxes, shard: { by: "show", into: 4 } },
  });
  site.startBoxes("--new");
  await site.whole();
  const logs = () => boxes.map((each) => site.logOf(each)).join("");
  for (const agent of ["plain", "caged", "split"]) {
    const client = clientOf(site, agent, agent === "split" ? boxes : [box]);
    await client.ask({ type: "sell", show: "opera" });
    assertMatch(
      await set(site, agent, "opera", '{"seats":200,"name":"hush\\u202e"}'),
      /^0 .*before .*179.*after .*200.*hush\\u202e.*Corrected seats, name.*pending work stays/s,
    );
    assertEquals(await client.count({ where: { seats: 200 } }), 1);
    const line = `entity.corrected {"key":"opera","fields":["seats","name"],"by":"`;
    const isLogged = (each) => each.includes(agent) && each.includes(line);
    await eventually(`the log line of ${agent}`, () => logs().split("\n").some(isLogged));
  }
  assertNotMatch(logs(), /hush/);
  const paged = site.run("entity", site.grid, "plain", "opera", "--timeout=60000", "--from=2");
  assertEquals((await paged.end()).code, 2);
  assertMatch(paged.stderr, /Cannot use --from: entity "opera" of agent plain has no timeline/);
  const split = (...words) => set(site, "split", ...words);
  assertMatch(await split("opera", '{"seats":200}'), /^0 .*has these values already/s);
  const { fields, before, after } = JSON.parse(
    (await split("opera", '{"seats":7}', "--json")).slice(2),
  );
  assertEquals([fields, before.seats, after.seats], [["seats"], 200, 7]);
  assertMatch(await split("opera", '{"seat":1}'), /^1 .*no field "seat"/);
  assertMatch(await split("opera", '{"seats":1e999}'), /^2 .*Cannot read --set/);
  assertMatch(await split("opera", "{}"), /^2 .*expected a JSON object/);
  assertMatch(await split("ballet", '{"seats":1}'), /^1 .*no such entity/);
});

// util-linux's `script` provides the terminal.
Deno.test("ovid entity --set asks at a terminal, and fails after a change", {
  ignore: Deno.build.os !== "linux",
}, async () => {
  await using site = new RealBoxes({ boxes: 1 });
  prepare(site, { shows: { type: "./show.ts", box: site.addresses[0] } });
  site.startBoxes("--new");
  await site.whole();
  const client = clientOf(site, "shows");
  const sell = () => client.ask({ type: "sell", show: "opera" });
  await sell();
  site.build = (words) => {
    const { command, args } = ovidCommand(words);
    const line = [command, ...args].map((word) => `'${word}'`).join(" ");
    return { command: "script", args: ["-qec", line, "/dev/null"] };
  };
  async function answer(reply: string, meanwhile?: () => Promise<unknown>) {
    const flags = ["--timeout=60000", "--set", '{"seats":200}'];
    const running = site.run("entity", site.grid, "shows", "opera", ...flags);
    const question = /before .*after .*Correct seats\? \[y\/N\]/s;
    await running.until("the question", () => question.test(running.stdout));
    await meanwhile?.();
    await running.type(`${reply}\n`);
    const { code } = await running.end();
    return `${code} ${await client.count({ where: { seats: 200 } })} ${running.stdout}`;
  }
  assertMatch(await answer("n"), /^1 0 .*Nothing was written/s);
  assertMatch(await answer("y", sell), /^1 0 .*changed since it was shown/s);
  assertMatch(await answer("y"), /^0 1 .*178.*Corrected seats/s);
});

browserTest("the console corrects an entity, unless it has changed since the preview", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  prepare(site, { shows: { type: "./show.ts", box: site.addresses[0] } });
  site.startBoxes("--new");
  await site.whole();
  const client = clientOf(site, "shows");
  const sell = () => client.ask({ type: "sell", show: "opera" });
  await sell();
  const open = (...flags) => {
    const watch = site.run("watch", site.grid, ...flags);
    return eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0], 60_000);
  };
  const place = "#view=entities&agent=shows&key=opera";
  const [url, readOnly] = [await open("--control"), await open()];
  await withPage(url + place, async (page) => {
    const button = (name) => page.getByRole("button", { name, exact: true });
    const see = (where, hasText) => page.locator(where, { hasText }).first().waitFor();
    async function preview(text) {
      await page.getByRole("textbox").fill(text);
      assert(await button("Correct it").isDisabled(), "an edit needs a new preview");
      await button("Preview").click();
    }
    await button("Correct…").click();
    await see('[aria-label="Now"]', "179");
    await preview("seats: 1");
    await see("[role=alert]", "expected a JSON object");
    await preview('{"at":"today"}');
    await see("[role=alert]", "Write a Date as");
    await preview('{"seats":200,"name":"<img src=x>"}');
    await see('[aria-label="After"]', "<img src=x>");
    await sell();
    await see("#view .state", "178");
    await button("Correct it").click();
    await see("[role=alert]", "changed since it was shown");
    await see('[aria-label="Before"]', "179");
    await button("Preview").click();
    await see('[aria-label="Before"]', "178");
    await page.setViewportSize({ width: 360, height: 800 });
    const overflows = "(({ scrollWidth: all, clientWidth: seen }) => all > seen)";
    assert(!await page.evaluate(`${overflows}(document.querySelector("dialog"))`));

    // The answer to the write is lost, and a sale comes before the second try.
    let isLost = false;
    await page.route("**/ask", async (route) => {
      if (isLost || route.request().postDataJSON().type !== "correct") return route.continue();
      isLost = true;
      await route.fetch();
      await route.abort();
    });
    await button("Correct it").click();
    await see("[role=alert]", "is lost");
    await sell();
    await button("Correct it").click();
    await see("[role=status]", /Corrected seats, name.*pending work stays/);
    await see("#view .state", '"seats": 199');

    await page.goto(readOnly + place);
    await see("p", "To correct a value, start ovid watch with --control");
    assertEquals(await button("Correct…").count(), 0);
  });
  const fields = {
    agent: "shows",
    key: "opera",
    set: '{"seats":1}',
    stamp: "",
    idempotencyKey: "",
  };
  const body = JSON.stringify({ type: "correct", ...fields });
  const refused = await fetch(`${readOnly}ask`, { method: "POST", body });
  assertEquals([refused.status, await refused.text()], [
    403,
    "Cannot correct an entity: start ovid watch with --control",
  ]);
});
