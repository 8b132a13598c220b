// What a seed of the property test of rows stands for: a layout, a kind of store, and all that is drawn.

import { deriveSeed, seededRandom } from "../../../core/random.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import { a, b, c } from "../../rigs/change.ts";
import { onHost, type Place, SimulatedPlacement } from "../lists/placements.ts";
import { SqliteFolder } from "./sqlite_stores.ts";
import { Trial } from "./trial.ts";

const boxes = [a, b, c];
const sharded = (into: number) => ({ boxes, shard: { by: "key", into } });
const withPaxos = (place: object) => ({ ...place, consensus: "paxos" });

/** The grids of each layout, one after the other. A single host needs none. */
export const layouts = {
  "on a host": undefined,
  "while one box moves to another": [{ box: a }, { box: b }],
  "while three boxes become one, and three again": [{ boxes }, { box: a }, { boxes }],
  "while three boxes with Paxos get 2 shards": [{ boxes }, sharded(2)].map(withPaxos),
  "while one box becomes 2 shards, and then 3": [{ box: a }, sharded(2), sharded(3)],
};

export type Layout = keyof typeof layouts;

const names = Object.keys(layouts) as Layout[];

/** Any so many seeds in a row have each layout with each kind of store. */
export const seedsInRound = 2 * names.length;

export function settingOf(seed: number): { layout: Layout; isSqlite: boolean } {
  return { layout: names[seed % names.length], isSqlite: seed % seedsInRound >= names.length };
}

export function describeSetting(seed: number): string {
  const { layout, isSqlite } = settingOf(seed);
  return `${layout}, with ${isSqlite ? "SQLite" : "the simulator's store"}`;
}

/**
 * Returns the situations that the seed has reached.
 *
 * @throws {Error} at the first difference from the model.
 */
export function playSeed(seed: number, tell?: (line: string) => void): ReadonlySet<string> {
  const { layout, isSqlite } = settingOf(seed);
  using folder = isSqlite ? new SqliteFolder() : undefined;
  const grids = layouts[layout];
  const place: Place = (definition, random) =>
    grids === undefined
      ? onHost(definition, random, { stores: folder?.newStores() ?? new MapStores() })
      : new SimulatedPlacement(grids, definition, random, {}, folder?.newStores);
  const trial = new Trial(seededRandom(deriveSeed(BigInt(seed), "rows")), place, tell);
  trial.play(grids === undefined ? 120 : 60);
  return trial.reached;
}
