// Plays the incidents of docs/operations/incidents.md on three real boxes, by that page's commands.
// Those that need `workflow.repair` are in repairs_test.ts.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../../eventually.ts";
import { browserTest, withPage } from "../../shared/browser.ts";
import { RealBoxes } from "../../shared/real_boxes.ts";
import { commandsWithoutRepairs, wordsOf } from "./manual.ts";
import { filesOf, Provider } from "./ticket_shop.ts";

const commands = commandsWithoutRepairs();
const orders = Array.from({ length: 200 }, (_, index) => `o${index}`);

browserTest("after seven incidents, each order has one charge and one ticket", async () => {
  await using provider = new Provider();
  await using site = new RealBoxes({ supervised: true });
  site.env = { XDG_STATE_HOME: site.workspace.path };
  const boxes = site.addresses;
  const untried = new Set(commands);
  function operate(ending) {
    const command = commands.find((each) => each.endsWith(ending));
    assert(command, `the page has no command that ends with ${ending}`);
    untried.delete(command);
    return site.fine(...wordsOf(command));
  }
  const shows = async (ending, pattern) => assertMatch(await operate(ending), pattern);
  const willShow = (ending, pattern) =>
    eventually(
      `${ending} shows ${pattern}`,
      async () => pattern.test(await operate(ending)),
      120_000,
    );
  function write(bugs, outlasts) {
    for (const file of Object.entries(filesOf(bugs, outlasts, provider.url))) {
      site.writeFile(...file);
    }
  }
  async function deploy(...bugs) {
    write(bugs, true);
    for (const box of boxes) {
      await site.stop(box, "SIGTERM");
      site.startBox(box);
      await site.whole();
    }
  }

  site.writeFile(site.grid, {
    checkout: {
      type: "./checkout.ts",
      activities: "./sales.ts",
      boxes,
      shard: { by: "key", into: 2 },
    },
    nightly: { type: "./nightly.ts", activities: "./reports.ts", boxes },
    shows: { type: "./show.ts", boxes },
  });
  // Until the first deploy, the schedule limits its attempts.
  write(["typeError", "activity", "plainError"], false);
  site.startBoxes("--new");
  await site.whole();
  const client = site.adopt(new AgentClient({ agent: "checkout", boxes, deadlineMs: 120_000 }));
  const place = (keys) =>
    Promise.all(keys.map((key) => client.ask({ type: "start", key, input: `card of ${key}` })));
  const untilAll = (status) =>
    eventually(
      `all runs are ${status}`,
      async () => await client.count({ where: { status } }) === 200,
      120_000,
    );
  const watch = site.run("watch", site.grid, "--control");
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  const consoleShows = (place, text) =>
    withPage(`${url}#${place}`, (page) => page.getByText(text).first().waitFor());

  // The provider is down, for the orders and for the schedule.
  await place(orders.slice(0, 150));
  await operate(`"input":null}'`);
  await willShow("status grid.json", /checkout.*fail/);
  await shows("work grid.json checkout", /charge .* answered 503/);
  await willShow("nightly --where status=failed", /^report /m);
  await operate("hold --all charge");
  await place(orders.slice(150));
  await shows("status grid.json", /nightly.*1 failed/);
  assertEquals(orders.slice(150).filter((key) => provider.callers.has(key)), []);
  provider.isDown = false;
  await operate("release --all charge");

  // The workflow throws a TypeError.
  await untilAll("stuck");
  await shows("status=stuck", /^o1 /m);
  await shows("checkout o17", /checkout\.ts:8:\d+: TypeError/);
  await consoleShows("view=health", /200 .*stuck/);
  await deploy("activity", "plainError");

  // The schedule is still dead.
  await operate(`delete"}' --where status=failed`);
  await shows(`"input":null}'`, /running/);

  // An activity throws a TypeError, ten times or more.
  await untilAll("running");
  await willShow("work grid.json checkout", /issue +o17 +\w+ +\d\d .*sales\.ts:4/);
  await consoleShows("view=failing&agent=checkout", /sales\.ts:4/);
  // The backoffs may all end during the deploy, so one order is kept failing until the retry.
  provider.refused = "o0";
  await deploy("plainError");
  await operate("retry --failing issue");
  provider.refused = undefined;

  // The workflow throws a plain Error.
  await untilAll("stuck");
  await willShow("status grid.json", /200 .*stuck/);
  await shows("checkout o17", /checkout\.ts:10:\d+: Error: unknown kind/);
  await deploy();
  await untilAll("done");

  // A customer asks about an order, after a power cut.
  await site.stopAll("SIGKILL");
  site.startBoxes();
  await site.whole();
  await shows("2025-01-31'", /^o1 .*\d{4}-\d\d-\d\d/m);
  await shows("checkout o17", /\d\d attempts, last error: Cannot read.*1\.input +"card of o17"/s);
  await shows("1.result", /charge of o17/);
  await consoleShows("view=entities&agent=checkout&key=o17", /attempts, last error/);

  // An entity has a wrong value, since an adjustment was sent twice.
  await operate("--operator");
  await operate("--operator");
  await shows(`'{"seats":200}'`, /before .*"seats": 220.*after .*"seats": 200.*Corrected seats/s);
  await shows("shows opera", /"seats": 200/);

  const due = ["report report", ...orders.flatMap((key) => [`charge ${key}`, `issue ${key}`])];
  assertEquals([...provider.effects.values()].sort(), due.sort());
  assertEquals([...untried], []);
});
