// Each deploy keeps every balance, or is refused; and no right edit is refused. See tests/deploys/trial.ts.

import { assert, assertMatch, assertThrows } from "@std/assert";
import { suspicionsOf } from "../../core/meaning/misreading.ts";
import { rightEdits, wrongEdits } from "../deploys/edits.ts";
import { search } from "../deploys/trial.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

Deno.test("a deploy serves what the model expects, or is refused", () => {
  const story = search(testSeed, searchSize(120, 2000));
  for (
    const kind of [...Object.keys({ ...rightEdits, ...wrongEdits }), "data of 0.6.0", "refused"]
  ) {
    assert(story.some((line) => line.startsWith(`${kind}:`)), `no seed has "${kind}"`);
  }
});

for (
  const rule of [
    "its keyedBy has changed",
    "would run again",
    "its data have the field",
    "still have the values",
  ]
) {
  Deno.test(`canary: the search fails without the refusal "${rule}"`, () => {
    const compare: typeof suspicionsOf = (stored, code) =>
      suspicionsOf(stored, code).map((suspicion) => (contents) => {
        const text = suspicion(contents);
        return text?.includes(rule) ? undefined : text;
      });
    const { message } = assertThrows(() => search(1, 400, compare), Error);
    // An entity fails if its upgrade gives no number.
    assertMatch(message, /the balance of|has stale values|waiting for an answer/);
  });
}

Deno.test("canary: the search fails if any change of the fields is refused", () => {
  const compare: typeof suspicionsOf = (stored, code) =>
    JSON.stringify(stored.at(-1)?.fields) === JSON.stringify(code.fields)
      ? suspicionsOf(stored, code)
      : [() => "other fields"];
  assertThrows(() => search(1, 400, compare), Error, "a right edit was refused");
});
