import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { basename, join } from "@std/path";
import type { ChangeProgress, GridVersion } from "../core/grid/change.ts";
import { OvidError } from "../core/error.ts";
import { agentId } from "../core/id.ts";
import { boxA, boxB, makeGrid, puppet } from "../tests/rigs/hosts.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { readBirthRecord, writeBirthRecord } from "../box/journal/birth_record.ts";
import { readGridRecord, writeGridRecord } from "../box/journal/grid_record.ts";
import { openJournal } from "../box/journal/journal.ts";
import { enrol, readManifest, requireAtHome } from "../box/journal/manifest.ts";
import { drawRestoreName, markRestored, readRestored } from "../box/journal/origin.ts";
import { readEntered, writeEntered } from "../box/journal/version.ts";
import { requireWhole, writeSums } from "./backup/checksums.ts";
import { claimData, readOwner } from "./data_owner.ts";
import { dataFolder, gridFolder } from "./folders.ts";
import { findSecret, makeSecret, withGridSecret } from "./keys/secret.ts";
import { slow } from "../tests/rigs/slow.ts";

const [a, b] = [agentId("a"), agentId("b")];
const version: GridVersion = { text: "{}", fingerprint: "f", file: "grid.json", boxes: [boxA] };
const change = { number: 1, id: "c", from: version, to: version, earlier: [], stages: [] };
const progress = { change, stage: 0, done: [] } as unknown as ChangeProgress;
const entered = { box: boxA, progress, founded: [a] };
const manifest = { a: { type: "puppet", version: 1 } };

/** The empty folder of one box of a grid. */
function makeSite() {
  const root = Deno.makeTempDirSync({ prefix: "ovid-small-files-" });
  const replica = { type: "puppet", attrs: { replicas: [a, b] } };
  const file = join(root, "grid.json");
  const grid = { ...makeGrid({ a: replica, b: { ...replica, box: boxB } }), file };
  const data = dataFolder(file, boxA);
  const journal = join(data, "journal");
  Deno.mkdirSync(journal, { recursive: true });
  const definitions = new Map([["puppet", puppet()]]);
  return {
    ...{ grid, home: gridFolder(file), data, journal },
    options: { grid, box: boxA, definitions, images: new Map() },
    [Symbol.dispose]: () => Deno.removeSync(root, { recursive: true }),
  };
}

type Site = ReturnType<typeof makeSite>;

/** Does with the small files what a starting box does. */
async function start({ grid, data, journal, options }: Site): Promise<void> {
  findSecret(grid);
  claimData(data, grid, boxA, []);
  await enrol(journal, options);
}

async function writeAll(site: Site): Promise<void> {
  const { grid, home, journal } = site;
  makeSecret(grid);
  await start(site);
  writeBirthRecord(journal, { disk: "d", roster: { [boxA]: "d" }, gridId: "g" });
  markRestored(journal, drawRestoreName());
  writeEntered(journal, entered);
  writeGridRecord(
    journal,
    { id: "g", foundedAt: 5, aliases: [], number: 0, version },
  );
  Deno.writeTextFileSync(join(home, "FORMAT"), "ovid backup 1\n");
  await writeSums(home, ["FORMAT", `${basename(site.data)}/journal/agents.json`]);
}

/** Each byte with other values, each truncation, zeros, and other JSON. */
function* damagesOf(bytes: Uint8Array): Generator<Uint8Array> {
  const encode = (text: string) => new TextEncoder().encode(text);
  for (const [at, byte] of bytes.entries()) {
    // Single bits, and what separates or extends a marker.
    const values = new Set([byte ^ 1, byte ^ 2, byte ^ 32, byte ^ 128, ...encode("\0\n 7")]);
    for (const value of values) if (value !== byte) yield bytes.with(at, value);
    yield bytes.subarray(0, at);
  }
  yield new Uint8Array(bytes.length);
  yield* ["{}", "[]", "null", "1", '{"$version":1}'].map(encode);
}

const files: [name: string, place: "home" | "data" | "journal", read: (site: Site) => unknown][] = [
  ["agents.json", "journal", ({ journal, grid }) => readManifest(journal, grid)],
  ["birth", "journal", ({ journal }) => readBirthRecord(journal)],
  ["restored", "journal", ({ journal }) => readRestored(journal)],
  ["restored.sum", "journal", ({ journal }) => readRestored(journal)],
  ["version", "journal", ({ journal }) => readEntered(journal)],
  ["grid", "journal", ({ journal }) => readGridRecord(journal)],
  ["owner", "data", ({ data }) => readOwner(data)],
  ["secret", "home", ({ grid }) => findSecret(grid)],
  ["secret.sum", "home", ({ grid }) => withGridSecret(new MemoryNetwork(), grid)],
  ["FORMAT", "home", ({ home }) => requireWhole(home)],
  ["SHA256SUMS", "home", ({ home }) => requireWhole(home)],
];

