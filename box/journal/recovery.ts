// Reads a journal's folder when a box starts, cuts a torn tail, and removes what a crash has left. It also holds the file
// operations that a running journal shares with recovery.

import { join } from "@std/path";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, OvidError } from "../../core/error.ts";
import { encodeJournalHeader, type JournalHeader } from "../../core/host/journal/journal_format.ts";
import type { AgentId } from "../../core/id.ts";
import { removeDraft } from "../store/draft.ts";
import { StoreFolder, storeOfFile, viewStore } from "../store/folder.ts";
import { storeFileOf } from "../store/store_file.ts";
import type { OpenedJournal, Repair } from "./contract.ts";
import { attempt, type JournalFile, type JournalFiles, syncNames, writeAll } from "./files.ts";
import {
  corrupt,
  FolderReader,
  journalPath,
  type JournalReading,
  snapshotPath,
} from "./reading.ts";
import { secureStoreLog } from "./store_logs.ts";

/** The journal of one generation, and how much of it is synced. */
export interface JournalPart {
  readonly generation: number;
  readonly path: string;
  bytes: number;
}

/** What {@linkcode recover} found, ready for appending. */
export interface Recovered {
  /** The findings that `openJournal` returns to its caller. */
  readonly findings: Omit<OpenedJournal, "journal">;
  readonly stores: StoreFolder;
  /** The stores that the snapshot refers to. */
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

/** Creates a new generation's journal, atomically and durably, and leaves it open for writing. */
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

/** Reads an open journal into `reader`. Only the synced parts are read, and they must be intact. */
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

/** Whether a file of a journal's folder has data of agents. */
export const isDataFile = (name: string): boolean =>
  (namePattern.test(name) && !name.endsWith(".tmp")) || storeOfFile(name) !== undefined;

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
  let last: JournalReading | undefined;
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

/** Cuts the torn tail or the padding off the last journal, and makes its last group durable. */
async function repair(
  file: JournalFile,
  path: string,
  last: JournalReading,
): Promise<Repair | undefined> {
  const { torn, validBytes, lastGroup, lastBytes, fileBytes } = last;
  await attempt("truncate", path, () => file.truncate(torn === undefined ? fileBytes : validBytes));
  // The last group may be only in the page cache: a killed process may not have synced it, and the
  // system reports a failed sync only once. Rewriting the group makes the next sync cover it.
  await writeAll(file, path, lastBytes, lastGroup);
  await attempt("sync", path, () => file.sync());
  return torn &&
    { file: path, offset: torn.offset, bytes: fileBytes - torn.offset, reason: torn.reason };
}

/**
 * Reads each agent's data in a folder. Changes nothing, and does not lock the folder.
 *
 * @param open Keeps the files open, so that large images can still be streamed while their box
 * runs.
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
    for (const store of named) {
      const path = storeFileOf(folder, store);
      await secureStoreLog(files, path);
      // The draft of a linked store is beside the link's target, where no listing finds it.
      if (path !== join(folder, store)) {
        await attempt("remove the draft of", path, () => removeDraft(path));
      }
    }
    // Old files may be removed only once the names of their replacements are durable.
    const syncsFolder = await attempt("sync", folder, () => syncNames(files, folder));
    for (const path of leftoversIn(folder, found, base, named)) {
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

/** What a crash leaves: temporary files, superseded generations, and unreferenced stores. */
function leftoversIn(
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
