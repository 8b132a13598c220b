// Lets the releases write the files in data/, with their own boxes, clients and machines:
//
//   deno run -A tests/releases/data_write.ts SOURCE_OF_dc2de9db SOURCE_OF_3777d019
//   deno run -A tests/releases/data_write.ts --release VERSION SOURCE          (any later release)
//
// `git archive` gives the sources. Run it only to add data: what is there stands for what users have.

// deno-lint-ignore-file no-explicit-any

import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import { freePorts } from "../ports.ts";
import { eventually } from "../eventually.ts";
import { type Files, readFiles, writeArchive, writeFiles } from "./data_archive.ts";
import { connect, digestOfDurable, gridOf, read, type Site, write } from "./data_grid.ts";
import { writeMachineLogs } from "./data_machine_logs.ts";

const later = Deno.args[0] === "--release" ? Deno.args[1] : undefined;
const [first = "", second = ""] = later === undefined ? Deno.args.map((path) => resolve(path)) : [];
const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
const load = (source: string, path: string) => import(toFileUrl(join(source, path)).href);

interface Run {
  readonly source: string;
  readonly site: Site;
  /** The data with which the boxes start; without them, the grid is new. */
  readonly files?: Files;
  /** Which round to write; 0 only reads. */
  readonly round: number;
  /** Whether the boxes write a snapshot first, and are backed up at the end. */
  readonly fill?: boolean;
}

/** Runs a grid, and kills it. Returns its data, and what its clients saw last. */
async function run({ source, site, files, round, fill = false }: Run) {
  const folder = await Deno.makeTempDir({ prefix: "ovid-release-" });
  const data = join(folder, ".ovid", "grid");
  for (const name of ["data_scribe.ts", "data_votes.ts"]) {
    await Deno.copyFile(fromFileUrl(new URL(name, import.meta.url)), join(folder, name));
  }
  await Deno.writeTextFile(
    join(folder, "grid.json"),
    JSON.stringify(gridOf(site, { round, fill })),
  );
  writeFiles(data, files ?? {});
  const ovid = (...args: string[]) =>
    new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "-A",
        "--no-check",
        "-c",
        join(source, "deno.json"),
        join(source, "cli/main.ts"),
        ...args,
      ],
      ...{ cwd: folder, stdin: "piped", stdout: "piped" },
    }).spawn();
  const children = boxes.map((box) => ovid("box", "grid.json", box, ...files ? [] : ["--new"]));
  let printed = "";
  const print = new WritableStream({ write: (text: string) => void (printed += text) });
  void children[0]?.stdout.pipeThrough(new TextDecoderStream()).pipeTo(print);
  try {
    // The clients are never closed: that would free their locks.
    const clients = connect(await load(source, "client/mod.ts"), site);
    const count = (name: RegExp) =>
      Object.keys(listed(data)).filter((path) => name.test(path)).length;
    await clients.gobby.status();
    if (fill) {
      await eventually("snapshots", () => count(/snapshot-2$/) === 3 && count(/journal-1$/) === 0);
    }
    if (round > 0) await write(clients, round);
    const expected = await read(
      clients,
      () => eventually("a report", () => /report .*\n/.test(printed)).then(() => printed),
    );
    const isBackedUp = fill && site.hasVotes &&
      (await ovid("backup", "grid.json", "backup").status).success;
    await kill(children);
    const backup = isBackedUp ? readFiles(join(folder, "backup")) : undefined;
    const stored = readFiles(data);
    return { site, files: stored, expected, backup, replayed: await replayAll(source, site, data) };
  } finally {
    await kill(children);
    await Deno.remove(folder, { recursive: true });
  }
}

/** Some may have ended already. */
async function kill(children: readonly Deno.ChildProcess[]): Promise<void> {
  await Promise.allSettled(children.map((child) => Promise.try(() => child.kill("SIGKILL"))));
  await Promise.all(children.map((child) => child.status));
}

function listed(data: string): Record<string, true> {
  const names = (path: string) =>
    Array.from(Deno.readDirSync(path), ({ name }) => join(path, name));
  const folders = names(data).filter((path) => Deno.statSync(path).isDirectory);
  return Object.fromEntries(
    folders.flatMap((box) => names(join(box, "journal"))).map((path) => [path, true]),
  );
}

/** The version of each built-in agent that has data, and the state that the release itself makes of them. */
async function replayAll(source: string, site: Site, data: string) {
  const { builtIns } = await load(source, "agents/registry.ts");
  const { openJournal } = await load(
    source,
    source === first ? "box/journal.ts" : "box/journal/journal.ts",
  );
  const { decodeData } = await load(source, later ? "core/data/data.ts" : "core/data.ts");
  const grid: any = gridOf(site);
  const replayed: Record<string, { version: number; digest: string }> = {};
  for (const { name } of [...Deno.readDirSync(data)].filter(({ isDirectory }) => isDirectory)) {
    const { journal, images } = await openJournal(join(data, name, "journal"));
    await journal.close();
    for (const [id, { snapshot, records }] of images) {
      const definition = builtIns.get(grid[id]?.type);
      if (definition === undefined) continue;
      const durable = snapshot === undefined
        ? definition.durable(definition.attrs["~standard"].validate(grid[id].attrs).value)
        : decodeData([snapshot.durable].flat().join(""));
      for (const record of records) definition.apply(durable, JSON.parse(record));
      replayed[id] = { version: definition.version, digest: digestOfDurable(durable) };
    }
  }
  return replayed;
}

async function keep(name: string, options: Run) {
  const { backup, ...stored } = await run(options);
  writeArchive(name, stored);
  console.log(`wrote ${name}`);
  return { backup, ...stored };
}

/** A journal, a snapshot with a journal, and a backup of these. */
async function writeRelease(release: string, source: string): Promise<void> {
  const grid = { source, site: { boxes, hasVotes: true } };
  const { files } = await keep(`${release}_journal`, { ...grid, round: 1 });
  const filled = { ...grid, files, round: 2, fill: true };
  const { backup, site, expected } = await keep(`${release}_snapshot`, filled);
  writeArchive(`${release}_backup`, { site, expected, files: backup });
}

if (later !== undefined) {
  await writeRelease(later, resolve(Deno.args[2] ?? ""));
  Deno.exit(0);
}

const older = { source: first, site: { boxes, hasVotes: false } };

const journal = await keep("dc2de9db_journal", { ...older, round: 1 });
await keep("dc2de9db_snapshot", { ...older, files: journal.files, round: 2, fill: true });

await writeRelease("3777d019", second);

// The second release on the data of the first. From a snapshot it loses nothing, and from a journal it does.
const both = { ...older, source: second };
const whole = await run({ ...older, files: journal.files, round: 0, fill: true });
await keep("both_continued", { ...both, files: whole.files, round: 2 });
const looked = await run({ ...both, files: journal.files, round: 0 });
writeArchive("both_only_read", {
  site: both.site,
  files: looked.files,
  expected: journal.expected,
  lost: looked.expected,
});
const forked = await run({ ...both, files: journal.files, round: 2 });
writeArchive("both_forked", { site: both.site, files: forked.files });

await writeMachineLogs("dc2de9db", first, 1);
await writeMachineLogs("3777d019", second, 2);
Deno.exit(0);
