// Opens what data_write.ts has stored, with today's boxes on a network in memory.

import { assert, assertEquals } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { TextWriter } from "../../box/devices/devices.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { dataFolder } from "../../admin/folders.ts";
import { restoreGrid } from "../../admin/restore/restore.ts";
import { checkData } from "../../cli/project/check_data.ts";
import * as library from "../../client/mod.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { builtInComposites } from "../../core/config/composite.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { eventually } from "../eventually.ts";
import { throwIfFailed } from "../rigs/box_failure.ts";
import { readArchive, writeFiles } from "./data_archive.ts";
import { connect, gridOf, read, write } from "./data_grid.ts";
import scribe from "./data_scribe.ts";
import votes from "./data_votes.ts";
import { releases, releasesSince } from "./releases.ts";

/** A grid file, and the data of an archive beside it. */
export function unpack(name: string, into = ".ovid/grid") {
  const archive = readArchive(name);
  const folder = Deno.makeTempDirSync({ prefix: "ovid-releases-" });
  const [file, data] = [join(folder, "grid.json"), join(folder, into)];
  const text = JSON.stringify(gridOf(archive.site));
  Deno.writeTextFileSync(file, text);
  writeFiles(data, archive.files);
  const { grid, problems } = parseGrid(text, file, { services: builtInComposites });
  assert(grid !== undefined, JSON.stringify(problems));
  const own = new Map([...builtIns, ["./data_scribe.ts", scribe], ["./data_votes.ts", votes]]);
  return {
    ...{ archive, folder, file, data, grid, definitions: withParts(own, grid) },
    journalOf: (box: typeof grid.boxes[number]) => join(dataFolder(file, box), "journal"),
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

type Unpacked = ReturnType<typeof unpack>;

async function start({ grid, definitions, journalOf }: Unpacked, transport: MemoryNetwork) {
  let printed = "";
  const out = new TextWriter((bytes) => {
    printed += new TextDecoder().decode(bytes);
    return Promise.resolve(bytes.length);
  });
  const errors: string[] = [];
  const log = { debug() {}, info() {}, warn() {}, error: (text: string) => void errors.push(text) };
  const boxes = await Promise.all(grid.boxes.map(async (box) => {
    const journal = await openJournal(journalOf(box));
    return await Box.start({
      box,
      grid,
      definitions,
      transport,
      journal,
      out,
      log,
      seed: 1n,
      interactive: false,
    });
  }));
  const close = () => Promise.all(boxes.map((box) => box.close()));
  await throwIfFailed(...boxes).catch(async (error) => {
    await close();
    throw error;
  });
  return {
    printed: () => eventually("a report", () => /report .*\n/.test(printed)).then(() => printed),
    async [Symbol.asyncDispose]() {
      await close();
      assertEquals(errors, []);
    },
  };
}

export async function faultsOf(unpacked: Unpacked): Promise<string[]> {
  return (await checkData(unpacked.data, unpacked)).flatMap(({ fault }) => fault ?? []);
}

/** The archives that one release has written alone. */
export const ofOneRelease = releases
  .flatMap((release) => [`${release}_journal`, `${release}_snapshot`]);

/** The archives that must open whole. */
export const whole = [
  ...ofOneRelease,
  "both_continued",
  "both_only_read",
  ...releasesSince("3777d019").map((release) => `${release}_backup`),
];

/** Restores a backup, which ends the sessions of Gobby. Returns what clients must see then. */
async function restore({ folder, file, data, archive: { expected } }: Unpacked) {
  for (const name of ["data_scribe.ts", "data_votes.ts"]) {
    Deno.copyFileSync(fromFileUrl(new URL(name, import.meta.url)), join(folder, name));
  }
  await restoreGrid(file, data);
  return { ...expected, gobby: { ...expected.gobby, sessions: 0, locks: 0 } };
}

/** Starts boxes on an archive, and reads all. With `goesOn`, writes more, and reads again after a restart. */
export async function checkOpensWhole(
  name: string,
  { goesOn }: { goesOn: boolean },
): Promise<void> {
  const isBackup = name.endsWith("_backup");
  using unpacked = unpack(name, isBackup ? "backup" : undefined);
  assertEquals(await faultsOf(unpacked), []);
  const expected: Awaited<ReturnType<typeof read>> = isBackup
    ? await restore(unpacked)
    : unpacked.archive.expected;
  const transport = new MemoryNetwork();
  await using stack = new AsyncDisposableStack();
  const first = stack.use(await start(unpacked, transport));
  const clients = connect(library, unpacked.archive.site, { transport });
  try {
    assertEquals(await read(clients, first.printed), expected);
    for (const { key, value } of expected.gobby.locks > 0 ? expected.gobby.entries : []) {
      if (!key.startsWith("token/")) continue;
      const fence = { key: key.slice("token/".length), token: Number(value) };
      await clients.gobby.put("fenced", key, { fence });
    }
    if (!goesOn) return;
    await write(clients, 3);
    const written = await read(clients, first.printed);
    await first[Symbol.asyncDispose]();
    const second = stack.use(await start(unpacked, transport));
    assertEquals(await read(clients, second.printed), written);
  } finally {
    await clients.close();
  }
}
