// What a box does in each phase of `ovid compact`.

import { basename, dirname, join } from "@std/path";
import type { CompactionPass, FailureCount } from "../../../core/contract/compaction.ts";
import { messageOf } from "../../../core/error.ts";
import { describeOwner, entryOfData, groupOf, roleOf } from "../../../core/grid/parts.ts";
import { agentsOf } from "../../../core/grid/grid.ts";
import { reservedBytesOf } from "../../../core/host/disk/free_space.ts";
import { exists, ignoreMissing, isLink } from "../../if_there.ts";
import type { JournalStores } from "../../journal/contract.ts";
import { realFiles, syncNames } from "../../journal/files.ts";
import { freeBytesOf } from "../../journal/reserve.ts";
import { storeOfFile } from "../../store/folder.ts";
import { damagedFileOf } from "../../store/salvage.ts";
import { storeFileOf } from "../../store/store_file.ts";
import type { PhaseReport } from "./protocol.ts";
import type { OperatedBox } from "../service.ts";
import { pause } from "../../../transport/pause.ts";

/** One phase for one client. */
export interface CompactionJob extends OperatedBox {
  readonly signal: AbortSignal;
  /** What the box is doing, for the operator. */
  progress: string;
}

const pollMs = 50;

/** Roughly the most bytes that one slice of a rewrite adds to the new file, including its index. */
const sliceBytesMax = 6_000_000;

/** How long agents may wait without progress. A replica keeps its log for a silent reader for 10 s. */
const stallMsMax = 15_000;

async function rest({ clock, signal }: CompactionJob): Promise<void> {
  await pause(pollMs, signal, clock);
  signal.throwIfAborted();
}

/** Repeats passes over the agents until none waits, or they make no progress. */
export async function runPasses(
  job: CompactionJob,
  phase: Omit<CompactionPass, "waits" | "keeps" | "counts">,
): Promise<PhaseReport> {
  const { host, clock } = job;
  for (let last = { waits: "", at: clock.now() };; await rest(job)) {
    const waits: [text: string, progress: unknown][] = [];
    const kept: PhaseReport["kept"] = [];
    const failures: FailureCount[] = [];
    await job.driver().between((now) =>
      host.compact(now, {
        ...phase,
        waits: (text, progress) => waits.push([text, progress]),
        keeps: (text, until) => kept.push(until === undefined ? { text } : { text, until }),
        counts: (each) => failures.push(each),
      })
    );
    if (String(waits) !== last.waits) last = { waits: String(waits), at: clock.now() };
    const missed = waits.map(([text]) => text);
    if (missed[0] === undefined || clock.now() >= last.at + stallMsMax) {
      return { missed, kept, failures, positions: [...phase.positions] };
    }
    job.progress = missed[0];
  }
}

/** Replaces the journal by a snapshot, and then the file of each store. */
export async function rewriteFiles(job: CompactionJob): Promise<PhaseReport> {
  const { folder, journal } = job.options().journal ?? {};
  const before = await bytesIn(folder);
  await writeSnapshot(job);
  const stores = journal?.stores;
  const missed: string[] = [];
  if (stores !== undefined && folder !== undefined) {
    const failed = new Set<string>();
    for (const name of stores.named) {
      await rewriteStore(job, stores, folder, name).catch((error) => {
        job.signal.throwIfAborted();
        failed.add(name);
        missed.push(`${name}: ${messageOf(error)}`);
      });
    }
    for (const [store, path] of await damagedFilesOf(folder, stores.named)) {
      // The file from before a salvage may have all that is left of a lost row.
      if (failed.has(store)) missed.push(`it keeps ${basename(path)} until its store is sound`);
      else {
        await Deno.remove(path).catch(ignoreMissing);
        await syncNames(realFiles, dirname(path));
      }
    }
    // A snapshot deletes the stores that are out of use, unless a backup reads them.
    const all = (await namesIn(folder)).flatMap((file) => storeOfFile(file) ?? []);
    if (all.some((name) => !stores.named.has(name))) await writeSnapshot(job);
    // A power cut must not bring deleted files back.
    await syncNames(realFiles, folder);
    missed.push(...await unusedLinksIn(folder, stores.named));
  }
  const { grid, box } = job.options();
  const sandboxed = agentsOf(grid, box).filter(({ id }) => job.host.instanceOf(id) === undefined);
  return {
    missed: [...missed, ...await Array.fromAsync(untouchedData(job, folder))],
    kept: sandboxed.map(({ id }) => ({
      text: `${id} runs in a sandbox, and keeps any answers and pending work that it has`,
    })),
    bytes: { before, after: await bytesIn(folder) },
  };
}

