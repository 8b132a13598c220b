// Keeps code away from data that it would misread (core/meaning/misreading.ts). The manifest has what the data of each
// agent were written under, so that travels with every backup and every copy of the folder.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { OvidError } from "../../core/error.ts";
import { type AgentEntry, agentsOf, byPresentNames } from "../../core/grid/grid.ts";
import { entryOfData, groupOf, roleOf, wholeType } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import { meaningOf, type Meanings, withMeaning } from "../../core/meaning/meaning.ts";
import { suspicionsOf } from "../../core/meaning/misreading.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { realFiles } from "./files.ts";
import { readGridRecord } from "./grid_record.ts";
import { amendManifest, type ManifestOptions, readManifest } from "./manifest.ts";
import type { Writer } from "./manifest_file.ts";
import { readData } from "./recovery.ts";

type Code = Omit<ManifestOptions, "images">;
type Definitions = Code["definitions"];

/** The definition whose states and pending work an agent or a part stores; undefined if it stores none. */
export function ownerOf(
  { type }: AgentEntry,
  definitions: Definitions,
): AgentDefinition | undefined {
  const stores = [undefined, "replica", "former"].includes(roleOf(type));
  return stores && definitions.has(type) ? definitions.get(wholeType(type)) : undefined;
}

/** The name that the grid file has for the agent of these data. */
export const agentNameOf = ({ id, type }: AgentEntry): string =>
  roleOf(type) === "former" ? groupOf(id) : entryOfData(id);

/** The data of one agent or replica, and the folder whose manifest has `writer`. */
export interface Written {
  readonly folder: string;
  readonly writer: Writer | undefined;
  readonly image: () => Promise<DurableImage | undefined>;
}

/** Why the code of an agent would misread its data, and what to do; undefined if it reads them right. */
export async function findMisreading(
  entry: AgentEntry,
  definitions: Definitions,
  written: Written,
): Promise<string | undefined> {
  const agent = ownerOf(entry, definitions);
  if (agent === undefined || written.writer === undefined) return undefined;
  const stored = written.writer.meanings ?? await keyOfFormat7(entry, definitions, written);
  const suspicions = suspicionsOf(stored, meaningOf(agent));
  const image = suspicions.length === 0 ? undefined : await written.image();
  if (image === undefined) return undefined;
  const { confirmed } = await import("../../agents/misreading.ts");
  return confirmed(suspicions, entry, definitions, image)?.text;
}

/** 0.6.0 has stored only `keyedBy`, in the grid record. This is empty unless that has changed. */
async function keyOfFormat7(
  entry: AgentEntry,
  definitions: Definitions,
  written: Written,
): Promise<Meanings> {
  const keyedBy = readGridRecord(written.folder)?.keyedBy?.[agentNameOf(entry)];
  if (typeof keyedBy !== "string" || keyedBy === ownerOf(entry, definitions)?.keyedBy) return [];
  const version = await storedVersionOf(entry, definitions, written);
  return version === undefined ? [] : [{ version, keyedBy }];
}

/** The version of the agent's code that last ran on these data. */
export async function storedVersionOf(
  entry: AgentEntry,
  definitions: Definitions,
  written: Written,
): Promise<number | undefined> {
  if (roleOf(entry.type) !== "replica") {
    return written.writer?.meanings?.at(-1)?.version ?? written.writer?.version;
  }
  const { groupVersionOf } = await import("../../agents/misreading.ts");
  const image = await written.image();
  return image && groupVersionOf(entry, definitions, image);
}

/**
 * Checks the code of a box against the data in its folder, and changes nothing.
 *
 * @param code Without `images`, the folder of the running box is read if that is needed.
 * @throws {OvidError} `journal.foreign` if an agent would misread its data.
 */
export async function requireReadable(
  folder: string,
  code: Code & Partial<ManifestOptions>,
): Promise<void> {
  const { grid, box, definitions } = code;
  const manifest = await readManifest(folder, grid, box);
  using open = new DisposableStack();
  let { images } = code;
  for (const entry of agentsOf(grid, box)) {
    const image = async () =>
      (images ??= byPresentNames(await readData(realFiles, folder, open), grid, box)).get(entry.id);
    const why = await findMisreading(entry, definitions, {
      folder,
      writer: manifest[entry.id],
      image,
    });
    if (why === undefined) continue;
    throw new OvidError(
      "journal.foreign",
      `Cannot run this code of agent "${agentNameOf(entry)}" on the data in "${folder}": ${why}`,
    );
  }
}

/** Records that the agents of a box run this code now, except for those that have failed to read their data. */
export function recordMeanings(
  folder: string,
  code: Code,
  failed: readonly AgentId[] = [],
): Promise<void> {
  return amendManifest(folder, code, (entry, writer) => {
    const agent = failed.includes(entry.id) ? undefined : ownerOf(entry, code.definitions);
    // Its replicas take over the data that an agent had on one box, and later code is compared with theirs.
    if (agent !== undefined && roleOf(entry.type) === "former") return { meanings: [] };
    const meanings = agent && withMeaning(writer?.meanings, meaningOf(agent));
    return meanings && { meanings };
  });
}
