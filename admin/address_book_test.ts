import { assertEquals } from "@std/assert";
import { AddressBook } from "./address_book.ts";

const bookOf = (given, stored = undefined) =>
  new AddressBook({
    given: new Map(Object.entries(given)),
    byDefault: (box) => box,
    mayDial: (address) => !address.startsWith("far"),
    stored,
  });

Deno.test("AddressBook tries a box's name before what it has said, and never doubts --at", () => {
  const book = bookOf({ a: "a", b: "given:1" });
  assertEquals(book.candidatesFor("n", "told:1"), ["n", "told:1"]);
  assertEquals(book.candidatesFor("b", "told:1"), ["given:1"]);
  for (const told of ["0.0.0.0:1", "[::]:1", "far:1"]) {
    assertEquals(book.candidatesFor("n", told), ["n"]);
  }
});

Deno.test("AddressBook keeps what it has found over a restart, until the name answers again", () => {
  const first = bookOf({ a: "a" });
  first.found("n", "told:1");
  const second = bookOf({ a: "a", n: "n" }, first.stored);
  assertEquals([second.addressOf("n"), second.candidatesFor("n")], ["told:1", ["told:1", "n"]]);
  second.found("n", "n");
  assertEquals(second.addressOf("n"), "n");
});

Deno.test("AddressBook keeps an --at only for a box that the file no longer has", () => {
  const book = bookOf({ a: "a" }, bookOf({ a: "one:1", b: "two:1" }).stored);
  assertEquals(["a", "b"].map(book.addressOf), ["a", "two:1"]);
});
