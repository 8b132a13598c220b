import { assertEquals } from "@std/assert";
import { weakField } from "./weak_field.ts";

Deno.test("weakField() keeps a value that no other field, copy or listing sees", () => {
  const [one, other, object] = [weakField(), weakField(), { a: 1 }];
  one.set(object, null);
  assertEquals([one.get(object), other.get(object), one.get({ ...object })], [
    null,
    undefined,
    undefined,
  ]);
  assertEquals([Reflect.ownKeys(object), object.constructor], [["a"], Object]);
  one.set(object, undefined);
  assertEquals(one.get(object), undefined);
});
