import { assertEquals } from "@std/assert";
import { formatWords, patternOf, termsOf } from "./words.ts";

const finds = (query: string, text: string) =>
  termsOf(query).every((term) => formatWords(text).includes(patternOf(term)));

Deno.test("formatWords() drops case, accents and punctuation, and keeps each word once", () => {
  assertEquals(
    formatWords(
      "Größe, GRÖSSE; Cafe\u0301 café ＡＢ İzmir ılık ΟΔΟΣ Łódź co\u00adop x_1 😀 iPhoneケース",
    ),
    " grosse cafe ab izmir ilik οδοσ lodz coop x 1 iphone ~ケース ",
  );
  assertEquals(formatWords("?! 😀 \0 \ud800"), "");
});

Deno.test("only the last word of a query is a prefix", () => {
  const queries = ["jam print", "print jam", "jam jam", "ja ja", "rinter", '"jam" OR'];
  assertEquals(queries.filter((query) => finds(query, "Printer jam")), ["jam print", "jam jam"]);
});

Deno.test("a run without spaces is found by any part, and its marks count", () => {
  const queries = ["京都", "東京都に", "都", "東都", "がき", "かき", "서울", "ไทย"];
  assertEquals(
    queries.filter((query) => !finds(query, "東京都に はがき 서울에서 ภาษาไทย")),
    ["東都", "かき"],
  );
});
