// Agents whose data are more than fits in memory, on real boxes and real disks.

import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { DatabaseSync } from "node:sqlite";
import { gridFolder } from "../../../admin/folders.ts";
import { eventually } from "../../eventually.ts";
import { projectPath, type Running } from "../shared/support.ts";
import { forEach, Tabs } from "./tabs.ts";

async function stop(box: Running, signal: Deno.Signal = "SIGTERM"): Promise<void> {
  box.kill(signal);
  await box.end();
}

/** Waits for `work`. Fails with the log of the box if that fails, or as soon as the box ends. */
async function whileUp(box: Running, work: Promise<unknown>): Promise<void> {
  const ended = box.end().then((status) =>
    Promise.reject(new Error(`Ended: ${JSON.stringify(status)}`))
  );
  await Promise.race([work, ended]).catch((cause) => {
    throw new Error(`The box has logged:\n${box.stderr}`, { cause });
  });
}

/** Enough for a snapshot, which names the store. */
async function withNamedStore(tabs: Tabs): Promise<Running> {
  const box = await tabs.start();
  await tabs.fill(2000);
  const hasSnapshot = () =>
    Deno.readDirSync(tabs.journal()).some(({ name }) => /^snapshot-\d+$/.test(name));
  await eventually("a snapshot names the store", hasSnapshot);
  return box;
}

Deno.test("twice as many data as the heap holds are served, copied, checked, restored and moved", async () => {
  await using tabs = new Tabs(20_000, 100);
  const first = await tabs.start();
  await tabs.fill(10_000);
  async function underLoad(act: () => Promise<void>): Promise<void> {
    let isBusy = true;
    const adding = async () => {
      for (let index = 0; isBusy; index++) await tabs.add(`k${index * 7 % 10_000}`);
    };
    await Promise.all([adding(), act().finally(() => isBusy = false)]);
  }

  const [backup, before] = [tabs.workspace.file("backup"), new Map(tabs.counts)];
  await underLoad(async () => {
    await tabs.ovid(0, "backup", tabs.grid, backup);
    assertStringIncludes(
      await tabs.ovid(0, "check", tabs.grid, "--data", gridFolder(tabs.grid), "--run-plugins"),
      "tabs can read its data",
    );
  });
  await stop(first, "SIGKILL");
  await tabs.disconnect();
  await tabs.ovid(0, "check", tabs.grid, "--data", backup, "--run-plugins");
  Deno.removeSync(gridFolder(tabs.grid), { recursive: true });
  await tabs.ovid(0, "restore", tabs.grid, backup);
  await tabs.start();
  await forEach(10_000, async (index) => {
    const key = `k${index}`;
    const count = Number((await tabs.client.ask({ type: "get", key })).count);
    assert(
      count >= (before.get(key) ?? 0) && count <= (tabs.counts.get(key) ?? 0),
      `${key} has ${count}`,
    );
    tabs.counts.set(key, count);
  });

  const next = tabs.writeGrid({ box: tabs.boxes[1], cacheMb: 2 }, tabs.workspace.file("next.json"));
  await tabs.run("box", next, tabs.boxes[1], "--join").up();
  await underLoad(async () => void await tabs.ovid(0, "apply", tabs.grid, next, "--yes"));
  await tabs.verify();
  const repeated = await tabs.client.ask(
    { type: "add", key: "k7", text: "k7".padEnd(20_000, "x") },
    { idempotencyKey: "first" },
  );
  assertEquals(repeated.count, 1);
  assertStringIncludes(await tabs.ovid(0, "status", next), "entities 10000, 10000 alarms");
  await eventually("the old box has deleted its store", () => tabs.stores().length === 0);
});

