import { assertEquals } from "@std/assert";
import { formatPlace, type PageLocation, parsePlace } from "./place.ts";

Deno.test("the address of a place keeps any key and any filter", () => {
  for (
    const key of ["", " a+b ", "&view=health#%", "\ud800", "\\ud800", "\\\ud800", "\\\\u", "😀\n\0"]
  ) {
    const place: PageLocation = {
      view: "entities",
      agent: "a",
      key,
      where: { key },
      conditions: [["a.in", "in", key], ["a.in", "in", "b"], ["at", "gte", key], ["a", "not", key]],
      search: key,
      failing: true,
    };
    assertEquals(parsePlace(new URL(formatPlace(place), "file:///").hash), place);
  }
});

Deno.test("an address with settings of the messages opens that view", () => {
  const views = ["#internals=on", "#without=ping", "#view=other", ""].map((hash) =>
    parsePlace(hash).view
  );
  assertEquals(views, ["messages", "messages", undefined, undefined]);
});
