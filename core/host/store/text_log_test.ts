import { assert, assertEquals } from "@std/assert";
import { randomInteger, seededRandom } from "../../random.ts";
import { segmentBytes, TextLog } from "./text_log.ts";

Deno.test("TextLog has the texts of a Map, in memory that follows their length", () => {
  const random = seededRandom(1n);
  const draw = (below: number) => randomInteger(random, 0, below - 1);
  const [log, model] = [new TextLog(), new Map<string, string>()];
  for (let step = 0; step < 6000; step++) {
    const key = `k${draw(1 + draw(400))}`;
    assert(log.get(key) === model.get(key), `step ${step}`);
    const text = ["\ufeff", "a", "ä", "😀"][draw(4)].repeat(draw(3000)) + step;
    const isDeleted = draw(4) === 0;
    for (const each of [log, model]) isDeleted ? each.delete(key) : each.set(key, text);
    assert(log.allocatedBytes <= 2 * log.length + 4 * segmentBytes, `step ${step}`);
  }
  for (const [key, text] of model) assert(log.get(key) === text, key);
  for (const key of model.keys()) log.delete(key);
  assertEquals(log.length, 0);
});

Deno.test("TextLog.trim() drops old texts first, and frees their segments", () => {
  const log = new TextLog();
  for (let at = 0; at < 1000; at++) {
    log.set(`k${at}`, "x".repeat(5000));
    log.trim(1e6);
  }
  assert(log.length > 0.99e6 && log.length <= 1e6 && log.allocatedBytes < 1.6e6);
  assertEquals([log.has("k700"), log.has("k900")], [false, true]);
  log.trim(-1);
  assertEquals(log.length, 0);
});
