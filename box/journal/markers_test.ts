import { assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { boxA, boxB, makeGrid, puppet } from "../../tests/rigs/hosts.ts";
import { realFiles } from "./files.ts";
import { readBirthRecord, writeBirthRecord } from "./birth_record.ts";
import { drawRestoreName, markRestored, readRestored } from "./origin.ts";
import { readData } from "./recovery.ts";
import { enrol, readManifest } from "./manifest.ts";

const replica = { type: "puppet", attrs: { replicas: ["a", "b"] } };
const grid = makeGrid({ a: replica, b: { ...replica, box: boxB } });
const options = {
  grid,
  box: boxA,
  definitions: new Map([["puppet", puppet()]]),
  images: new Map(),
};
const manifest = { a: { type: "puppet", version: 1 } };

async function withFiles(files: Record<string, string>, act: (folder: string) => Promise<void>) {
  const folder = await Deno.makeTempDir({ prefix: "ovid-markers-" });
  try {
    for (const [name, text] of Object.entries(files)) {
      Deno.writeTextFileSync(join(folder, name), text);
    }
    await act(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test("a box marks each of its small files, and reads them again", () =>
  withFiles({}, async (folder) => {
    const read = (name: string) => Deno.readTextFileSync(join(folder, name));
    await enrol(folder, options);
    writeBirthRecord(folder, { disk: "d" });
    markRestored(folder, drawRestoreName());
    assertEquals(JSON.parse(read("agents.json")).$version, 1);
    assertMatch(read("birth"), /^ovid birth 1 [\da-f]{8}\n/);
    assertStringIncludes(read("restored"), "ovid restored 1 ");
    assertEquals(await readManifest(folder, grid), manifest);
    assertEquals([readBirthRecord(folder), readRestored(folder)], [
      { disk: "d" },
      read("restored"),
    ]);
  }));

Deno.test("a box reads small files that have no marker", () => {
  const restored = crypto.randomUUID();
  const files = {
    "agents.json": `${JSON.stringify(manifest, undefined, 2)}\n`,
    restored,
  };
  return withFiles(files, async (folder) => {
    assertEquals(await readManifest(folder, grid), manifest);
    assertEquals(readRestored(folder), restored);
    await enrol(folder, options);
    assertStringIncludes(Deno.readTextFileSync(join(folder, "agents.json")), '"$version": 1');
  });
});

const newer = {
  "agents.json": '{"$version":2,"agents":[]}',
  birth: "ovid birth 2\n{}\n",
  restored: "ovid restored 2 monday",
  "journal-1": "ovid journal 2 and more\n",
};

for (const [name, text] of Object.entries(newer)) {
  Deno.test(`a box refuses a newer ${name}, and leaves it as it is`, () =>
    withFiles({ [name]: text }, async (folder) => {
      const start = () =>
        name === "journal-1" ? readData(realFiles, folder) : enrol(folder, options);
      const { message } = await assertRejects(start, OvidError, name);
      assertStringIncludes(message, "version 2, expected 1. A newer version of Ovid wrote it");
      assertEquals(Deno.readTextFileSync(join(folder, name)), text);
    }));
}
