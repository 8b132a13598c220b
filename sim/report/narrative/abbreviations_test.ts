import { assert, assertEquals } from "@std/assert";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { abbreviatorOf, shortenerOf } from "./abbreviations.ts";

const abbreviated = (...texts: string[]) => texts.map(abbreviatorOf(texts));

Deno.test("abbreviatorOf() keeps the start and the end of an id, wherever it stands", () => {
  const id = (last: number) => `00000000-0000-4000-8000-00000000000${last}`;
  assertEquals(abbreviated(`flats ${id(1)}`, `{"url":"/flats/${id(2)}","of":"${id(1)}"}`), [
    "flats 00000000…0001",
    '{"url":"/flats/00000000…0002","of":"00000000…0001"}',
  ]);
});

Deno.test("abbreviatorOf() shows the middle of ids that differ only there", () => {
  assertEquals(
    abbreviated("00000000-0000-4001-8000-000000000000", "00000000-0000-4002-8000-000000000000"),
    ["00000000…-4001-8000-0…0000", "00000000…-4002-8000-0…0000"],
  );
});

Deno.test("abbreviatorOf() tells long strings apart, and leaves short ones whole", () => {
  const url = (name: string) =>
    `"https://example.com/${"a/".repeat(200)}${name}${"/b".repeat(200)}"`;
  const email = '"alexandra.featherstonehaugh@mail.example.com"';
  assertEquals(abbreviated(url("ann"), url("bob"), email), [
    '"https://example.com/a/a/…a/a/ann/b/b/…/b/b/b/b/b/b/b"',
    '"https://example.com/a/a/…a/a/bob/b/b/…/b/b/b/b/b/b/b"',
    email,
  ]);
});

Deno.test("shortenerOf() never gives two texts one form, nor splits a character", () => {
  const random = seededRandom(1n);
  const letters = ["a", "a", "a", "a", "a", "a", "…", "😀", "😁"];
  const letter = () => letters[randomInteger(random, 0, letters.length - 1)];
  for (let round = 0; round < 50; round++) {
    const text = () =>
      Array.from({ length: randomInteger(random, 0, 40) }, () => random() < 0.8 ? "a" : letter())
        .join("");
    const texts = [...new Set(Array.from({ length: 40 }, text))];
    const forms = texts.map(shortenerOf(texts, { lengthMax: 8, start: 3, end: 2 }));
    assertEquals(new Set(forms).size, texts.length);
    assert(forms.every((form) => form.isWellFormed()));
    assert(forms.join("").length < texts.join("").length);
  }
});
