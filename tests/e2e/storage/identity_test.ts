// An operator's ordinary mistakes on real boxes: edited files, old files, empty disks, wrong ports and new code. Each box
// has a folder of its own, as on a machine of its own.

import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../../admin/folders.ts";
import { readGridRecord } from "../../../box/journal/grid_record.ts";
import { applyGrid } from "../../../box/mod.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import { eventually } from "../../eventually.ts";
import {
  assertOutcome,
  counterType as type,
  deadlineMs,
  type Site,
  siteTest,
} from "../shared/apply_support.ts";

const folderOf = (box: string) => `m${box.split(":")[1]}`;

/** Writes the grid file and the code to the machines of some boxes, and to the operator's, as `git pull` does. */
function pull(site: Site, boxes: readonly string[], agents: object, name = "grid"): void {
  site.write(name, agents);
  for (const folder of boxes.map(folderOf)) {
    Deno.mkdirSync(site.workspace.file(folder), { recursive: true });
    for (const file of ["counter.ts", `${name}.json`]) {
      Deno.copyFileSync(site.workspace.file(file), site.workspace.file(`${folder}/${file}`));
    }
  }
}

const fileOn = (site: Site, box: string, name = "grid") =>
  site.workspace.file(`${folderOf(box)}/${name}.json`);

async function restart(site: Site, boxes: readonly string[], ...flags: string[]): Promise<void> {
  await Promise.all(boxes.map(async (box) => {
    await site.kill(box);
    await site.start(fileOn(site, box), [box], ...flags);
  }));
}

function loseDisk(site: Site, box: string): void {
  Deno.removeSync(site.workspace.file(`${folderOf(box)}/.ovid`), { recursive: true });
}

const logged = (site: Site, box: string, text: string) =>
  eventually(`${box} logs ${text}`, () => site.running.get(box)?.stderr.includes(text));

async function add(boxes: readonly string[], agent = "till"): Promise<number> {
  await using client = new AgentClient({ agent, boxes, deadlineMs });
  return (await client.ask({ type: "add", key: "k" })).total;
}

const whole = async (site: Site, file = "grid.json") =>
  assertOutcome(await site.ovid("status", file, "--wait", "60000"), 0);

const tillOn = (place: object, a: string, b: string) => (
  { till: { type, ...place }, left: { type, box: a }, right: { type, box: b } }
);

for (const edit of ["box", "boxes", "shards"]) {
  siteTest(`a file with other ${edit} runs only once it is applied`, 2, async (site, a, b) => {
    const place = edit === "box"
      ? { box: b }
      : { boxes: [b, a], ...edit === "shards" && { shard: { by: "key", into: 2 } } };
    const right = { type: "dummy", box: b };
    pull(site, [a, b], { ...tillOn({ box: a }, a, b), right });
    const first = Deno.readTextFileSync(site.workspace.file("grid.json"));
    await restart(site, [a, b]);
    await whole(site);
    assertEquals(await add([a]), 1);
    pull(site, [a, b], { ...tillOn(place, a, b), right });
    // Neither with the other box up, nor with it down, nor with an empty disk.
    await restart(site, [b]);
    await logged(site, b, `would leave the data of till on ${a} behind`);
    await site.kill(a);
    await restart(site, [b]);
    await logged(site, b, "So the grid goes on as version 0 (");
    await restart(site, [a]);
    await site.kill(b);
    loseDisk(site, b);
    await restart(site, [b], "--new");
    await logged(site, b, "run ovid apply ");
    assertEquals(await add([a]), 2);

    const status = await site.ovid("status", "grid.json", "--wait", "60000");
    assertOutcome(status, 0, "the grid has version 0 (", "grid.json differs from it");
    assertEquals((await site.ovid("grid", "grid.json")).stdout, `${first}\n`);
    assertOutcome(
      await site.ovid("apply", "grid.json", "--yes"),
      0,
      "From version 0 (",
      "as version 1 (",
    );
    await restart(site, [a, b]);
    assertEquals(await add([b]), 3);
    assert(!(await site.ovid("status", "grid.json")).stdout.includes("differs"));
    assertOutcome(await site.ovid("apply", "grid.json"), 0, "already runs");
  });
}

