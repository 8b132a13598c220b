// A grid is born once, and an empty box never begins empty otherwise. docs/internals/decisions/birth.md has the rules.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import { freePorts } from "../../ports.ts";
import {
  assertOutcome,
  counterType as type,
  deadlineMs,
  type Site,
  siteTest,
} from "../shared/apply_support.ts";

async function add(boxes: readonly string[], agent = "till"): Promise<number> {
  await using client = new AgentClient({ agent, boxes, deadlineMs });
  return (await client.ask({ type: "add", key: "k" })).total;
}

const startOn = (site: Site, box: string, volume: string, ...flags: string[]) =>
  site.startBox(box, "--data", `${volume}-${box.split(":")[1]}`, ...flags);

async function logged(site: Site, box: string, text: string): Promise<void> {
  const running = site.running.get(box);
  await running.until(`it logs ${text}`, () => running.stderr.includes(text));
}

/** Waits until a box says why it does not run. */
async function assertWaits(site: Site, box: string, why: string): Promise<void> {
  await logged(site, box, why);
  assert(!site.logOf(box).includes("up, seed"), site.logOf(box));
}

const stopGrid = async (all) => (all.kill("SIGTERM"), await all.end());

siteTest("empty boxes wait for ovid init, which works once", 3, async (site, a, b, c) => {
  site.write("grid", { till: { type, boxes: [a, b, c] } });
  const [port] = freePorts(1);
  startOn(site, a, "one", `--metrics=${port}`);
  startOn(site, b, "one");
  await assertWaits(site, a, `has no data, and waits for ${c}. If the grid has run before`);
  const probe = async (path: string) => {
    const { status, body } = await fetch(`http://127.0.0.1:${port}${path}`);
    await body?.cancel();
    return status;
  };
  assertEquals([await probe("/live"), await probe("/ready")], [200, 503]);
  assertOutcome(await site.ovid("status", "grid.json"), 1, "run ovid init ");
  assertOutcome(await site.ovid("status", "grid.json", a, "--live"), 0, "is live");
  assertOutcome(await site.ovid("init", "grid.json", "--timeout=1"), 1, `for ${c} to answer`);
  startOn(site, c, "one");
  await assertWaits(site, a, "has no data, and waits. ");
  assertOutcome(await site.ovid("init", "grid.json"), 0, "the grid has begun");
  assertEquals(await add([a]), 1);
  assertOutcome(await site.ovid("init", "grid.json"), 1, "it has begun already");

  await site.kill(c);
  await startOn(site, c, "two").up();
  await site.whole();
  await site.kill(a);
  assertEquals(await add([c]), 2);
});

siteTest("--new waits once for all boxes, and is an error afterwards", 3, async (site, a, b, c) => {
  site.write("grid", { till: { type, boxes: [a, b, c] } });
  startOn(site, a, "one", "--new");
  startOn(site, b, "one");
  await assertWaits(site, a, `waits for ${c}: a new grid begins once`);
  startOn(site, c, "one");
  await site.up();
  assertEquals(await add([a]), 1);
  await site.stopAll("SIGKILL");
  const data = `--data=one-${a.split(":")[1]}`;
  assertOutcome(
    await site.ovid("box", "grid.json", a, data, "--new"),
    2,
    "has data. Leave --new out",
  );
  for (const box of [a, b]) startOn(site, box, "one");
  assertEquals(await add([a, b]), 2);
});

siteTest(
  "two lost disks of three begin no second grid, even with --new",
  3,
  async (site, a, b, c) => {
    site.write("grid", { till: { type, boxes: [a, b, c] } });
    for (const box of [a, b, c]) startOn(site, box, "one", "--new");
    assertEquals(await add([a, b, c]), 1);
    await site.whole();
    await site.stopAll("SIGKILL");
    for (const box of [a, b]) startOn(site, box, "two", "--new");
    for (const box of [a, b]) await assertWaits(site, box, `waits for ${c}`);
    startOn(site, c, "one");
    for (const box of [a, b]) await logged(site, box, "it waits for its group to take it in");
    const asked = await site.ovid(
      "send",
      "grid.json",
      "till",
      '{"type":"get","key":"k"}',
      "--timeout=2000",
    );
    assertEquals([asked.code, asked.stdout], [1, ""]);
    await site.kill(a);
    startOn(site, a, "one");
    assertEquals(await add([a, c]), 2);
  },
);

siteTest(
  "a lone box refuses a forgotten --data, and waits in a new container",
  1,
  async (site, a) => {
    site.write("grid", { till: { type, box: a } });
    await startOn(site, a, "one", "--new").up();
    assertEquals(await add([a]), 1);
    await site.kill(a);
    for (const flags of [[], ["--data=unmounted"]]) {
      const refused = await site.ovid("box", "grid.json", a, ...flags);
      assertOutcome(refused, 1, "has no data now", "restore a backup", "start with --new");
    }
    site.env = { XDG_STATE_HOME: site.workspace.file("another home") };
    startOn(site, a, "two");
    await assertWaits(site, a, "run ovid init ");
    Deno.renameSync(
      site.workspace.file(`one-${a.split(":")[1]}`),
      site.workspace.file(`two-${a.split(":")[1]}`),
    );
    assertEquals(await add([a]), 2);
  },
);

