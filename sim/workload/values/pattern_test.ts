import { assert, assertEquals, assertMatch } from "@std/assert";
import { seededRandom } from "../../../core/random.ts";
import { textMatching } from "./pattern.ts";

function textsOf(source: string, seed = 1n): string[] {
  const random = seededRandom(seed);
  return Array.from({ length: 50 }, () => textMatching(source, random));
}

Deno.test("textMatching() draws short texts that match", () => {
  for (
    const pattern of [
      /^(ORD|INV)-\d{4,6}[a-f]?$/,
      /^(?<year>\d{4})\b\.(?:\w+?|[^\s@])$/,
      /^\p{Lu}[\p{L}' -]{2,40}$/u,
      /^[а-яё]+€$/,
      /^(?!_)[a-z]+(?<!-)$/,
      /^([a-z]{1,63}\.){1,127}.{1,65535}$/,
    ]
  ) {
    for (const text of textsOf(pattern.source)) {
      assertMatch(text, pattern);
      assert(text.length <= 35, text);
    }
  }
});

Deno.test("textMatching() depends on the seed alone", () => {
  assertEquals(textsOf("\\w{8}"), textsOf("\\w{8}"));
  assertEquals(new Set([...textsOf("\\w{8}"), ...textsOf("\\w{8}", 2n)]).size, 100);
});

Deno.test("textMatching() draws nothing for a pattern in another dialect", () => {
  assertEquals(new Set(textsOf("(?P<name>a)++")), new Set([""]));
});