siteTest("an edit that moves no data takes effect box by box", 2, async (site, a, b) => {
  pull(site, [a, b], tillOn({ box: a }, a, b));
  await restart(site, [a, b]);
  await whole(site);
  pull(site, [a, b], { ...tillOn({ box: a }, a, b), tips: { type, box: b } });
  await restart(site, [b]);
  assertEquals(await add([b], "tips"), 1);
  await logged(site, a, `${b} runs another file: version 0 (`);
  const status = await site.ovid("status", "grid.json", "--wait", "60000");
  assertOutcome(status, 0);
  assertMatch(status.stdout, /^127\S+ runs version 0 \(\w{8}\), from grid.json$/m);
  assertOutcome(await site.ovid("apply", "grid.json", "--yes"), 1, `one after another: ${a}`);
  await restart(site, [a]);
  assertOutcome(await site.ovid("apply", "grid.json", "--yes"), 0, "already runs");
});

siteTest("a box that the edited file lacks goes on until it is removed", 2, async (site, a, b) => {
  pull(site, [a, b], tillOn({ box: a }, a, b));
  await restart(site, [a, b]);
  pull(site, [a, b], { till: { type, box: a }, left: { type, box: a } });
  await restart(site, [b]);
  await logged(site, b, "no longer has this box");
  assertEquals(await add([b], "right"), 1);
  const applied = await site.ovid("apply", "grid.json", "--yes", "--delete-data");
  assertOutcome(applied, 0, `It no longer needs ${b}`);
});

siteTest("a box whose address changes takes its data along", 3, async (site, a, b, c) => {
  const start = (box: string, data: string, ...flags: string[]) =>
    site.start(site.workspace.file("grid.json"), [box], "--data", data, ...flags);
  site.write("grid", { till: { type, box: a }, other: { type, box: b } });
  await Promise.all([start(a, "one", "--new"), start(b, "two")]);
  await whole(site);
  assertEquals(await add([a]), 1);
  await Promise.all([site.kill(a), site.kill(b)]);
  site.write("grid", { till: { type, box: c }, other: { type, box: b } });
  // Alone, the other box cannot tell this from a move.
  await start(b, "two");
  await logged(site, b, "would leave the data of till");
  await start(c, "one");
  await logged(site, b, `linked to ${c}`);
  await whole(site);
  assertEquals(await add([c]), 2);
});

/** A till that has grown from `a` to three boxes, and has counted once. Then `a` loses its disk. */
async function growAndLose(site: Site, a: string, b: string, c: string): Promise<void> {
  pull(site, [a, b, c], { till: { type, box: a } }, "one");
  pull(site, [a, b, c], { till: { type, boxes: [a, b, c] } });
  await site.start(fileOn(site, a, "one"), [a]);
  await restart(site, [b, c], "--join");
  assertEquals(await add([a]), 1);
  await applyGrid(site.workspace.file("grid.json"));
  await whole(site);
  await site.kill(a);
  loseDisk(site, a);
}

siteTest(
  "an empty disk and the first file: the box hears from the others",
  3,
  async (site, a, b, c) => {
    await growAndLose(site, a, b, c);
    await site.start(fileOn(site, a, "one"), [a]);
    await logged(site, a, "one.json is older than the running grid");
    assertEquals(await add([a]), 2);
  },
);

siteTest("an empty disk and the first file: alone, the box refuses", 3, async (site, a, b, c) => {
  await growAndLose(site, a, b, c);
  await Promise.all([site.kill(b), site.kill(c)]);
  assertOutcome(await site.ovid("box", fileOn(site, a, "one"), a), 1, "has no data now");
  await restart(site, [b, c]);
  await restart(site, [a]);
  assertEquals(await add([a]), 2);
});

siteTest(
  "a box acknowledges nothing beside one that missed the change, and remembers its disk",
  3,
  async (site, a, b, c) => {
    const agents = (box: string) => ({ ...tillOn({ box }, a, b), third: { type, box: c } });
    pull(site, [a, b, c], agents(b));
    await restart(site, [a, b, c]);
    await whole(site);
    assertEquals([await add([b]), await add([b])], [1, 2]);
    // A box writes down a report a moment after it has got it.
    const journal = join(dataFolder(fileOn(site, c), c), "journal");
    const recorded = () => readGridRecord(journal)?.disks?.[b]?.agents.includes("till");
    await eventually(`${c} has recorded the data of ${b}`, recorded);
    await site.kill(c);
    pull(site, [a], agents(a));
    await applyGrid(site.workspace.file("grid.json"));
    await Promise.all([site.kill(a), site.kill(b)]);
    loseDisk(site, b);
    await restart(site, [c]);
    await restart(site, [b]);
    await assertRejects(() => add([b]), Error, "has lost its data");
    await restart(site, [a]);
    assertEquals(await add([a]), 3);
  },
);

