import { assert, assertEquals } from "@std/assert";
import { headKeyOf, purgeKeyOf, purgeMark } from "../../contract/owned_keys.ts";
import { finish } from "../../data/capture.ts";
import { sortKeyOf, valueOfSortKey } from "../../data/sort_key.ts";
import { pick, seededRandom } from "../../random.ts";
import { rowKeyOf } from "../../store.ts";
import { allPositions, EntityRows } from "../collections/entity_rows.ts";
import { storedTableOf } from "../collections/owned_table.ts";
import { SortedMap } from "../rows/sorted_map.ts";
import { recountRows } from "./owned_repair.ts";

const owner = "a\\ é";
const [headKey, markKey] = [headKeyOf(owner), purgeKeyOf(owner)].map(rowKeyOf);
const names = ["mail", "mail2"];

/** One entity's keys, and the ids that each collection should have. */
class Entity {
  texts = new SortedMap();
  model = new Map(names.map((name) => [name, new Set()]));
  store = {
    get: (_, key) => this.texts.get(key),
    keys: (_, ...range) => this.texts.keys(...range),
  };

  set(key, text) {
    if (text === null) this.texts.delete(key);
    else this.texts.set(key, text);
  }

  step(act) {
    const table = storedTableOf(owner, this.store, ([key, text]) => this.set(rowKeyOf(key), text));
    const rows = new EntityRows(table, { deleted: 5, segment: 40, purged: 50 });
    act(rows);
    rows.finish();
    this.set(markKey, rows.hasDead ? purgeMark : null);
  }

  change(random) {
    const name = pick(random, names);
    const ids = this.model.get(name);
    this.step((rows) => {
      const kind = pick(random, ["add", "add", "trim", "clear", "purge", "purge"]);
      if (kind === "purge") { while (rows.hasDead) rows.purge(); }
      for (let left = kind === "add" ? pick(random, [3, 90, 1500]) : 0; left > 0; left--) {
        const id = rows.lastId(name) + 1;
        assert(!ids.has(id), "a new id is free");
        ids.add(id);
        rows.put(name, id, `${name} ${id}`, undefined);
      }
      if (kind !== "trim" && kind !== "clear") return;
      const low = kind === "clear" ? 0 : Math.floor(random() * rows.lastId(name));
      const high = kind === "clear" ? 1e9 : low + pick(random, [2, 50, 1200]);
      const gone = [...ids].filter((id) => low <= id && id < high);
      assertEquals(rows.deleteRange(name, [sortKeyOf(low), sortKeyOf(high)]), gone.length);
      for (const id of gone) ids.delete(id);
    });
  }

  /** Loses some keys, and drops them. */
  damage(random) {
    const keys = this.texts.keys("", 1e9);
    const segments = keys.filter((key) => key.includes("#"));
    const kinds = [keys, keys, segments, [headKey], [markKey]];
    const drawn = kinds.filter((each) => each.length > 0 && random() < 0.4);
    const lost = new Set(
      drawn.map((each) => pick(random, each)).filter((key) => keys.includes(key)),
    );
    if (lost.has(headKey) && keys.includes(markKey)) this.model.forEach((ids) => ids.clear());
    for (const key of lost) {
      const [name, id] = this.texts.get(key).split(" ");
      this.model.get(name)?.delete(Number(id));
    }
    const get = (_, key) => (assert(!lost.has(key), "no lost key is read"), this.texts.get(key));
    const changes = finish(recountRows({ ...this.store, get }, owner, lost));
    for (const key of lost) this.set(key, null);
    for (const [key, text] of changes) this.set(key, text);
    const isMarked = this.texts.get(markKey) !== undefined;
    this.step((rows) => assertEquals(isMarked, rows.hasDead));
  }
}

Deno.test("after lost keys are dropped, rows and counts are those of a plain model", () => {
  for (let seed = 1; seed <= 15; seed++) {
    const random = seededRandom(BigInt(seed));
    const entity = new Entity();
    for (let turn = 1; turn <= 24; turn++) {
      if (turn % 4 === 0) entity.damage(random);
      else entity.change(random);
      entity.step((rows) => {
        for (const [name, ids] of entity.model) {
          const found = rows.positions(name, allPositions, 1e9).map(valueOfSortKey);
          const wanted = [[...ids].sort((a, b) => a - b), ids.size];
          assertEquals([found, rows.count(name)], wanted, `seed ${seed}, turn ${turn}`);
        }
      });
    }
  }
});
