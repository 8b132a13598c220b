import { assertEquals } from "@std/assert";
import { finish } from "../../../core/data/capture.ts";
import { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { dropLost } from "../../../core/host/store/lost_rows.ts";
import { readMeta } from "../../../core/host/store/meta.ts";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { RowIntake, supplyRows } from "./rows.ts";

const division = { from: undefined, into: undefined, shard: 0 };

/** The data as the next start has them, after it has dropped the rows `lost`. */
function restarted(data, lost?) {
  const { store, entities, options } = data;
  store.commit(finish(data.beginFlush()));
  if (lost) store.commit(finish(dropLost(store, readMeta(store, store.name), lost)));
  return new KeyedData(store, readMeta(store, store.name), entities.code, options);
}

Deno.test("a copy begins again each time that its source drops lost rows", () => {
  const agent = new Accounts();
  for (const key of "ab") agent.act(key, "note:x");
  let { data } = agent;
  const pull = (bookmark?) =>
    supplyRows(new Map(), { data, attrs: {}, division }, { supply: "", rows: { bookmark } });
  for (const key of "ab") {
    const bookmark = pull().text.split("\n").at(-1);
    data = restarted(data);
    assertEquals(pull(bookmark).rows, "last");
    data = restarted(data, [["entity", key]]);
    assertEquals(pull(bookmark).rows, "gone");
  }
});

Deno.test("a copy begins again if its target drops lost rows", () => {
  const agent = new Accounts();
  agent.act("a", "note:x");
  agent.data.beginArrival();
  agent.data.replay('{"ovid.ledger":["bookmark",0,"after a"]}', {});
  const data = restarted(agent.data);
  assertEquals(new RowIntake(division, data).bookmarks, { 0: "after a" });
  assertEquals(new RowIntake(division, restarted(data, [["entity", "a"]])).bookmarks, {});
});