siteTest("two new boxes do not begin the new grid between them", 3, async (site, a, b, c) => {
  pull(site, [a], { till: { type, box: a }, left: { type, box: a } });
  await restart(site, [a]);
  assertEquals(await add([a]), 1);
  const agents = {
    till: { type, box: b },
    left: { type, box: a },
    idle: { type: "dummy", box: c },
  };
  pull(site, [a, b, c], agents);
  await restart(site, [b]);
  await restart(site, [c]);
  await logged(site, b, `linked to ${c}`);
  assertOutcome(await site.ovid("apply", "grid.json", "--yes"), 0, "as version 1 (");
  assert(!site.running.get(b).stderr.includes("runs its grid file"));
  assertEquals(await add([b]), 2);
});

siteTest("a box with other data starts no empty copy", 2, async (site, a, b) => {
  const rest = { till: { type, box: a }, left: { type, box: a } };
  pull(site, [b], { right: { type, box: b } });
  pull(site, [a], rest);
  await restart(site, [a, b]);
  assertEquals([await add([a]), await add([b], "right")], [1, 1]);
  await site.kill(b);
  // Two grids are to become one.
  Deno.removeSync(join(dataFolder(fileOn(site, b), b), "journal", "grid"));
  pull(site, [b], tillOn({ box: b }, a, b));
  const refused = await site.ovid("box", fileOn(site, b), b);
  assertOutcome(refused, 1, `Cannot start agent "till" on ${b}: its data are on ${a}`);
});

siteTest("an empty box begins no second copy from an edited file", 2, async (site, a, b) => {
  pull(site, [a, b], tillOn({ box: a }, a, b));
  await restart(site, [a, b]);
  await whole(site);
  assertEquals([await add([a]), await add([a])], [1, 2]);
  await Promise.all([site.kill(a), site.kill(b)]);
  loseDisk(site, b);
  pull(site, [a, b], tillOn({ box: b }, a, b));
  site.runAs(b, "box", fileOn(site, b), b, "--new");
  await logged(site, b, `waits for ${a}`);
  await restart(site, [a]);
  await logged(site, b, `would leave the data of till on ${a} behind`);
  assertEquals(await add([a]), 3);
});

siteTest("two copies that neither box can give up fail the status", 2, async (site, a, b) => {
  // Data from before there were ids do not say which grid they have run.
  for (const box of [a, b]) {
    pull(site, [box], { till: { type, box } });
    await restart(site, [box]);
    await add([box]);
    await site.kill(box);
    pull(site, [box], tillOn({ box }, a, b));
    Deno.removeSync(join(dataFolder(fileOn(site, box), box), "journal", "grid"));
  }
  await restart(site, [a, b]);
  for (const box of [a, b]) await logged(site, box, "both copies may acknowledge writes");
  assertOutcome(await site.ovid("status", "grid.json"), 1, `! ${a} disagrees with ${b}`);
});

siteTest("the boxes of two grids with the same file exchange no mail", 2, async (site, a, b) => {
  const file = site.write("grid", tillOn({ box: a }, a, b));
  const start = (box: string, grid: string, ...flags: string[]) =>
    site.start(file, [box], "--data", `${grid}${box}`, ...flags);
  for (const grid of ["live", "staging"]) {
    await Promise.all([start(a, grid, "--new"), start(b, grid)]);
    await whole(site);
    await Promise.all([site.kill(a), site.kill(b)]);
  }
  await start(a, "live");
  await start(b, "staging");
  await logged(site, b, "the data of that box belong to another grid");
  assertOutcome(await site.ovid("status", file), 1, `ignores all mail from ${b}`);
});