Deno.test("an upgrade goes on beside the service, and ovid check --data tries each entity", async () => {
  await using tabs = new Tabs(20_000);
  await stop(await withNamedStore(tabs));
  const upgrade = (bug: string) =>
    tabs.writeAgent(
      `version: 2, upgrade(old) { if (old.text.startsWith("${bug}x")) throw new Error("a bug"); return old; },`,
    );
  upgrade("k777");
  const said = await tabs.ovid(
    3,
    "check",
    tabs.grid,
    "--data",
    gridFolder(tabs.grid),
    "--run-plugins",
  );
  assertStringIncludes(
    said,
    'Cannot read 1 of 2000 entities of agent tabs. The first: Cannot upgrade entity "k777": a bug',
  );
  const broken = await tabs.start();
  await assertRejects(() => tabs.add("k777"), Error, 'Cannot upgrade entity "k777": a bug');
  await tabs.add("k778");
  await eventually("the sweep names it", () => broken.stderr.includes("entity.outdated"), 60_000);
  await stop(broken, "SIGKILL");
  upgrade("none");
  const mended = await tabs.start();
  await eventually(
    "the sweep ends",
    () => mended.stderr.includes("has upgraded all of its entities"),
    60_000,
  );
  await tabs.verify();
});

Deno.test("the queries of docs/reference/formats.md read a store while its box runs", async () => {
  await using tabs = new Tabs(10);
  await tabs.start();
  await tabs.add("a1", { idempotencyKey: "first" });
  await tabs.ovid(0, "compact", tabs.grid);
  const doc = Deno.readTextFileSync(projectPath("docs/reference/formats.md"));
  const queries = Array.from(
    doc.matchAll(/^sqlite3 -readonly \S+ "(.+)"$/gm),
    ([, query]) => query.replaceAll("\\$", "$"),
  );
  assertEquals(queries.length, 3);
  using database = new DatabaseSync(tabs.stores()[0], { readOnly: true });
  const results = queries.map((query) => JSON.stringify(database.prepare(query).all()));
  assertStringIncludes(results[0], ":1}");
  assertStringIncludes(results[1], "a1xxxxxxxx");
  assertStringIncludes(results[2], "idle");
});

Deno.test("a damaged row costs its entity, a damaged file the start, and a backup brings both back", async () => {
  await using tabs = new Tabs(20_000);
  const box = await withNamedStore(tabs);
  await tabs.ovid(0, "backup", tabs.grid, tabs.workspace.file("backup"));
  await stop(box);
  const [path] = tabs.stores();
  const bytes = Deno.readFileSync(path);
  bytes[new TextDecoder("latin1").decode(bytes).indexOf('"text":"k77x') + 11] ^= 1;
  Deno.writeFileSync(path, bytes);
  const check = () =>
    tabs.ovid(3, "check", tabs.grid, "--data", gridFolder(tabs.grid), "--run-plugins");
  assertStringIncludes(await check(), 'the row "k77" of table entity has a wrong checksum');
  const damaged = await tabs.start();
  await eventually("the scrub finds it", () => damaged.stderr.includes("entity k77"), 60_000);
  await assertRejects(() => tabs.add("k77"), Error, "was damaged, and is lost");
  assertEquals((await tabs.client.ask({ type: "get", key: "k78" })).count, 1);
  assertStringIncludes(
    await tabs.ovid(1, "status", tabs.grid),
    "has trouble with the store of agent tabs",
  );
  assertStringIncludes(
    await tabs.ovid(1, "backup", tabs.grid, tabs.workspace.file("second")),
    'tabs has lost "entity k77"',
  );
  const inBackup = ["--data", tabs.workspace.file("second")];
  assertStringIncludes(
    await tabs.ovid(3, "check", tabs.grid, ...inBackup, "--run-plugins"),
    'has lost "entity k77"',
  );
  const [drop = ""] = /--drop-lost \w+/.exec(await tabs.ovid(1, "status", tabs.grid)) ?? [];
  await stop(damaged);
  const dropping = tabs.run("box", tabs.grid, tabs.boxes[0], ...drop.split(" "));
  await dropping.up();
  assertEquals((await tabs.client.ask({ type: "get", key: "k77" })).count, 0);
  await tabs.ovid(0, "backup", tabs.grid, tabs.workspace.file("third"));
  await stop(dropping);

  Deno.truncateSync(path, 10_000);
  assertStringIncludes(await check(), "malformed");
  const refused = tabs.run("box", tabs.grid, tabs.boxes[0]);
  await refused.process.status;
  assertMatch(
    (await refused.end(), refused.stderr),
    /Cannot start agent tabs: Cannot read the store .*malformed.*docs\/reference\/recovery/,
  );
  assertEquals(Deno.statSync(path).size, 10_000);
  Deno.removeSync(gridFolder(tabs.grid), { recursive: true });
  await tabs.ovid(0, "restore", tabs.grid, tabs.workspace.file("backup"));
  await tabs.disconnect();
  await tabs.start();
  await tabs.verify();
});

