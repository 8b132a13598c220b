// Refuses a backup that the present code would misread. A backup cannot know whether the versions after its own needed
// a step of `upgrade`. So if the code has none for its version, the operator must say that it needs none.

import { type AgentEntry, byPresentNames } from "../../core/grid/grid.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import { type Meaning, meaningOf } from "../../core/meaning/meaning.ts";
import { storedAgentOf } from "../../core/meaning/stored_agent_of.ts";
import { stateSubject } from "../../core/meaning/stored_types.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { quote } from "../../core/text/wording.ts";
import { readManifest } from "../../box/journal/manifest.ts";
import type { WriterVersion } from "../../box/journal/manifest_file.ts";
import { agentNameOf, findMisreading, storedVersionOf } from "../../box/journal/meanings.ts";
import type { StoredBox } from "../change/stored_version.ts";
import type { LoadedGrid } from "../load.ts";

interface Source {
  readonly id: AgentId;
  readonly writer: WriterVersion;
}

/** What the manifest of a restored box takes over from that of the backup. */
export type Inherited = ReadonlyMap<AgentId, Pick<WriterVersion, "meanings">>;

/**
 * Checks the code of a grid against the data that its agents get from a backup.
 *
 * @param options.accepted The data that need no conversion, each as `AGENT:VERSION`.
 * @throws what `refuse` makes.
 */
export async function requireSameMeaning(
  { grid, definitions, nameOption }: LoadedGrid,
  boxes: readonly StoredBox[],
  images: ReadonlyMap<AgentId, DurableImage>,
  options: { readonly accepted: readonly string[]; readonly refuse: (why: string) => Error },
): Promise<Inherited> {
  const sources: Source[] = [];
  for (const { journal: folder, images } of boxes) {
    const manifest = await readManifest(folder, grid);
    for (const id of byPresentNames(images, grid).keys()) {
      const writer = manifest[id];
      if (writer !== undefined) sources.push({ id, writer });
    }
  }
  // The data that an agent has left behind come last.
  sources.sort((a, b) => Number(a.writer.left ?? false) - Number(b.writer.left ?? false));
  const inherited = new Map<AgentId, Pick<WriterVersion, "meanings">>();
  for (const entry of grid.agents.values()) {
    const agent = storedAgentOf(entry, definitions);
    const image = images.get(entry.id);
    const source = sourceOf(entry, sources);
    if (agent === undefined || image === undefined || source === undefined) continue;
    const name = agentNameOf(entry);
    const written = { ...source, image: () => Promise.resolve(image) };
    const why = await findMisreading(entry, { grid, definitions }, written);
    if (why !== undefined) throw options.refuse(`agent ${quote(name)} would misread it: ${why}`);
    const { meanings } = source.writer;
    if (meanings?.length) inherited.set(entry.id, { meanings });

    const code = meaningOf(agent);
    const version = code.version > 1 && await storedVersionOf(entry, definitions, written);
    if (!version || !mayLackStep(version, code)) continue;
    if (options.accepted.includes(`${name}:${version}`)) continue;
    throw options.refuse(
      `the data of ${
        quote(name)
      } have version ${version}, and its code has version ${code.version} ` +
        `and no step to version ${version + 1}. Put that back: upgrade: { ${
          version + 1
        }(old) { ... } }. ` +
        `If that version needed none, pass ${nameOption("acceptVersion", `${name}:${version}`)}`,
    );
  }
  return inherited;
}

/**
 * The backup's data for an entry, by its id or else its agent, since a group may have other members than in the backup.
 */
function sourceOf(entry: AgentEntry, sources: readonly Source[]): Source | undefined {
  return sources.find(({ id }) => id === entry.id) ??
    sources.find(({ id, writer }) => writer.of && entryOfData(id) === agentNameOf(entry));
}

/**
 * Whether the code may lack an `upgrade` step for stored data. Steps are removed from the oldest version on, those of the
 * state and of rows together. If `durable` is a function, an agent without any steps refuses older data by itself.
 */
function mayLackStep(
  stored: number,
  { version, shapes, steps = [], rowSteps = {} }: Meaning,
): boolean {
  const [first] = [steps, ...Object.values(rowSteps)].flat().sort((a, b) => a - b);
  if (first === undefined) return stored < version && shapes?.[stateSubject] !== undefined;
  return first > stored + 1;
}