siteTest(
  "a whole grid without its data begins empty only with --new or --watch",
  2,
  async (site, a, b) => {
    site.write("grid", { till: { type, boxes: [a, b] } });
    for (const flags of [[], ["--new"], ["--watch"]]) {
      const all = site.run("box", "grid.json", ...flags);
      assertEquals(await add([a]), 1);
      await stopGrid(all);
      assertOutcome(await site.ovid("box", "grid.json", "--new"), 2, "has data");
      Deno.removeSync(site.workspace.file(".ovid"), { recursive: true });
      assertOutcome(await site.ovid("box", "grid.json"), 2, "it has no data", "start with --new");
    }
  },
);

siteTest(
  "a box that waits ends with its parent, and leaves room for a restore",
  2,
  async (site, a, b) => {
    site.write("grid", { till: { type, boxes: [a, b] } });
    site.startBoxes();
    assertEquals(await add([a]), 1);
    await site.fine("backup", "grid.json", "saved");
    await site.stopAll("SIGKILL");
    Deno.removeSync(site.workspace.file(".ovid"), { recursive: true });
    assertOutcome(
      await site.ovid("box", "grid.json", a, "--supervised"),
      1,
      "its parent has ended",
    );
    site.startBoxes();
    for (const box of [a, b]) await assertWaits(site, box, "has no data, and waits. ");
    await site.stopAll("SIGKILL");
    await site.fine("restore", "grid.json", "saved");
    site.startBoxes();
    assertEquals(await add([a]), 2);
  },
);

siteTest(
  "an edit adds a group on the boxes of a grid, or on new ones with the whole grid",
  5,
  async (site, ...boxes) => {
    const [a, b, c, d, e] = boxes;
    const agents = { till: { type, boxes: [a, b, c] }, tips: { type, boxes: [a, b, c] } };
    await site.start(site.write("grid", { till: agents.till }), [a, b, c]);
    assertEquals(await add([a]), 1);
    site.write("grid", agents);
    for (const box of [a, b, c]) {
      await site.stop(box, "SIGTERM");
      await site.startBox(box).up();
    }
    assertEquals([await add([a]), await add([a], "tips")], [2, 1]);
    for (const box of [a, b, c]) await site.kill(box);
    site.write("grid", { ...agents, wages: { type, boxes: [a, d, e] } });
    assertOutcome(await site.ovid("box", "grid.json", a), 1, "mostly on new boxes", "ovid apply");
    const all = site.run("box", "grid.json");
    assertEquals([await add([a], "tips"), await add([d], "wages")], [2, 1]);
    await stopGrid(all);
  },
);

siteTest("a box refuses a file that leaves out members of its Gobby", 5, async (site, ...boxes) => {
  await site.start(site.write("grid", { locks: { type: "gobby", boxes } }), boxes);
  await site.whole();
  await site.stopAll("SIGTERM");
  site.write("grid", { locks: { type: "gobby", boxes: boxes.slice(0, 3) } });
  assertOutcome(await site.ovid("box", "grid.json", boxes[0]), 1, "still counts as members");
});

siteTest(
  "a refusal about stored data names the way to begin empty, and first with --watch",
  1,
  async (site, a) => {
    const source = Deno.readTextFileSync(site.workspace.file("counter.ts"));
    await site.start(site.write("grid", { till: { type, box: a } }), [a]);
    await add([a]);
    await site.kill(a);
    const edits = [["z.string().optional() })", "z.string() })"], [
      'type: "counter"',
      'type: "other"',
    ]];
    for (const [before, after] of edits) {
      assertStringIncludes(source, before);
      site.writeFile("counter.ts", source.replace(before, after));
      assertMatch(
        (await site.ovid("box", "grid.json")).stderr,
        /Cannot start .*To begin empty, .*delete \S+\.ovid/,
      );
      assertMatch(
        (await site.ovid("box", "grid.json", "--watch")).stderr,
        /To begin empty, .*Cannot start /,
      );
    }
  },
);

siteTest("a box without data may start first, at the very first start", 2, async (site, a, b) => {
  const grid = site.write("grid", { till: { type, box: a }, idle: { type: "dummy", box: b } });
  for (const box of [b, a]) await site.start(grid, [box]);
  assertEquals(await add([a]), 1);
});

siteTest("ovid init needs the right to control", 1, async (site, a) => {
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  site.write("grid", { till: { type, box: a } }, { security });
  await site.fine("keys", "grid.json");
  await site.fine("keys", "grid.json", "--client", "writer", "--may", "write");
  startOn(site, a, "one");
  const refused = await site.ovid("init", "grid.json", "--identity", "writer");
  assertOutcome(refused, 1, "allows it to write, not to control");
  await assertWaits(site, a, "has no data, and waits. ");
  assertOutcome(await site.ovid("init", "grid.json"), 0);
});