Deno.test({
  name: "a store that cannot grow says so, and nothing that was acknowledged is lost",
  ignore: Deno.build.os === "windows",
  async fn() {
    await using tabs = new Tabs(20_000);
    const limited = tabs.runLimited(40, "box", tabs.grid, tabs.boxes[0]);
    await limited.up();
    const filling = tabs.fill(6000);
    filling.catch(() => {});
    await eventually(
      "the store refuses",
      () => limited.stderr.includes("Cannot write to the store"),
      60_000,
    );
    assertStringIncludes(await tabs.ovid(1, "status", tabs.grid), "Cannot write to the store");
    await stop(limited);
    await tabs.start();
    await filling;
    await tabs.verify();
  },
});

Deno.test("the data of a store go into a sandbox, and come back", async () => {
  await using tabs = new Tabs(1000);
  const box = await tabs.start();
  await tabs.fill(100);
  await forEach(30_000, () => tabs.add("k0"), 128);
  await stop(box);
  for (const entry of [{ sandbox: true }, {}]) {
    tabs.writeGrid(entry);
    const next = await tabs.start();
    await tabs.add("k1");
    await tabs.verify();
    await stop(next);
  }
});

Deno.test("an agent without keyedBy starts again, and again after a throw, in the memory in which it ran", async () => {
  await using tabs = new Tabs(1000, 128);
  Deno.writeTextFileSync(
    tabs.workspace.file("tab.ts"),
    `import { defineAgent } from "ovid";
    import { z } from "zod";
    const add = z.object({ key: z.string(), text: z.string() });
    export default defineAgent({
      type: "tab",
      protocol: { add, get: z.object({ key: z.string() }), tab: z.object({ count: z.int(), length: z.int() }) },
      requests: { add: "tab" },
      queries: { get: "tab" },
      record: add,
      durable: () => new Map(),
      // A key keeps its first text, since a slow snapshot would hold on to each text that is replaced.
      apply(tabs, { key, text }) {
        const tab = tabs.get(key) ?? { count: 0, text };
        tabs.set(key, { ...tab, count: tab.count + 1 });
      },
      on: {
        add: (_, { key, text }, ctx) => (ctx.append({ key, text }), ctx.answer({ type: "tab", count: 0, length: 0 })),
        get: ({ durable }, { key }, ctx) => ctx.answer({ type: "tab", count: durable.get(key).count, length: durable.get(key).text.length }),
      },
    });`,
  );
  tabs.writeGrid({});
  const box = await tabs.start();
  // More than one journal, so that there is a snapshot too.
  await whileUp(box, forEach(150_000, (index) => tabs.add(`k${index % 55_000}`), 128));
  await stop(box, "SIGKILL");
  const next = await tabs.start();
  await whileUp(next, assertRejects(() => tabs.client.ask({ type: "get", key: "none" })));
  // A snapshot that is being written still needs the old state.
  let isWriting = false;
  const adding = forEach(200_000, async (index) => {
    if (index % 100 === 0) {
      isWriting ||= Deno.readDirSync(tabs.journal()).some(({ name }) =>
        /^snapshot.*tmp$/.test(name)
      );
    }
    if (!isWriting) await tabs.add(`k${index % 55_000}`);
  }, 128);
  await whileUp(next, adding);
  assert(isWriting);
  await whileUp(next, assertRejects(() => tabs.client.ask({ type: "get", key: "none" })));
  await whileUp(next, tabs.verify());
});
