// Bugs that the property test of rows must notice. Each replaces one method.

import { isOwnedKey, ownerOf } from "../../../core/contract/owned_keys.ts";
import { shardOf } from "../../../core/grid/shard.ts";
import { Purge } from "../../../core/host/collections/purge.ts";
import { EffectRecorder } from "../../../core/host/handlers/effects.ts";
import { Intakes } from "../../../core/host/handlers/intake.ts";
import { dataOf } from "../../../core/host/step.ts";
import { EntityCache } from "../../../core/host/store/entity_cache.ts";
import { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { baseOf, Overlay } from "../../../core/host/store/overlay.ts";
import type { Layout } from "./seeds.ts";
import { ListedCollection } from "../../../core/host/inspect/listed_collection.ts";

interface Canary {
  /** Where the bug shows. */
  readonly layout: Layout;
  readonly type: { readonly prototype: object };
  readonly method: string;
  /** Makes the faulty method from the sound one. */
  readonly broken: (sound) => unknown;
  /** Matches the failure's text. */
  readonly says: RegExp;
}

const host = "on a host";
const replicated = "while three boxes become one, and three again";

export const canaries: Record<string, Canary> = {
  "a leader that reads only committed rows": {
    layout: replicated,
    type: Overlay,
    method: "applyOwned",
    broken: (sound) =>
      function (change) {
        sound.call(this, change);
        const [key] = change;
        this.rows.set("entity", key, this.base.rows.get("entity", key) ?? null);
      },
    says: /the results of a write|a segment has the rows/,
  },
  "a query that does not wait for the writes of its entity's rows": {
    layout: "while one box moves to another",
    type: EffectRecorder,
    method: "appendOwned",
    broken: (sound) =>
      function (instance, change) {
        sound.call(this, instance, change, undefined);
      },
    says: /a row that a client has seen survives a crash/,
  },
  "a new shard that takes rows by their own keys, and not by their owners": {
    layout: "while one box becomes 2 shards, and then 3",
    type: KeyedData,
    method: "setOwned",
    broken: (sound) =>
      function (change) {
        const [key] = change;
        if (!this.isArriving || shardOf(key, 2) === shardOf(ownerOf(key), 2)) {
          sound.call(
            this,
            change,
          );
        }
      },
    says: /the results of a query/,
  },
  "a list that takes rows for entities": {
    layout: host,
    type: EntityCache,
    method: "keys",
    broken: () => EntityCache.prototype.allKeys,
    says: /the list of entities/,
  },
  "a count that takes rows for entities": {
    layout: host,
    type: KeyedData,
    method: "setOwned",
    broken: (sound) =>
      function (change) {
        sound.call(this, change);
        const { entities, rows } = this;
        const get = () => rows.keys("entity", "", 1e6).filter(isOwnedKey).length + size();
        const size = () => Reflect.get(EntityCache.prototype, "size", entities);
        Object.defineProperty(entities, "size", { get, configurable: true });
      },
    says: /the count of entities/,
  },
  "a list that shows rows which wait for their purge": {
    layout: host,
    type: ListedCollection,
    method: "isHidden",
    broken: () => () => false,
    says: /a (page|count|sum) of rows/,
  },
  "a request that names the key of a row": {
    layout: host,
    type: Intakes,
    method: "of",
    broken: (sound) =>
      function (type) {
        const intake = sound.call(this, type);
        const quick = (message) => isOwnedKey(message.key) || intake.quick(message);
        return type === "write" ? { ...intake, quick } : intake;
      },
    says: /a key that an entity owns is refused/,
  },
  "a purge without records": {
    layout: replicated,
    type: Purge,
    method: "advance",
    broken: (sound) =>
      function (step) {
        step.appendOwned = (change) => baseOf(dataOf(step)).setOwned(change);
        sound.call(this, step);
        delete step.appendOwned;
      },
    says: /the owned keys of two replicas/,
  },
  "a purge that never runs": {
    layout: host,
    type: Purge,
    method: "arm",
    broken: () => () => {},
    says: /the rows that are stored after the purge/,
  },
  "a throw that keeps its rows": {
    layout: host,
    type: KeyedData,
    method: "applyOwned",
    broken: () =>
      function (change, text) {
        this.setOwned(change);
        this.count(text);
      },
    says: /the results of a/,
  },
  "a copy without rows": {
    layout: replicated,
    type: EntityCache,
    method: "allKeys",
    broken: (sound) =>
      function (from, limit) {
        return sound.call(this, from, 1e6).filter((key) => !isOwnedKey(key)).slice(0, limit);
      },
    says: /the results of a/,
  },
};
