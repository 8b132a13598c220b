// Finds the *legacy agents* of a grid: those that release 0.1.0 ran last. They keep its rules unless their entries have
// `compatibility`. No release has stored its number, so a box looks once for traces of a later one, and keeps the result
// in its grid record. The names cover the whole grid, so that a box without data can take them from any other.

import { dirname, join } from "@std/path";
import { parseGrid } from "../../core/config/parse.ts";
import type { Services } from "../../core/config/composite.ts";
import { gatewayType } from "../../core/grid/gateway.ts";
import { type Grid, ownNameOf } from "../../core/grid/grid.ts";
import { replicaPartOf, roleOf, wholeType } from "../../core/grid/parts.ts";
import { piecesOf, recordsOf } from "../../core/host/records/image.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { exists, namesIn, textIfThere } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import { decodeWriter, type Manifest, readWriters } from "../../box/journal/manifest_file.ts";
import { readData } from "../../box/journal/recovery.ts";
import { reserveName } from "../../box/journal/reserve.ts";
import { builtInTypes } from "../../box/start/built_ins.ts";
import { markerName, markerText } from "../backup/checksums.ts";
import { journalsIn, recordsIn } from "../offline/journals.ts";

/** The present grid file, whose composites expand the version that ran last. */
interface PresentFile {
  readonly grid: Grid;
  readonly written?: { readonly draft: { readonly services?: Services } } | undefined;
}

/**
 * The legacy agents by the journal of one box; undefined if it has no data that could tell.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export async function findLegacyAgents(
  journal: string,
  { grid, written }: PresentFile,
): Promise<readonly string[] | undefined> {
  const record = readGridRecord(journal);
  if (record?.legacyAgents ?? record?.emptyStart) return record.legacyAgents;
  if (!namesIn(journal).some((name) => /^journal-\d+$/.test(name))) return undefined;
  const services = written?.draft.services;
  const last = record && parseGrid(record.version.text, grid.file, { services });
  const entries = [...(last?.grid ?? grid).agents.values()];
  const plugins = entries.filter(({ type }) => !builtInTypes.includes(wholeType(type)));
  if (plugins.length === 0) return undefined;
  const writers = readWriters(journal);
  if (hasLaterFiles(journal, writers)) {
    return plugins.some(({ id }) => id in writers) ? [] : undefined;
  }
  const images = await readData(realFiles, journal);
  if (images.entries().some(([id, image]) => replicaPartOf(id) && hasFormat5(image))) return [];
  if (!plugins.some(({ id }) => images.has(id))) return undefined;
  const legacy = [
    ...plugins.filter(({ type }) => [undefined, "executor"].includes(roleOf(type))),
    ...entries.filter(({ type }) => type === gatewayType),
  ];
  return [...new Set(legacy.map(ownNameOf))];
}

/** The legacy agents of a backup or of the folder of a grid: those that a box has recorded, or else that all data show. */
export async function legacyAgentsIn(
  folder: string,
  file: PresentFile,
): Promise<readonly string[]> {
  const recorded = recordsIn(folder).find(({ legacyAgents }) => legacyAgents?.length)?.legacyAgents;
  if (recorded !== undefined) return recorded;
  let agreed: readonly string[] | undefined;
  for (const journal of journalsIn(folder)) {
    const found = await findLegacyAgents(journal, file);
    agreed = found?.filter((name) => agreed?.includes(name) ?? true) ?? agreed;
  }
  return agreed ?? [];
}

/** Since 0.2.0, a box keeps a reserve, its backup has version 2, and its manifest names formats. */
function hasLaterFiles(journal: string, writers: Manifest): boolean {
  const box = dirname(journal);
  const marker = textIfThere(join(dirname(box), markerName));
  return exists(join(box, reserveName)) || marker === markerText(2) ||
    Object.values(writers).some((writer) => decodeWriter(writer).format !== undefined);
}

/** Searches the text of a replica's log and checkpoint. To execute them would take the agent's code, which may fail. */
function hasFormat5(image: DurableImage): boolean {
  const field = '"numbered":{"format":';
  let text = "";
  for (const piece of piecesOf(image)) {
    text = text.slice(-field.length) + piece;
    if (text.includes(field)) return true;
  }
  return recordsOf(image).some((record) => record.includes('{"kind":"format","format":'));
}

/** Gives the rules of 0.1 to the legacy agents whose entries choose none. The remark asks the user to write that down. */
export function withLegacyRules(
  grid: Grid,
  legacyAgents: readonly string[] = [],
): { readonly grid: Grid; readonly legacyRemark: string | undefined } {
  const entries = [...grid.agents.values()].filter((entry) =>
    entry.compatibility === undefined && legacyAgents.includes(ownNameOf(entry))
  );
  if (entries.length === 0) return { grid, legacyRemark: undefined };
  const agents = new Map(grid.agents);
  for (const entry of entries) agents.set(entry.id, { ...entry, compatibility: "0.1" });
  const names = [...new Set(entries.map(ownNameOf))].join(", ");
  const legacyRemark = `keeps the rules of Ovid 0.1 for ${names}: ` +
    'write "compatibility": "0.1" into each of these entries, so that simulations follow them too';
  return { grid: { ...grid, agents }, legacyRemark };
}
