// A grid file need not say which boxes have each shard. When it is applied, it takes over the placement of the version that
// runs, so that few replicas move. The new version then has that placement in its text, and the file is its source.

import { applyEdits, modify } from "jsonc-parser";
import { digestOf } from "../../data/digest.ts";
import { assert } from "../../error.ts";
import { fingerprintOf } from "../../grid/change.ts";
import { placeShards } from "../../grid/placement.ts";
import type { Draft, DraftEntry } from "../draft.ts";
import { gridOf, placementOf } from "../expand.ts";
import { parseGrid } from "../parse.ts";
import type { WrittenGrid } from "./difference.ts";
import { withoutByteOrderMark } from "../../text/byte_order_mark.ts";

/** Whether any agent of a grid has fewer copies than boxes, or could have. */
export const hasCopies = ({ agents }: Draft): boolean =>
  agents.values().some(({ shard }) => shard?.copies !== undefined);

/** The grid `to`, with its shards where `from` has them, as far as an even placement allows. */
export function placedAfter<T extends WrittenGrid>(from: Pick<WrittenGrid, "draft">, to: T): T {
  return withEntries(to, (entry) => entryAfter(from.draft.agents.get(entry.id), entry));
}

/** The grid `written`, with exactly the placements of `model` for the agents that have the same boxes and shards there. */
export function placedLike<T extends WrittenGrid>(model: Draft, written: T): T {
  const inputsOf = ({ boxes, shard }: DraftEntry) => digestOf([boxes, shard?.into, shard?.copies]);
  return withEntries(written, (entry) => {
    const other = model.agents.get(entry.id);
    if (entry.shard?.copies === undefined || other === undefined) return undefined;
    if (inputsOf(entry) !== inputsOf(other)) return undefined;
    return { ...entry, shard: { ...entry.shard, placement: placementOf(other) } };
  });
}

/** The text of a grid, with the placements that {@linkcode placedAfter} gives it. */
export function placedText(from: Draft, to: Draft, text: string): string {
  const placed = [...to.agents.values()]
    .flatMap((entry) => entryAfter(from.agents.get(entry.id), entry) ?? []);
  if (placed.length === 0) return text;
  const { agentsPath } = parseGrid(text, "", { services: to.services }).source;
  return placed.reduce((edited, { id, shard }) => {
    const path = [...agentsPath, id, "shard", "placement"];
    return applyEdits(edited, modify(edited, path, shard?.placement, {}));
  }, withoutByteOrderMark(text));
}

/** The fingerprint that a grid would have without the placements that it names; undefined if it names none. */
export function unplacedFingerprintOf(written: WrittenGrid): string | undefined {
  const bare = withEntries(written, (entry) => {
    if (entry.shard?.placement === undefined || entry.owner !== undefined) return undefined;
    const { placement: _, ...shard } = entry.shard;
    return { ...entry, shard };
  });
  return bare === written ? undefined : fingerprintOf(bare.grid);
}

/**
 * The entry with the placement that it takes over from `was`; undefined if it needs no change. A
 * composite's agent has no place in the text for a placement.
 */
function entryAfter(was: DraftEntry | undefined, now: DraftEntry): DraftEntry | undefined {
  const { id: name, boxes, shard, owner } = now;
  if (boxes === undefined || shard?.copies === undefined) return undefined;
  const { by, into, copies } = shard;
  // Other shards are other groups, which begin without data wherever they are.
  const isSame = was?.shard?.by === by && was.shard.into === into;
  if (!isSame || shard.placement !== undefined || owner !== undefined) return undefined;
  const placement = placeShards({ name, boxes, into, copies }, placementOf(was));
  const isDefault = digestOf(placement) === digestOf(placementOf(now));
  return isDefault ? undefined : { ...now, shard: { ...shard, placement } };
}

/** @param replace Returns undefined for an entry that stays. */
function withEntries<T extends WrittenGrid>(
  written: T,
  replace: (entry: DraftEntry) => DraftEntry | undefined,
): T {
  const replaced = [...written.draft.agents.values()].flatMap((entry) => replace(entry) ?? []);
  if (replaced.length === 0) return written;
  const agents = new Map(written.draft.agents);
  for (const entry of replaced) agents.set(entry.id, entry);
  const draft = { ...written.draft, agents };
  const grid = gridOf(draft, written.grid.file);
  assert(grid !== undefined, "a placement leaves a grid whole");
  return { ...written, draft, grid };
}
