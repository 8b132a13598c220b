// Saves all of Gobby's keys to a file and restores them. The file has a line of JSON with the
// revision, and one line for each key.

import { z } from "zod";
import { type KeyEntry, keyEntry } from "../../agents/gobby/machine/event.ts";
import type { TransactionStep } from "../../agents/gobby/machine/operation.ts";
import { wholeStore } from "../../agents/gobby/machine/recipe_keys.ts";
import { formatVersions, validateFormatVersion } from "../../box/journal/markers.ts";
import type { GobbyClient } from "../../client/gobby.ts";
import type { GobbyOptions } from "../../client/gobby_options.ts";
import { messageOf } from "../../core/error.ts";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import { jsonLength, lengths } from "../../core/data/lengths.ts";
import { describeIssues, type Schema, validate } from "../../core/schema/schema.ts";
import { describeFileError, readBytes, writeData } from "../shell/files.ts";

const header = z.strictObject({
  gobby: z.literal(formatVersions.gobby),
  revision: z.int().min(0),
  keys: z.int().min(0),
});

/** The limits of one transaction of a restore, so that it fits in one revision with its events. */
const stepsMax = 100;
const charactersMax = Math.floor(lengths.page / 2);

/** Writes all keys to a file, as they were at one revision. */
export async function snapshot(
  gobby: GobbyClient,
  file: string,
  options: GobbyOptions = {},
): Promise<{ revision: number; keys: number }> {
  const { entries, revision } = await readAll(gobby, options);
  const sorted = [...entries.values()].sort((a, b) => a.key < b.key ? -1 : 1);
  const lines = [{ gobby: formatVersions.gobby, revision, keys: sorted.length }, ...sorted];
  await writeData(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return { revision, keys: sorted.length };
}

/**
 * Reads all keys page by page. After each page it applies the events since the previous page, so
 * that all entries are at the latest page's revision. Applying them only at the end could fail,
 * since a busy store keeps a short history.
 */
async function readAll(
  gobby: GobbyClient,
  options: GobbyOptions,
): Promise<{ entries: Map<string, KeyEntry>; revision: number }> {
  const entries = new Map<string, KeyEntry>();
  let known: number | undefined;
  let last: KeyEntry | undefined;
  while (true) {
    const after = last === undefined ? {} : { after: last.key };
    const { more, revision, ...page } = await gobby.range(wholeStore, { ...options, ...after });
    for (const entry of page.entries) entries.set(entry.key, entry);
    last = page.entries.at(-1) ?? last;
    await replay(gobby, entries, { ...options, from: (known ?? revision) + 1, to: revision });
    known = revision;
    if (!more) return { entries, revision };
  }
}

async function replay(
  gobby: GobbyClient,
  entries: Map<string, KeyEntry>,
  { from, to, ...options }: GobbyOptions & { readonly from: number; readonly to: number },
): Promise<void> {
  const target = { kind: "all" } as const;
  while (from <= to) {
    const { events, next } = await gobby.events(target, from, options);
    for (const event of events) {
      if (event.revision > to) return;
      // A page that was read after the event is newer.
      if (event.kind === "keyStored") {
        const known = entries.get(event.entry.key)?.modifyRevision ?? 0;
        if (known < event.revision) entries.set(event.entry.key, event.entry);
      } else if (event.kind === "keyDeleted") {
        const known = entries.get(event.key)?.modifyRevision ?? 0;
        if (known < event.revision) entries.delete(event.key);
      }
    }
    from = next;
  }
}

/**
 * Puts all keys of a file again, except those of sessions, which have ended. The whole file is read
 * before anything is written. Revisions and tokens continue above those of the snapshot. Those that
 * the lost store issued after the snapshot are not reused either, since the revisions of a new
 * store start with its date.
 */
export async function restore(
  gobby: GobbyClient,
  file: string,
  { force, ...options }: GobbyOptions & { readonly force: boolean },
): Promise<{ put: number; left: number }> {
  const cannot = `Cannot restore ${JSON.stringify(file)}`;
  const text = await readBytes(file).then((bytes) => decodeSavedText(bytes, file)).catch(
    (error) => {
      throw new Error(`${cannot}: ${describeFileError(error)}`);
    },
  );
  const entries = readEntries(text, file);
  const { revision } = header.parse(JSON.parse(text.split("\n", 1)[0] ?? ""));
  const { count } = await gobby.range({ prefix: "" }, { ...options, limit: 1 });
  if (count > 0 && !force) {
    throw new Error(
      `${cannot}: the store has ${count} keys; --force puts those of the file over them`,
    );
  }
  const kept = entries.filter(({ session }) => session === null);
  await gobby.raise(revision, options);
  for (const steps of batchesOf(kept)) await gobby.transaction({ then: steps }, options);
  return { put: kept.length, left: entries.length - kept.length };
}

/**
 * Parses the keys in a file's text.
 *
 * @throws {SyntaxError} if {@linkcode snapshot} did not write it; the message names the line.
 */
export function readEntries(text: string, file: string): KeyEntry[] {
  const [first = "", ...lines] = text.trimEnd().split("\n");
  const refuse = (problem: string): never => {
    throw new SyntaxError(`Cannot restore ${JSON.stringify(file)}: ${problem}`);
  };
  const readLine = <T>(schema: Schema<T>, line: string, number: number): T => {
    let value: unknown;
    try {
      value = JSON.parse(line);
    } catch (error) {
      return refuse(`line ${number} is not JSON: ${messageOf(error)}`);
    }
    const verdict = validate(schema, value);
    return verdict.ok ? verdict.value : refuse(`line ${number}: ${describeIssues(verdict.issues)}`);
  };
  // Check the version alone first, since a newer header may have any other fields.
  const { gobby: version } = readLine(z.object({ gobby: z.int() }), first, 1);
  const problem = validateFormatVersion("gobby", version);
  if (problem !== undefined) refuse(`line 1: ${problem}`);
  const { keys } = readLine(header, first, 1);
  if (lines.length !== keys) refuse(`it has ${lines.length} keys, expected ${keys}`);
  return lines.map((line, index) => readLine(keyEntry, line, index + 2));
}

function* batchesOf(entries: readonly KeyEntry[]): Generator<TransactionStep[]> {
  let steps: TransactionStep[] = [];
  let characters = 0;
  for (const { key, value, ttlMs } of entries) {
    const step = { kind: "put", key, value, ...ttlMs === null ? {} : { ttlMs } } as const;
    const more = jsonLength(step);
    if (steps.length >= stepsMax || (steps.length > 0 && characters + more > charactersMax)) {
      yield steps;
      steps = [];
      characters = 0;
    }
    steps.push(step);
    characters += more;
  }
  if (steps.length > 0) yield steps;
}
