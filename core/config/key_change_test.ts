import { assertEquals } from "@std/assert";
import { z } from "zod";
import { keyChangeOf } from "./key_change.ts";

const changeBy = (user) =>
  keyChangeOf({
    keyedBy: "user",
    on: { add() {} },
    protocol: { add: z.object({ user, n: z.int() }) },
  });

Deno.test("keyChangeOf() says what a schema would make of a key", () => {
  assertEquals(
    [
      z.string().trim(),
      z.email().toLowerCase(),
      z.coerce.number(),
      z.string().default("a"),
      z.string().regex(/^o-\w$/).toUpperCase(),
    ].map(changeBy),
    [
      'protocol.add would turn the key " Ann " into "Ann"',
      'protocol.add would turn the key "Ann@Example.com" into "ann@example.com"',
      'protocol.add would turn the key "007" into "7"',
      "protocol.add has a default for the key",
      "protocol.add transforms the key",
    ],
  );
});

Deno.test("keyChangeOf() accepts a schema that leaves each key with its entity", () => {
  for (
    const schema of [
      z.string().optional(),
      z.int(),
      z.uuid(),
      z.enum(["a"]),
      z.int().transform(String),
      z.coerce.string(),
    ]
  ) {
    assertEquals(changeBy(schema), undefined);
  }
});
