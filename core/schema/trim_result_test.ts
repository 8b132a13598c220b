import { assertEquals, assertStringIncludes } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { outcomeWith } from "../activities/attempt_outcome.ts";
import type { Schema } from "./schema.ts";
import { valueBytesMax } from "../data/lengths.ts";

class Row {
  readonly #total = 7;
  readonly id = "r1";
  readonly at = new Date(0);
  readonly serial = 5n;
  readonly raw = "x".repeat(100_000);
  readonly self = this;
  readonly lines = [{ cents: 2, tags: new Set(), ratio: NaN }];
  readonly extra = { a: [1] };

  get total(): number {
    return this.#total;
  }
}

const outcomeBy = (output: Schema<unknown>) =>
  outcomeWith(
    // Arktype cannot transform a frozen object.
    output["~standard"].vendor === "arktype" ? new Row() : Object.freeze(new Row()),
    { type: "a", protocol: {}, activities: { call: { input: z.null(), output } } },
    "call",
  );

const double = (cents: number): number => cents * 2;
const lines = { lines: [{ cents: 2 }] };

const kept: Record<string, [Schema<unknown>, unknown]> = {
  "a field and a getter": [z.object({ id: z.string(), total: z.int() }), { id: "r1", total: 7 }],
  "a part of a cycle": [z.object({ self: z.object({ id: z.string() }) }), { self: { id: "r1" } }],
  "the input of a transform": [
    z.object({ lines: z.array(z.object({ cents: z.int().transform(double) })) }),
    lines,
  ],
  "fields that are renamed": [
    z.object({ id: z.string(), extra: z.unknown() }).transform(({ id, extra }) => ({
      receipt: id,
      more: extra,
    })),
    { id: "r1", extra: { a: [1] } },
  ],
  "what is coerced": [
    z.object({ at: z.coerce.date(), serial: z.coerce.number() }),
    { at: "1970-01-01T00:00:00.000Z", serial: "5" },
  ],
  "the branch of a union": [z.union([z.object({ raw: z.int() }), z.object({ id: z.string() })]), {
    id: "r1",
  }],
  "what valibot names": [
    v.object({ lines: v.array(v.object({ cents: v.pipe(v.number(), v.transform(double)) })) }),
    lines,
  ],
  "what arktype names": [
    type({ lines: type({ cents: type("number").pipe(double) }).array() }),
    lines,
  ],
};

for (const [what, [schema, value]] of Object.entries(kept)) {
  Deno.test(`a result that cannot be stored whole keeps ${what}`, () => {
    assertEquals<unknown>(outcomeBy(schema), { type: "done", value });
  });
}

Deno.test("a result is unstorable if its schema keeps what cannot be stored", () => {
  const cases: [Schema<unknown>, string][] = [
    [z.object({ at: z.date() }), "a Date"],
    [z.object({ at: z.unknown() }), "a Date"],
    [z.object({ at: z.string() }), "output.at"],
    [z.looseObject({ id: z.string() }), "not JSON"],
    [z.any(), "a Row"],
  ];
  for (const [schema, words] of cases) {
    assertStringIncludes(Object(outcomeBy(schema)).unstorable, words);
  }
});

Deno.test("only the fields that a schema keeps count towards the size of a result", () => {
  const outcomeOf = (output: Schema<unknown>, length: number) => {
    const agent = { type: "a", protocol: {}, activities: { call: { input: z.null(), output } } };
    return outcomeWith({ id: 1, raw: "x".repeat(length) }, agent, "call");
  };
  for (const length of [100_000, valueBytesMax]) {
    assertEquals(outcomeOf(z.object({ id: z.int() }), length), { type: "done", value: { id: 1 } });
  }
  assertEquals(outcomeOf(z.object({ raw: z.string() }), valueBytesMax), {
    type: "done",
    unstorable: "its result is too large: it has 4194314 bytes of JSON, expected at most 4194304",
  });
});
