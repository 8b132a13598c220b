import { assertEquals } from "@std/assert";
import { seededRandom } from "../core/random.ts";
import { ById } from "./by_id.ts";

Deno.test("ById holds what a Map holds, also when some items stay for long", () => {
  const random = seededRandom(1n);
  const [items, twin] = [new ById<{ id: number }>(), new Map<number, { id: number }>()];
  for (let id = 1; id <= 20_000; id++) {
    const item = { id };
    items.add(item);
    twin.set(id, item);
    const ended = Math.ceil(id - random() * 5000);
    const found = items.get(ended);
    assertEquals(found, twin.get(ended));
    if (found !== undefined) items.delete(found);
    twin.delete(ended);
  }
  assertEquals([items.size, items.all()], [twin.size, [...twin.values()]]);
});
