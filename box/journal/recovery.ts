// Reads a journal's folder when a box starts, cuts a torn tail, and removes what a crash has left. It also holds the file
// operations that a running journal shares with recovery.

import { join } from "@std/path";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, OvidError } from "../../core/error.ts";
import { encodeJournalHeader, type JournalHeader } from "../../core/host/journal/journal_format.ts";
import type { AgentId } from "../../core/id.ts";
import { StoreFolder, storeOfFile, viewStore } from "../store/folder.ts";
import type { OpenedJournal, Repair } from "./contract.ts";
import { attempt, type JournalFile, type JournalFiles, syncNames } from "./files.ts";
import { corrupt, FolderReader, journalPath, type Reading, snapshotPath } from "./reading.ts";

/** The journal of one generation, and how much of it is synced. */
export interface JournalPart {
  readonly generation: number;
  readonly path: string;
  bytes: number;
}

/** What {@linkcode recover} found, ready for appending. */
export interface Recovered {
  /** What the caller of `openJournal` is told. */
  readonly findings: Omit<OpenedJournal, "journal">;
  readonly stores: StoreFolder;
  /** The stores that the snapshot names. */
  readonly named: ReadonlySet<string>;
  /** The last journal of `chain`, open for writing. */
  readonly file: JournalFile;
  /** The journals since the snapshot, ascending; more than one after a compaction that did not finish. */
  readonly chain: readonly JournalPart[];
  /** The generation of the snapshot; undefined before the first one. */
  readonly base: number | undefined;
  /** The snapshot's size; 0 before the first one. */
  readonly snapshotBytes: number;
  readonly nextSequence: number;
}

const namePattern = /^(journal|snapshot)-([1-9][0-9]{0,14})(\.tmp)?$/;

/** Writes all of `bytes` at `offset`, in as many writes as the system needs. */
export async function writeAll(
  file: JournalFile,
  path: string,
  bytes: Uint8Array<ArrayBuffer>,
  offset: number,
): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const rest = done === 0 ? bytes : bytes.subarray(done);
    const written = await attempt("write", path, () => file.write(rest, offset + done));
    if (written <= 0) {
      throw new Error(`Cannot write "${path}": ${rest.length} bytes are left, and none is taken`);
    }
    done += written;
  }
}

/** Syncs a file that was written under `path` plus ".tmp", then renames it to `path`, durably. */
export async function giveName(
  files: JournalFiles,
  folder: string,
  file: JournalFile,
  path: string,
): Promise<void> {
  const temporary = `${path}.tmp`;
  await attempt("sync", temporary, () => file.sync());
  await attempt("rename", temporary, () => files.rename(temporary, path));
  await attempt("sync", folder, () => syncNames(files, folder));
}

/** Creates the journal of a new generation, atomically and durably, open for writing behind its header. */
export async function createJournal(
  files: JournalFiles,
  folder: string,
  header: JournalHeader,
): Promise<{ readonly file: JournalFile; readonly bytes: number }> {
  const bytes = encodeJournalHeader(header);
  const path = journalPath(folder, header.generation);
  const temporary = `${path}.tmp`;
  const file = await attempt("create", temporary, () => files.open(temporary, "new"));
  try {
    await writeAll(file, temporary, bytes, 0);
    await giveName(files, folder, file, path);
    return { file, bytes: bytes.length };
  } catch (error) {
    file.close();
    throw error;
  }
}

/** What a journal that is in use has of an agent. Only the synced parts are read, and they must be whole. */
export async function readSynced(
  reader: FolderReader,
  base: number | undefined,
  chain: readonly JournalPart[],
): Promise<void> {
  if (base !== undefined) await reader.readSnapshot(base);
  for (const { generation, path, bytes } of chain) {
    const { torn, validBytes } = await reader.readJournal(generation, bytes);
    if (validBytes === bytes) continue;
    const reason = torn?.reason ?? `found the end, expected ${bytes} bytes`;
    throw corrupt(path, { offset: validBytes, reason });
  }
}

/** The generations and names of the journal files in a folder; other files are ignored. */
interface Listing {
  readonly journals: readonly number[];
  readonly snapshots: readonly number[];
  readonly temporary: readonly string[];
  /** The files of stores. */
  readonly stores: readonly string[];
}

async function list(files: JournalFiles, folder: string): Promise<Listing> {
  const names = await attempt("list", folder, () => files.list(folder));
  const generationsOf = (kind: string) =>
    names.flatMap((name) => {
      const [, own, generation, suffix] = namePattern.exec(name) ?? [];
      return own === kind && suffix === undefined ? Number(generation) : [];
    }).sort((a, b) => a - b);
  return {
    journals: generationsOf("journal"),
    snapshots: generationsOf("snapshot"),
    temporary: names.filter((name) => namePattern.test(name) && name.endsWith(".tmp")),
    stores: names.filter(storeOfFile),
  };
}

/** The journals since the newest snapshot, or since the first journal. None may be missing. */
function chainOf(folder: string, { journals, snapshots, stores }: Listing): readonly number[] {
  const first = snapshots.at(-1) ?? 1;
  const chain = journals.filter((generation) => generation >= first);
  const missing = chain.findIndex((generation, i) => generation !== first + i);
  if (missing >= 0 || chain.length === 0) {
    const names = [
      ...journals.map((generation) => `journal-${generation}`),
      ...snapshots.map((generation) => `snapshot-${generation}`),
      ...stores,
    ];
    throw new OvidError(
      "journal.corrupt",
      `Cannot read the journal in "${folder}": found ${names.join(", ")}, ` +
        `expected journal-${first + Math.max(0, missing)} too`,
    );
  }
  return chain;
}

