// Stops code from running on data that it would misread (core/meaning/misreading.ts). The manifest records the meanings
// under which each agent's data were written, so they travel with every backup and every copy of the folder.

import { OvidError } from "../../core/error.ts";
import { type AgentEntry, agentsOf, byPresentNames } from "../../core/grid/grid.ts";
import { entryOfData, groupOf, roleOf } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import { meaningOf, withMeaning } from "../../core/meaning/meaning.ts";
import { suspicionsOf } from "../../core/meaning/misreading.ts";
import { storedAgentOf } from "../../core/meaning/stored_agent_of.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { realFiles } from "./files.ts";
import {
  amendManifest,
  type Manifest,
  type ManifestOptions,
  readManifest,
  requireOwn,
  writeManifest,
} from "./manifest.ts";
import type { WriterVersion } from "./manifest_file.ts";
import { readData } from "./recovery.ts";

type Code = Omit<ManifestOptions, "images">;
type Definitions = Code["definitions"];

/** The grid file's name for the agent that owns an entry's data. */
export const agentNameOf = ({ id, type }: AgentEntry): string =>
  roleOf(type) === "former" ? groupOf(id) : entryOfData(id);

/** The data of one agent or replica, and their entry in the manifest. */
export interface WrittenData {
  readonly writer: WriterVersion | undefined;
  readonly image: () => Promise<DurableImage | undefined>;
}

/** Why the code of an agent would misread its data, and what to do; undefined if it reads them right. */
export async function findMisreading(
  entry: AgentEntry,
  reader: Pick<Code, "grid" | "definitions">,
  written: WrittenData,
): Promise<string | undefined> {
  const agent = storedAgentOf(entry, reader.definitions);
  if (agent === undefined || written.writer === undefined) return undefined;
  const suspicions = suspicionsOf(written.writer.meanings ?? [], meaningOf(agent));
  const image = suspicions.length === 0 ? undefined : await written.image();
  if (image === undefined) return undefined;
  const { confirmedInImage } = await import("../../agents/misreading.ts");
  return confirmedInImage(suspicions, entry, reader, image);
}

/** The version of the agent's code that last ran on these data. */
export async function storedVersionOf(
  entry: AgentEntry,
  definitions: Definitions,
  written: WrittenData,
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
  manifest?: Manifest,
): Promise<void> {
  const { grid, box } = code;
  manifest ??= await readManifest(folder, grid, box);
  using open = new DisposableStack();
  let { images } = code;
  for (const entry of agentsOf(grid, box)) {
    const image = async () =>
      (images ??= byPresentNames(await readData(realFiles, folder, open), grid, box)).get(entry.id);
    const why = await findMisreading(entry, code, {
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
  manifest?: Manifest,
): Promise<void> {
  return amendManifest(folder, code, (entry, writer) => {
    const agent = failed.includes(entry.id) ? undefined : storedAgentOf(entry, code.definitions);
    // Replicas take over the data that an agent had on one box, and later code is checked against the replicas.
    if (agent !== undefined && roleOf(entry.type) === "former") return { meanings: [] };
    const meanings = agent && withMeaning(writer?.meanings, meaningOf(agent));
    return meanings && { meanings };
  }, manifest);
}

/**
 * Checks the code of a starting box against its folder. Returns a function that records this code, to be called once the
 * agents have read their data. If new code that rejects the data had recorded its version, the earlier code could not
 * start again.
 *
 * @throws what {@linkcode requireOwn} and {@linkcode requireReadable} throw.
 */
export async function prepareEnrolment(
  folder: string,
  options: ManifestOptions,
): Promise<(failed: readonly AgentId[]) => Promise<void>> {
  const before = await readManifest(folder, options.grid, options.box);
  const enrolled = await requireOwn(folder, options, before);
  await requireReadable(folder, options, before);
  return (failed) => {
    if (failed.length === 0) writeManifest(folder, enrolled, options.grid);
    return recordMeanings(folder, options, failed, failed.length === 0 ? enrolled : before);
  };
}
