import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { boxA, boxB, makeGrid } from "../../tests/rigs/hosts.ts";
import { openJournal } from "./journal.ts";
import {
  enrol,
  type ManifestOptions,
  requireAtHome,
  requireUndivided,
  unnamedIn,
} from "./manifest.ts";
import { drawRestoreName, markRestored } from "./origin.ts";

const a = agentId("a");

/** The check of a box with the agent `a` of type `type`. */
function asked(type: string, version = 1, ids: readonly string[] = ["a"]) {
  const definition = defineAgent({
    ...{ type, version, doc: "Adds.", attrs: z.object({}), protocol: {}, on: {} },
    record: z.int(),
    durable: () => ({ total: 0 }),
    apply: (durable, record) => void (durable.total += record),
    init: () => ({}),
  });
  const grid = makeGrid(Object.fromEntries(ids.map((id) => [id, { type }])));
  return { grid, box: boxA, definitions: new Map([[type, definition]]) };
}

async function withFolder(act: (folder: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "ovid-manifest-" });
  await act(folder).finally(() => Deno.remove(folder, { recursive: true }));
}

/** Appends a record for each agent; returns the journal's contents. */
async function write(folder: string, ...agents: AgentId[]) {
  const { journal } = await openJournal(folder);
  journal.append(agents.map((agent) => ({ agent, record: "1" })));
  await journal.close();
  const opened = await openJournal(folder);
  await opened.journal.close();
  return opened.images;
}

Deno.test("enrol() refuses data that another type or a newer version wrote", () =>
  withFolder(async (folder) => {
    const images = await write(folder, a);
    await enrol(folder, { ...asked("till", 2), images });
    await enrol(folder, { ...asked("till", 3), images });
    const refused = (type: string, version: number) =>
      assertRejects(() => enrol(folder, { ...asked(type, version), images }), Error);
    assertEquals(
      (await refused("counter", 3)).message,
      `Cannot start agent "a": type "till", version 3, wrote its data in "${folder}", and the grid now makes it ` +
        `type "counter", version 3. Give it the type "till" again, or give the new agent another name`,
    );
    assertEquals(
      (await refused("till", 2)).message.split(". ").slice(-3, -1),
      [
        "Start this box with version 3 of the agent's code, or a later one",
        "To go back without losing writes, give the old code version 4, and a step of upgrade that converts back from version 3",
      ],
    );
    await enrol(folder, { ...asked("till", 3), images });
    // Without data there is nothing to misread.
    await enrol(folder, { ...asked("counter", 1), images: new Map() });
  }));

Deno.test("enrol() refuses the replicas of an agent on several boxes that has got another type", () =>
  withFolder(async (folder) => {
    const id = "a/r1of3";
    const images = await write(folder, agentId(id));
    const start = (type: string) => {
      const [replica] = asked("vr_replica").definitions.values();
      const definitions = new Map([...asked(type).definitions, [`${type}#vr`, replica]]);
      const grid = makeGrid({ [id]: { type: `${type}#vr` } });
      return enrol(folder, { grid, box: boxA, definitions, images } as ManifestOptions);
    };
    await start("till");
    await start("till");
    await assertRejects(() => start("counter"), Error, 'Cannot start agent "a": type "till" wrote');
  }));

Deno.test("enrol() remembers an agent that has left the box and not its data", () =>
  withFolder(async (folder) => {
    const images = await write(folder, a);
    await enrol(folder, { ...asked("till"), images });
    await enrol(folder, { ...asked("counter", 1, ["b"]), images });
    await assertRejects(() => enrol(folder, { ...asked("counter"), images }), Error, '"till"');
  }));

Deno.test("enrol() refuses an agent that got another name, until its old data are dismissed", () =>
  withFolder(async (folder) => {
    const images = await write(folder, a);
    await enrol(folder, { ...asked("till"), images });
    const renamed = () => enrol(folder, { ...asked("till", 1, ["b"]), images });
    await assertRejects(renamed, Error, 'Call the agent "a" again, or delete ');
    // Beside the old one it is a second agent, and none that was renamed.
    await enrol(folder, { ...asked("till", 1, ["a", "b"]), images });
    await Deno.remove(join(folder, "agents.json"));
    await renamed();
  }));