/** Reads the newest snapshot and its journals. All but the last must be whole, and each must continue where the previous one ends. */
async function readAll(reader: FolderReader, folder: string, found: Listing) {
  const generations = chainOf(folder, found);
  const base = found.snapshots.at(-1);
  const snapshot = base === undefined ? undefined : await reader.readSnapshot(base);
  const mended = base !== undefined && snapshot?.isMended ? [snapshotPath(folder, base)] : [];
  const chain: JournalPart[] = [];
  let last: Reading | undefined;
  for (const generation of generations) {
    const path = journalPath(folder, generation);
    const journal = await reader.readJournal(generation);
    // The next journal starts only when this one is whole and synced. Unsynced bytes may follow its last group.
    if (last !== undefined && journal.header.sequence !== last.nextSequence) {
      if (last.torn !== undefined) {
        const reason =
          `${last.torn.reason}; journal-${generation} follows, so this is no torn tail`;
        throw corrupt(journalPath(folder, generation - 1), { offset: last.torn.offset, reason });
      }
      const reason = `found sequence ${journal.header.sequence}, expected ${last.nextSequence}, ` +
        `with which journal-${generation - 1} ends`;
      throw corrupt(path, { offset: 0, reason });
    }
    chain.push({ generation, path, bytes: journal.validBytes });
    for (const offset of journal.mended) mended.push(`${path} at byte ${offset}`);
    last = journal;
  }
  assert(last !== undefined, "a chain has a journal");
  return { base, snapshotBytes: snapshot?.bytes ?? 0, chain, last, mended };
}

/** Truncates the last journal of a chain behind its data, and makes its last group durable. */
async function repair(file: JournalFile, path: string, last: Reading): Promise<Repair | undefined> {
  const { torn, validBytes, lastGroup, lastBytes, fileBytes } = last;
  await attempt("truncate", path, () => file.truncate(torn === undefined ? fileBytes : validBytes));
  // What we read may be in memory only: a killed process may not have synced it, and the system reports a failed sync
  // once and then forgets it. Writing it again makes the next sync cover it or report the error again.
  await writeAll(file, path, lastBytes, lastGroup);
  await attempt("sync", path, () => file.sync());
  return torn &&
    { file: path, offset: torn.offset, bytes: fileBytes - torn.offset, reason: torn.reason };
}

/** A killed process may not have synced a store's last transaction, whose records the next snapshot drops. */
async function syncStoreLog(files: JournalFiles, path: string): Promise<void> {
  // A closed store has no log, and one that cannot be opened is the trouble of its agent alone.
  const log = await files.open(path, "existing").catch(() => undefined);
  if (log !== undefined) await attempt("sync", path, () => log.sync()).finally(() => log.close());
}

/**
 * What a folder holds for each agent. Changes nothing and takes no lock.
 *
 * @param open Long images are read when they are needed. With this, that works also if their box goes on meanwhile.
 * @throws {OvidError} `journal.corrupt`
 */
export async function readData(
  files: JournalFiles,
  folder: string,
  open?: DisposableStack,
): Promise<ReadonlyMap<AgentId, DurableImage>> {
  const reader = new FolderReader(files, folder, { open });
  await readAll(reader, folder, await list(files, folder));
  return reader.images({ view: (name) => viewStore(folder, name) }, true);
}

/**
 * Reads what the folder holds. Changes the folder only if everything in it is valid.
 *
 * @throws {OvidError} `journal.corrupt`
 */
export async function recover(
  files: JournalFiles,
  folder: string,
  streams: boolean,
): Promise<Recovered> {
  let found = await list(files, folder);
  const isNew = found.journals.length + found.snapshots.length + found.stores.length === 0;
  if (isNew) {
    const { file } = await createJournal(files, folder, { generation: 1, sequence: 1 });
    file.close();
    found = await list(files, folder);
  }
  const reader = new FolderReader(files, folder);
  const { base, snapshotBytes, chain, last, mended } = await readAll(reader, folder, found);
  const { named } = reader;
  const stores = new StoreFolder(folder);
  const images = reader.images(stores, streams);

  const path = journalPath(folder, last.header.generation);
  const file = await attempt("open", path, () => files.open(path, "existing"));
  try {
    const repaired = await repair(file, path, last);
    for (const store of named) await syncStoreLog(files, join(folder, `${store}-wal`));
    // Before anything is removed, the names of the files that replace it must be durable.
    const syncsFolder = await attempt("sync", folder, () => syncNames(files, folder));
    for (const path of useless(folder, found, base, named)) {
      await attempt("remove", path, () => files.remove(path));
    }
    const findings = { folder, isNew, images, repaired, mended, syncsFolder };
    const { nextSequence } = last;
    return { findings, stores, named, file, chain, base, snapshotBytes, nextSequence };
  } catch (error) {
    file.close();
    throw error;
  }
}

/** What a crash left of a compaction: temporary files, generations older than the snapshot, and stores that it does not name. */
function useless(
  folder: string,
  found: Listing,
  base: number | undefined,
  named: ReadonlySet<string>,
): readonly string[] {
  const old = (generation: number) => generation < (base ?? 1);
  return [
    ...found.temporary.map((name) => join(folder, name)),
    ...found.stores.filter((name) => !named.has(storeOfFile(name) ?? "")).map((name) =>
      join(folder, name)
    ),
    ...found.journals.filter(old).map((generation) => journalPath(folder, generation)),
    ...found.snapshots.filter(old).map((generation) => snapshotPath(folder, generation)),
  ];
}
