// The fault `damagedStore`: a store loses, corrupts or reverts a row after its fsync.

import { fieldsOf } from "../../core/data/record.ts";
import { agentsOf } from "../../core/grid/grid.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import type { BoxId } from "../../core/id.ts";
import { pick, type Random, seededRandom } from "../../core/random.ts";
import { rowKeyOf, type Table, tables } from "../../core/store.ts";
import { isInHandlers } from "../../core/in_handlers.ts";
import { damageKinds, type RowDamage, SimulatedStore } from "../world/disk/simulated_store.ts";
import type { World } from "../world/world.ts";
import { remarkOn } from "../world/transcript.ts";

/**
 * A fault that damages one row of a store on `box`.
 *
 * @internal
 */
export interface DamageAct {
  readonly kind: "damagedStore";
  readonly box: string;
  /** Seeds the choice of the row, and of the kind of damage. */
  readonly seed: number;
}

type Target = RowDamage & { readonly store: SimulatedStore };

const storesOn = (world: World, box: string): SimulatedStore[] =>
  world.dataOn(box).stores.all.filter((store) => store instanceof SimulatedStore);

/** The stores of the replicas that run on a box, including copies that are still being received. */
function replicaStoresOn(world: World, box: string): SimulatedStore[] {
  return agentsOf(world.grid, box as BoxId)
    .flatMap(({ id }) => replicaStoreOf(fieldsOf(world.stateOf(id)).durable)?.all ?? [])
    .map(({ store }) => store).filter((store) => store instanceof SimulatedStore);
}

/**
 * Whether another box has a damaged store that has not been replaced yet. Its repair may need the
 * data on `box`.
 */
export const isDamageElsewhere = (world: World, box: string): boolean =>
  world.grid.boxes.some((other) =>
    other !== box && storesOn(world, other).some(({ wasDamaged }) => wasDamaged)
  );

/**
 * Damages a random row, chosen by the act's seed. Returns false if there is no suitable row yet, or
 * if the grid might not survive the damage now.
 *
 * @param canSpare Whether the groups can do without this box. If given, only replicas are damaged.
 */
export function damageSomeRow(world: World, act: DamageAct, canSpare?: () => boolean): boolean {
  const { box, seed } = act;
  if (canSpare && (!world.isUp(box) || isDamageElsewhere(world, box))) return false;
  const stores = (canSpare ? replicaStoresOn : storesOn)(world, box);
  const target = drawTarget(seededRandom(BigInt(seed)), stores);
  if (target === undefined || canSpare?.() === false) return false;
  strike(world, box, target);
  return true;
}

/**
 * Draws a row and a kind of damage. Each table with a suitable row is equally likely, however few
 * rows it has.
 */
function drawTarget(random: Random, stores: readonly SimulatedStore[]): Target | undefined {
  const how = pick(random, damageKinds) ?? "lose";
  const isOfChecksum = random() < 0.25;
  const filled = stores.flatMap((store) =>
    tables.map((table) => ({ store, table, keys: store.targets(how, table) }))
  ).filter(({ keys }) => keys.length > 0);
  // Wait for real data. A new store has only metadata, which would otherwise attract most of the
  // faults.
  if (filled.every(({ table }) => table === "meta")) return undefined;
  const drawn = pick(random, filled);
  return drawn && { ...drawn, how, isOfChecksum, key: pick(random, drawn.keys) ?? "" };
}

/**
 * Runs the command `damage BOX HOW TABLE [KEY]` of a scripted simulation. Without a key, damages
 * the table's first suitable row.
 *
 * @throws {RangeError} if no store of the box has such a row.
 */
export function damageNamedRow(world: World, [box = "", word, name, key]: readonly string[]): void {
  const how = oneOf(word, damageKinds);
  const table = oneOf<Table>(name?.replace(/_checksums$/, ""), tables);
  for (const store of storesOn(world, box).toReversed()) {
    const found = store.targets(how, table).find((each) => !key || each === rowKeyOf(key));
    if (found === undefined) continue;
    return strike(world, box, { store, how, table, key: found, isOfChecksum: name !== table });
  }
  throw new RangeError(
    `Cannot ${how} ${key ? `the row "${key}"` : "a row"} of table ${name}: no store on ${box} ` +
      `has written it${how === "revert" ? " twice" : ""}. Make more changes first`,
  );
}

function oneOf<T extends string>(word: string | undefined, known: readonly T[]): T {
  const found = known.find((each) => each === word);
  if (found !== undefined) return found;
  throw new RangeError(`Cannot use "${word}", expected one of ${known.join(", ")}`);
}

function strike(world: World, box: string, target: Target): void {
  const { store, how, table, key, isOfChecksum } = target;
  const { transcript, handlers } = world;
  store.damage(target, () => isInHandlers() && !transcript.isNotifying && !handlers.isNotifying);
  const detail = `a store ${how}s the row ${JSON.stringify(key)} of table ${table}` +
    (isOfChecksum ? "_checksums" : "");
  remarkOn(world, box, detail);
}
