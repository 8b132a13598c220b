// A dump of what a release has stored has the values that the release told its clients.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { DatabaseSync } from "node:sqlite";
import { gridFolder } from "../../admin/folders.ts";
import { foldersIn, journalsIn } from "../../admin/offline/journals.ts";
import { loadGrid } from "../../box/mod.ts";
import { dumpOf } from "../rigs/dump.ts";
import { slow, verySlow } from "../rigs/slow.ts";
import { archiveNames, readArchive } from "./data_archive.ts";
import { unpack, whole } from "./data_open.ts";
import { serviceArchiveNames, type SiteArchive } from "./service/archive.ts";
import { Site } from "./service/site.ts";
import { tierOfArchive } from "./tiers.ts";
import { edit, setDeploy } from "./workflows/check.ts";
import { storedEntities } from "./workflows/stored_entities.ts";

const dataOf = (site: Site<SiteArchive>, name = ""): string =>
  name.endsWith("_backup") ? join(site.folder, "backup") : gridFolder(site.gridFile(-1));

/** An account as its agent answers with it. */
function asAnswered(state: { visits?: Map<string, { at: Date; tags: Set<string> }> }): object {
  const visits = Array.from(
    state.visits ?? [],
    ([name, { at, tags }]) => [name, at.getTime(), tags.size, ...tags],
  );
  return { ...state, visits };
}

for (const name of serviceArchiveNames()) {
  const tier = tierOfArchive(name, { slow, verySlow });
  tier.test(`a dump of ${name} has each diary`, async () => {
    using site = new Site(readArchive(name));
    const grid = await loadGrid(site.gridFile(-1));
    for (const [agent, { diaries }] of Object.entries(site.archive.agents)) {
      const { lines, problems } = await dumpOf(grid, agent, dataOf(site, name));
      assertEquals(problems, []);
      const states = Object.fromEntries(
        lines.flatMap(({ state }) => [...state.diaries]),
      );
      for (const [key, told] of Object.entries(diaries)) {
        const { lines = [], sum = 0n, times = [] } = states[key] ?? {};
        assertEquals([lines, sum, [...times]], [
          told.lines,
          BigInt(told.sum),
          told.times.map((time) => new Date(time)),
        ], `${key} of ${agent}`);
      }
    }
  });
}

for (const name of archiveNames("").filter((name) => name.includes("_workflows_"))) {
  const tier = tierOfArchive(name, { slow, verySlow });
  tier.test(
    `a dump of ${name} has its runs, and upgraded states with their defaults`,
    async () => {
      using site = new Site<SiteArchive>(readArchive(name));
      setDeploy(site.folder, 3);
      const grid = await loadGrid(site.gridFile(-1));
      const stored = storedEntities.filter(({ key }) => key !== "deleted");
      for (const [agent, entities] of Map.groupBy(stored, ({ agent }) => agent)) {
        const { lines, problems } = await dumpOf(grid, agent, dataOf(site, name));
        assertEquals(problems, []);
        assertEquals(
          new Map(
            lines.map((
              { key, state },
            ) => [key ?? "", agent === "accounts" ? asAnswered(state) : state]),
          ),
          new Map(entities.map(({ key, state }) => [key, state])),
        );
      }
      const runs = await dumpOf(grid, "runs", dataOf(site, name));
      assertEquals(runs.problems, []);
      assert(runs.lines.some(({ key, state }) => key === "neverMended" && "status" in state));
    },
  );
}

for (const name of whole.filter((name) => readArchive(name).site.hasVotes)) {
  slow.test(`a dump of ${name} has the same votes from VR and from shards of Paxos`, async () => {
    using unpacked = unpack(name);
    const grid = { ...unpacked, types: new Map() };
    const [votes, sharded] = await Promise.all(["votes", "sharded"].map(async (agent) => {
      const { lines, problems } = await dumpOf(grid, agent, unpacked.data);
      assertEquals(problems, []);
      return new Map(lines.flatMap(({ state }) => [...state.topics]));
    }));
    assert(votes.size > 0);
    assertEquals(sharded, votes);
  });
}

for (const name of ["0.1.0_workflows_one_snapshot", "0.1.0_workflows_three_snapshot"]) {
  slow.test(`a dump of ${name} names the entity whose upgrade throws, and has the others`, async () => {
    using site = new Site<SiteArchive>(readArchive(name));
    const { lines, problems } = await dumpOf(
      await loadGrid(site.gridFile(-1)),
      "wallets",
      dataOf(site),
    );
    assertEquals(lines.map(({ key }) => key).sort(), ["converted", "new", "updated"]);
    assertMatch(problems.join("\n"), /^Cannot read entity "not converted": Cannot upgrade.*$/);
  });

  slow.test(`a dump of ${name} refuses the code of another type`, async () => {
    using site = new Site<SiteArchive>(readArchive(name));
    edit(site.folder, "carts.ts", /type: "carts?"/g, 'type: "other"');
    const grid = await loadGrid(site.gridFile(-1));
    await assertRejects(() => dumpOf(grid, "carts", dataOf(site)), Error, 'makes it type "other"');
  });
}

slow.test("a dump needs the folders of a majority, and no more", async () => {
  using site = new Site<SiteArchive>(readArchive("0.1.0_workflows_three_snapshot"));
  const grid = await loadGrid(site.gridFile(-1));
  const dump = () => dumpOf(grid, "carts", dataOf(site));
  const [first, second, third] = foldersIn(dataOf(site)).sort();
  const all = await dump();
  Deno.removeSync(first, { recursive: true });
  assertEquals(await dump(), all);
  Deno.removeSync(second, { recursive: true });
  const { lines, problems } = await dump();
  assertEquals(lines, []);
  assertMatch(problems.join(), /are no majority of carts/);
  Deno.removeSync(third, { recursive: true });
  await assertRejects(dump, Error, "no box has data");
});

for (
  const [name, damagedBoxes, missing] of [["one", 1, ["appended"]], ["three", 2, []], ["three", 3, [
    "appended",
  ]]] as const
) {
  slow.test(`a dump with a row damaged on ${damagedBoxes} of ${name} boxes lacks ${missing.length} entities`, async () => {
    using site = new Site<SiteArchive>(readArchive(`0.1.0_workflows_${name}_snapshot`));
    for (const journal of journalsIn(dataOf(site)).sort().slice(0, damagedBoxes)) {
      for (
        const file of [...Deno.readDirSync(journal)].filter(({ name }) => name.endsWith(".sqlite"))
      ) {
        const database = new DatabaseSync(join(journal, file.name));
        database.exec("update entity set value = value || ' ' where key = 'appended'");
        database.close();
      }
    }
    const { lines, problems } = await dumpOf(
      await loadGrid(site.gridFile(-1)),
      "carts",
      dataOf(site),
    );
    assertEquals(problems.map((text) => /^Cannot read entity "(\w+)"/.exec(text)?.[1] ?? text), [
      ...missing,
    ]);
    assertEquals([...missing, ...lines.map(({ key }) => key)].sort(), ["appended", "mixed"]);
  });
}