Deno.test("enrol() lets an agent leave beside a blank one, unless that has taken its type", async () => {
  for (const type of ["till", "counter"]) {
    await withFolder(async (folder) => {
      const images = await write(folder, a);
      const definitions = new Map([...asked("till").definitions, ...asked(type).definitions]);
      const grid = makeGrid({ a: { type: "till" }, b: { type } });
      await enrol(folder, { grid, box: boxA, definitions, images });
      const alone = () => enrol(folder, { ...asked("till", 1, ["b"]), images });
      if (type === "till") await alone();
      else await assertRejects(alone, Error, 'Call the agent "a" again');
    });
  }
});

Deno.test("enrol() takes no agent for a renamed one if the box has run without the old one", () =>
  withFolder(async (folder) => {
    const images = await write(folder, a);
    await enrol(folder, { ...asked("till"), images });
    await enrol(folder, { ...asked("till", 1, []), images });
    await enrol(folder, { ...asked("till", 1, ["b"]), images });
  }));

Deno.test("enrol() refuses data of an agent that the grid has moved to another box, until they are dismissed", () =>
  withFolder(async (folder) => {
    const images = await write(folder, a);
    await enrol(folder, { ...asked("till"), images });
    const { definitions } = asked("till");
    const grid = makeGrid({ a: { type: "till", box: boxB }, b: { type: "till" } });
    const moved = () => enrol(folder, { grid, box: boxA, definitions, images });
    await assertRejects(
      moved,
      Error,
      `has the data of agent "a", which the grid file has moved to`,
    );
    await Deno.remove(join(folder, "agents.json"));
    await moved();
    await moved();
  }));

Deno.test("requireAtHome() refuses an agent whose data are in the folder of another box", () =>
  withFolder(async (home) => {
    const [old, own] = ["b1", "b2"].map((box) => join(home, box, "journal")) as [string, string];
    await enrol(old, { ...asked("till", 1, ["a", "b"]), images: await write(old, a) });
    const images = await write(own);
    const error = await assertRejects(
      () => requireAtHome(own, { ...asked("till"), images }),
      Error,
      'Cannot start agent "a" on ',
    );
    assertEquals(error.message.includes(`"${old}"`), true);
    // An agent without data there and the old box itself may start.
    await requireAtHome(own, { ...asked("counter", 1, ["b"]), images });
    await requireAtHome(old, { ...asked("till"), images: await write(old, a) });
    // With data in both places, either may be out of date.
    const both = { ...asked("till"), images: await write(own, a) };
    await assertRejects(() => requireAtHome(own, both), Error, `"${own}" and in "${old}"`);
    await Deno.remove(join(old, "agents.json"));
    await requireAtHome(own, both);
  }));

Deno.test("requireAtHome() refuses an agent that may have had data under another name on another box", () =>
  withFolder(async (home) => {
    const [old, own] = ["b1", "b2"].map((box) => join(home, box, "journal")) as [string, string];
    const written = { ...asked("till"), images: await write(old, a) };
    await enrol(old, written);
    const images = await write(own);
    const warnings = async (type: string, ids: string[]) => [
      ...(await requireAtHome(own, { ...asked(type, 1, ids), images })).values(),
    ];
    await assertRejects(
      () => warnings("till", ["b"]),
      Error,
      `Cannot start agent "b" without data: "${old}" has those of "a", of the same type`,
    );
    assertEquals(await warnings("counter", ["b"]), []);
    // The old box has run without the agent since.
    await enrol(old, { ...written, ...asked("counter", 1, ["c"]) });
    assertEquals(await warnings("till", ["b"]), []);
  }));