for (const [name, place, read] of files) {
  slow.test(`any damage to ${name} gives an error that names it`, async () => {
    using site = makeSite();
    await writeAll(site);
    await read(site);
    const path = join(site[place], name);
    const isOfBackup = name === name.toUpperCase();
    const whole = Deno.readFileSync(path);
    // Some file systems flush a file that is closed after a truncation.
    using file = Deno.openSync(path, { write: true });
    for (const bytes of damagesOf(whole)) {
      file.seekSync(0, Deno.SeekMode.Start);
      file.writeSync(bytes);
      file.truncateSync(bytes.length);
      const shown = JSON.stringify(new TextDecoder().decode(bytes));
      const error = await assertRejects(async () => await read(site), OvidError, name, shown);
      assertEquals(error.code, isOfBackup ? "backup.damaged" : "journal.corrupt", shown);
    }
    if (isOfBackup) return;
    const before = Deno.readFileSync(path);
    await assertRejects(() => start(site), OvidError, `"${path}": it is damaged. `);
    assertEquals(Deno.readFileSync(path), before);
  });
}

const indented = (value: unknown) => `${JSON.stringify(value, undefined, 2)}\n`;
const uuid = "0f8fad5b-d9cb-469f-a165-70867728950e";
const secret = "5a".repeat(32);
const founders = { marks: { a: { at: 5, name: uuid }, b: { at: 6 } }, drawn: ["a"] };

const released: Record<string, Record<string, string>> = {
  "3777d019": { "agents.json": indented(manifest), heard: "b\nc\n", restored: uuid },
  "8cd9f530": {
    "agents.json": indented({ $version: 1, ...manifest }),
    heard: "ovid heard 1\nb\nc\n",
    restored: `ovid restored 1 ${uuid}`,
    founders: `ovid founders 1\n${JSON.stringify(founders)}\n`,
    version: `ovid version 1\n${JSON.stringify(entered)}\n`,
    "../owner": `${boxA}\n`,
  },
};

for (const [release, texts] of Object.entries(released)) {
  Deno.test(`the small files of ${release} open, and get their checksums at the first start`, async () => {
    using site = makeSite();
    const { grid, journal } = site;
    const all = Object.entries({ ...texts, "../../secret": secret });
    for (const [name, text] of all) Deno.writeTextFileSync(join(journal, name), text);
    const readAll = async () => ({
      manifest: await readManifest(journal, grid),
      restored: readRestored(journal),
      entered: readEntered(journal),
    });
    const expected = {
      ...{ manifest, restored: texts["restored"] },
      entered: "version" in texts ? entered : undefined,
    };
    assertEquals(await readAll(), expected);
    await start(site);
    assertEquals([await readAll(), findSecret(grid)], [expected, secret]);
    for (const [name] of all.filter(([name]) => name !== "heard" && name !== "founders")) {
      const path = join(journal, name);
      const text = Deno.readTextFileSync(path);
      // Without a checksum, the text would still be valid.
      Deno.writeTextFileSync(
        path,
        text.replace(/[\dc](?=[^\dc]*$)/, (last) => last === "3" ? "4" : "3"),
      );
      await assertRejects(() => start(site), OvidError, `${basename(name)}": it is damaged`);
      Deno.writeTextFileSync(path, text);
    }
  });
}

Deno.test("a file without a checksum is refused if no release could have written it", async () => {
  const texts: [name: string, text: string][] = [
    ["agents.json", indented({ a: { type: "puppet", versiom: 1 } })],
    ["agents.json", indented({ a: { type: "puppet", version: "1" } })],
    ["agents.json", indented([])],
    ["version", "ovid version 1\n{}\n"],
    ["restored", uuid.slice(1)],
    ["../owner", "127.0.0.1;5000\n"],
    ["../../secret", secret.slice(1)],
  ];
  for (const [name, text] of texts) {
    using site = makeSite();
    Deno.writeTextFileSync(join(site.journal, name), text);
    await assertRejects(() => start(site), OvidError, `${basename(name)}": it is damaged`);
  }
});

Deno.test("8cd9f530 reads past the checksums in the folder of another box", async () => {
  using site = makeSite();
  await writeAll(site);
  const textOf = (name: string) => Deno.readTextFileSync(join(site.journal, name));
  const afterMarker = (name: string) => textOf(name).replace(/^ovid \w+ 1\s?/, "");
  const { $version, $checksum, ...writers } = JSON.parse(textOf("agents.json"));
  assertEquals([$version, $checksum.left, writers], [1, true, manifest]);
  assertEquals(JSON.parse(afterMarker("version")).progress, progress);
  assertEquals(textOf("restored"), readRestored(site.journal));
  assertEquals(textOf("../../secret"), findSecret(site.grid));
});

Deno.test("a box starts after the user has followed the advice about each file", async () => {
  using site = makeSite();
  await writeAll(site);
  const deleted = ["agents.json", "birth", "restored", "version", "../../secret"];
  for (const name of deleted) Deno.removeSync(join(site.journal, name));
  Deno.writeTextFileSync(join(site.data, "owner"), `${boxA}\r\n`);
  makeSecret(site.grid);
  await start(site);
  assertEquals(readOwner(site.data), { value: boxA, isChecked: true });
  assert(findSecret(site.grid) !== undefined);
});

Deno.test("a damaged agents.json of another box is an error if that box has the data, else a warning", async () => {
  using site = makeSite();
  const other = join(dataFolder(site.grid.file, boxB), "journal");
  const store = async (agent: typeof a) => {
    const { journal } = await openJournal(other);
    journal.append([{ agent, record: "1" }]);
    await journal.close();
  };
  await store(b);
  const path = join(other, "agents.json");
  Deno.writeTextFileSync(path, "");
  const warnings = await requireAtHome(site.journal, site.options);
  assertStringIncludes([...warnings.values()].join(), path);
  await store(a);
  await assertRejects(() => requireAtHome(site.journal, site.options), OvidError, path);
});
