// The checks that `--watch` makes before new code takes over a running box's folder: the same as at the next start.

import { agentsOf, byPresentNames } from "../../core/grid/grid.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { withoutRecords } from "../../core/host/records/image.ts";
import { realFiles } from "./files.ts";
import { amendManifest, type ManifestOptions, requireOwn } from "./manifest.ts";
import { recordMeanings, requireReadable } from "./meanings.ts";
import { readData } from "./recovery.ts";

type Code = Omit<ManifestOptions, "images">;

/**
 * Checks that the agents whose types are in `code` could start on the data in a folder.
 *
 * @param fold Has the running box replace its records by a snapshot, as a graceful stop does. Resolves to whether it has.
 * @throws {OvidError} what that start would throw.
 */
export async function requireRestartable(
  folder: string,
  code: Code,
  fold: () => Promise<boolean>,
): Promise<void> {
  try {
    await tryStart(folder, code, { isFolded: false });
  } catch (error) {
    if (!await fold()) throw error;
    await tryStart(folder, code, { isFolded: true });
  }
}

/** @param isFolded Skips the records that agents have appended since the snapshot, which the next one replaces too. */
async function tryStart(folder: string, code: Code, { isFolded }: { readonly isFolded: boolean }) {
  const { grid, box, definitions } = code;
  using open = new DisposableStack();
  const images = byPresentNames(await readData(realFiles, folder, open), grid, box);
  const entries = agentsOf(grid, box);
  for (const { id, type } of isFolded ? entries : []) {
    const image = images.get(id);
    // The records of a replica are its group's log, which outlasts a snapshot.
    if (image !== undefined && roleOf(type) !== "replica") images.set(id, withoutRecords(image));
  }
  await requireOwn(folder, { ...code, images });
  await requireReadable(folder, { ...code, images });
  const { requireLoadable } = await import("../../agents/misreading.ts");
  for (const entry of entries) {
    const image = images.get(entry.id);
    if (image !== undefined) requireLoadable(entry, definitions, image);
  }
}

/** Records the types, versions and meanings of code that a running box has reloaded, as a start does. */
export async function recordReload(folder: string, code: Code): Promise<void> {
  await amendManifest(folder, code, (entry) => {
    const definition = code.definitions.get(entry.type);
    return definition && { type: definition.type, version: definition.version };
  });
  await recordMeanings(folder, code);
}