siteTest("a wrong port takes over no box of another grid", 2, async (site, a, b) => {
  pull(site, [b], { till: { type, box: b } });
  pull(site, [a], { till: { type, box: a }, shop: { type, box: a } });
  await restart(site, [a, b]);
  assertEquals(await add([b]), 1);
  pull(site, [a], { till: { type, box: a }, shop: { type, box: a }, tips: { type, box: b } });
  const refused = await site.ovid("apply", fileOn(site, a), "--yes", "--json");
  assertOutcome(refused, 1, `box ${b} cannot join: it runs another grid`, "apply.conflict");
  await restart(site, [a]);
  assertOutcome(await site.ovid("status", "grid.json"), 1, `! ${b} runs another grid`);
  site.write("other", { wages: { type, box: b } });
  assertOutcome(await site.ovid("apply", "other.json", "--yes"), 1, "runs another grid");
  assertEquals(await add([b]), 2);
});

siteTest("new code and a new grid in one pull: restart, then apply", 2, async (site, a, b) => {
  pull(site, [a], { till: { type, box: a } });
  await restart(site, [a]);
  assertEquals(await add([a]), 1);
  const source = site.workspace.file("counter.ts");
  const upgraded = 'version: 2, upgrade: (old) => old, keyedBy: "key",';
  Deno.writeTextFileSync(
    source,
    Deno.readTextFileSync(source).replace('keyedBy: "key",', upgraded),
  );
  pull(site, [a, b], { till: { type, boxes: [b, a], shard: { by: "key", into: 2 } } });
  await restart(site, [b]);
  await logged(site, b, "stands by");
  const refused = await site.ovid("apply", "grid.json", "--yes");
  assertOutcome(refused, 1, `box ${a} still runs the code that ${type} had`, "Restart the running");
  await restart(site, [a]);
  assertOutcome(await site.ovid("apply", "grid.json", "--yes"), 0);
  assertEquals(await add([b]), 2);
});

siteTest(
  "ovid apply works from a copy in another folder, and backups have their grid",
  2,
  async (site, a, b) => {
    pull(site, [a], { till: { type, box: a } });
    // Its boxes share a secret, which only their own folder has.
    const all = site.run("box", fileOn(site, a));
    await all.up();
    assertEquals(await add([a]), 1);
    const file = site.write("grid", { till: { type, boxes: [a, b] } });
    assertOutcome(await site.ovid("apply", file, "--plan"), 0, `add box ${b}`);
    assertOutcome(await site.ovid("apply", file, "--yes"), 0, "as version 1 (");
    assertOutcome(await site.ovid("backup", file, "monday"), 0);
    const printed = await site.ovid("grid", "monday");
    assertEquals(printed.stdout, `${Deno.readTextFileSync(file)}\n`);
    assertStringIncludes(printed.stderr, "monday has version 1 (");
    all.kill("SIGTERM");
    await all.end();
    assertOutcome(await site.ovid("grid", fileOn(site, a)), 0, "no box is up", b);
    assertOutcome(await site.ovid("grid", folderOf(a)), 2, "it has no folder of a box");
  },
);

siteTest("ovid box GRID goes on with the boxes that have the data", 2, async (site, a, b) => {
  for (const [count, box] of [a, b].entries()) {
    const file = site.write("grid", { till: { type, box } });
    const all = site.run("box", file);
    await all.up();
    assertEquals(await add([a]), count + 1);
    if (box === b) {
      assertStringIncludes(all.stderr, "would leave the data of till");
      assertOutcome(
        await site.ovid("send", file, "till", '{"type":"get","key":"k"}'),
        0,
        '"total":2',
      );
      assertOutcome(await site.ovid("apply", file, "--yes"), 0);
      assertEquals(await add([b]), 3);
    }
    all.kill("SIGTERM");
    await all.end();
  }
});

siteTest("a change does not begin without the links that it needs", 3, async (site, a, b, c) => {
  pull(site, [a], { till: { type, box: a } });
  await restart(site, [a]);
  pull(site, [a, b], { till: { type, boxes: [a, b] } });
  await restart(site, [b], "--join", "--at", `${a}=${c}`);
  const refused = await site.ovid("apply", "grid.json", "--yes");
  assertOutcome(refused, 1, `${b} cannot reach ${a}`, "Nothing was changed");
  await restart(site, [b], "--join");
  assertOutcome(await site.ovid("apply", "grid.json", "--yes"), 0, "as version 1");
});