Deno.test("requireAtHome() finds the data of a grid file that was renamed", () =>
  withFolder(async (folder) => {
    const [old, own] = ["old", "new"].map((grid) =>
      join(folder, ".ovid", grid, "b", "journal")
    ) as [string, string];
    await enrol(old, { ...asked("till"), images: await write(old, a) });
    const images = await write(own);
    const start = () => requireAtHome(own, { ...asked("till"), images });
    const [now, before] = ["new", "old"].map((name) => join(folder, ".ovid", name));
    await assertRejects(start, Error, `move "${now}" away, and rename "${before}" to it`);
    await assertRejects(start, Error, `move "${before}" out of .ovid`);
    // Two grids may have agents of the same name.
    await Deno.writeTextFile(join(folder, "old.json"), "{}");
    await start();
  }));

for (const [which, box] of [["this box", "b"], ["another box", "c"]]) {
  Deno.test(`requireAtHome() ignores the data that were moved away for a restore of ${which}`, () =>
    withFolder(async (folder) => {
      const [old, own, restored] = ["before/b", "grid/b", `grid/${box}`]
        .map((home) => join(folder, ".ovid", home, "journal"));
      await enrol(old, { ...asked("till"), images: await write(old, a) });
      const options = { ...asked("till"), images: await write(own) };
      await assertRejects(() => requireAtHome(own, options), Error, "where it lived before");
      await Deno.mkdir(restored, { recursive: true });
      markRestored(restored, drawRestoreName());
      await requireAtHome(own, options);
    }));
}

Deno.test("requireAtHome() ignores the data that the manual moves away, after the restored ones are lost", () =>
  withFolder(async (folder) => {
    const [old, own] = ["before/grid/b", "grid/b"]
      .map((home) => join(folder, ".ovid", home, "journal"));
    await enrol(old, { ...asked("till"), images: await write(old, a) });
    const warnings = await requireAtHome(own, { ...asked("till"), images: await write(own) });
    assertEquals(warnings.size, 0);
  }));

Deno.test("unnamedIn() names the agents that the grid no longer has, but not those that have moved", () => {
  const agents = { b: { type: "till" }, [`c/at/${boxA}`]: { type: "till#door" } };
  const ids = ["a", "b", "c", "c/r4of3", "d/r1of3", "d/c1", "e/key/1of4/r1of3", "f/till"];
  const images = new Map(ids.map((id) => [agentId(id), { records: [] }]));
  assertEquals(unnamedIn({ images, grid: makeGrid(agents) }), ["a", "d", "e", "f/till"]);
});

Deno.test("requireUndivided() refuses data from before an agent's boxes or shards changed", () => {
  const ids = {
    one: [["a", "till"]],
    several: [["a/1", "till#actor"], ["a/r1of3", "till#vr"]],
    five: [["a/r1of5", "till#vr"]],
    four: [["a/key/1of4/r1of3", "till#vr"], ["a/key/2of4/r1of3", "till#vr"]],
    eight: [["a/key/1of8/r1of3", "till#vr"]],
    otherField: [["a/name/1of4/r1of3", "till#vr"]],
    stranger: [["a/b", "till"], ["ab", "till"]],
  };
  const entries = Object.entries(ids);
  for (const [before, old] of entries) {
    const images = new Map(old.map(([id = ""]) => [agentId(id), { records: [] }]));
    for (const [now, present] of entries) {
      const grid = makeGrid(Object.fromEntries(present.map(([id, type]) => [id, { type }])));
      const check = () => requireUndivided("data", { grid, box: boxA }, images.keys());
      const mayStart = before === now || before === "stranger" || now === "stranger";
      if (mayStart) check();
      else assertThrows(check, Error, 'Cannot start agent "a": its data in "data" are those of "a');
      if (before === "several" && now === "five") {
        assertThrows(check, Error, 'apply this one, or add "founders": 3');
      }
      if (now === "eight" && !mayStart) {
        assertThrows(check, Error, "If it has keyedBy, start the old grid and apply this one");
      }
      if (before === "five" && now === "one") {
        assertThrows(check, Error, 'Write "boxes" with one address instead of "box"');
      }
    }
  }
});