/** The files from before a salvage, each with its store. That of a linked store is beside the link's target. */
async function damagedFilesOf(
  folder: string,
  named: ReadonlySet<string>,
): Promise<[store: string, path: string][]> {
  return (await namesIn(folder)).flatMap((file): [string, string][] => {
    const store = /^(store-.*\.sqlite)\.damaged/.exec(file)?.[1];
    if (store !== undefined) return [[store, join(folder, file)]];
    if (!named.has(file) || !isLink(join(folder, file))) return [];
    const path = damagedFileOf(storeFileOf(folder, file));
    return exists(path) ? [[file, path]] : [];
  });
}

/** Describes the symbolic links to data that are out of use after a snapshot. A box deletes nothing through a link. */
async function unusedLinksIn(folder: string, named: ReadonlySet<string>): Promise<string[]> {
  return (await namesIn(folder))
    .filter((name) => /^(journal|snapshot|store)-/.test(name) && !named.has(name))
    .map((name) => join(folder, name))
    .filter(isLink)
    .map((path) =>
      `it no longer uses ${path}, a link to ${Deno.readLinkSync(path)}; delete both yourself`
    );
}

async function writeSnapshot(job: CompactionJob): Promise<void> {
  job.progress = "writing a snapshot";
  let isDone: boolean | undefined;
  job.driver().compact((result) => isDone = result);
  while (isDone === undefined) {
    await rest(job);
    for (const { refusal } of job.host.stored.keys()) if (refusal) throw new Error(refusal);
  }
  if (!isDone) throw new Error("it cannot write a snapshot, as on a full disk; its log says why");
}

async function rewriteStore(
  job: CompactionJob,
  stores: JournalStores,
  folder: string,
  name: string,
): Promise<void> {
  const data = job.host.stored.keys().find(({ store }) => store.name === name);
  if (data?.isStopped) throw new Error("it is damaged; try again once its replica has a new copy");
  const owner = data && job.host.stored.get(data);
  const what = owner === undefined ? name : `the store of ${describeOwner(owner)}`;
  job.progress = `rewriting ${what}`;
  await requireFreeSpace(job, folder, name);
  const { damaged = 0 } = await stores.folder?.rewrite(name, {
    signal: job.signal,
    async onProgress({ rows, total, isComplete, waitsForReader }) {
      job.progress = waitsForReader
        ? `waiting for a backup or another reader of ${what}`
        : `rewriting ${what}: ${rows} of ${Math.max(rows, total)} rows`;
      if (!isComplete) await requireFreeSpace(job, folder, name);
    },
  }) ?? {};
  if (damaged === 0) return;
  throw new Error(
    `its damaged rows (${damaged}) stay as they are. Read "A damaged store" in docs/reference/recovery.md`,
  );
}

/** Aborts a rewrite before the box would have to refuse data, since the new file's size is not known beforehand. */
async function requireFreeSpace(
  { options }: CompactionJob,
  folder: string,
  store: string,
): Promise<void> {
  const draftFolder = dirname(storeFileOf(folder, store));
  const [freeBytes, dataBytes] = await Promise.all([freeBytesOf(draftFolder), bytesIn(folder)]);
  const { snapshotBytes = 0, bytesSinceSnapshot = 0 } = options().journal?.journal ?? {};
  const owedBytes = sliceBytesMax + snapshotBytes + bytesSinceSnapshot;
  if (freeBytes >= reservedBytesOf({ freeBytes, dataBytes, owedBytes })) return;
  throw new Error("the disk has too little room for a copy of it; free some room, and try again");
}

/** Describes the data that the box cannot change, or that only an operator may delete. */
async function* untouchedData(
  { host, driver }: CompactionJob,
  folder: string | undefined,
): AsyncGenerator<string> {
  for (const agent of new Set(driver().kept.values().map(entryOfData))) {
    yield `it keeps the data of ${agent}, which it does not run`;
  }
  for (const agent of host.agents) {
    const instance = host.instanceOf(agent);
    if (instance === undefined) continue;
    if (roleOf(instance.entry.type) === "former") {
      yield `it keeps the data that ${
        groupOf(agent)
      } had before it got "boxes"; apply a grid without its "box"`;
    } else if (
      host.hasEnded(agent) &&
      (instance.definition.system?.compact ?? instance.definition.derived?.keptData ??
        instance.ledger)
    ) {
      yield `${agent} has ended, and keeps its log and its answers; restart the box`;
    }
  }
  const aside = folder && join(dirname(folder), "set-aside");
  if ((await namesIn(aside)).length > 0) {
    yield `it has set data aside in ${aside}; delete them yourself`;
  }
}

async function namesIn(folder: string | undefined): Promise<string[]> {
  if (folder === undefined) return [];
  return await Array.fromAsync(Deno.readDir(folder), ({ name }) => name).catch(ignoreMissing) ?? [];
}

async function bytesIn(folder: string | undefined): Promise<number> {
  if (folder === undefined) return 0;
  const stat = (name: string) => Deno.stat(join(folder, name)).catch(ignoreMissing);
  const files = await Promise.all((await namesIn(folder)).map(stat));
  return files.reduce((sum, file) => sum + (file?.size ?? 0), 0);
}
