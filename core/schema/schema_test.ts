import { assertEquals } from "@std/assert";
import { z } from "zod";
import {
  describeIssues,
  describeMismatch,
  issuePath,
  type Schema,
  toJsonSchema,
  validate,
} from "./schema.ts";

function schemaOf(verdict: unknown): Schema<unknown> {
  const standard = { version: 1, vendor: "test", validate: () => verdict };
  return { "~standard": standard } as Schema<unknown>;
}

Deno.test("validate() gives the value that the schema made, or its issues", () => {
  assertEquals(validate(z.string().transform(Number), "12"), { ok: true, value: 12 });
  const refused = validate(z.object({ a: z.array(z.int()) }), { a: [1, "b"] });
  assertEquals(refused.ok, false);
  if (!refused.ok) {
    assertEquals(describeIssues(refused.issues, "attrs").split(":")[0], "attrs.a[1]");
  }
});

Deno.test("validate() works with any validator of the Standard Schema family", () => {
  assertEquals(validate(schemaOf({ value: 1 }), 0), { ok: true, value: 1 });
  const issues = [{ message: "no" }];
  assertEquals(validate(schemaOf({ issues }), 0), { ok: false, issues });
});

Deno.test("validate() refuses what a schema cannot judge, and says why", () => {
  const why = (schema: Schema<unknown>, value: unknown) => describeMismatch(schema, value);
  const late = "the schema gave no answer at once: it is asynchronous, or its code failed";
  assertEquals(why(schemaOf(Promise.resolve({ value: 1 })), 0), late);
  assertEquals(why(schemaOf(Promise.reject(new Error("no"))), 0), late);
  // A length that cannot be compared with a number, which any client may send.
  const length: unknown = JSON.parse('{"length": {"toString": 1, "valueOf": 1}}');
  assertEquals(why(z.array(z.int()).min(1), length), late);
  const thrower: Schema<unknown> = {
    "~standard": {
      version: 1,
      vendor: "test",
      validate() {
        throw new Error("This will never do");
      },
    },
  };
  assertEquals(why(thrower, 0), "the schema failed: This will never do");
});

Deno.test("issuePath() writes keys, indices and segments as in code", () => {
  const message = "no";
  assertEquals(issuePath({ message }), "");
  assertEquals(issuePath({ message }, "attrs"), "attrs");
  assertEquals(issuePath({ message, path: ["a", 0, { key: "b" }, { key: 1 }] }), "a[0].b[1]");
  assertEquals(issuePath({ message, path: ["a"] }, "attrs"), "attrs.a");
});

Deno.test("describeIssues() writes all issues on one line", () => {
  const issues = [{ message: "expected a", path: ["x"] }, { message: "expected b" }];
  assertEquals(describeIssues(issues), "x: expected a; expected b");
});

Deno.test("toJsonSchema() is undefined where the library cannot tell", () => {
  assertEquals(toJsonSchema(schemaOf({ value: 1 })), undefined);
  assertEquals(toJsonSchema(z.object({ a: z.string() }))?.type, "object");
});

Deno.test("a large value is refused at its first wrong part, and a small one with all of them", () => {
  let judged = 0;
  const schema = z.array(z.preprocess((item) => (judged++, item), z.int()));
  assertEquals(describeMismatch(schema, Array(100_000).fill(null))?.split(":")[0], "[0]");
  assertEquals(judged, 1);
  assertEquals(validate(schema, Array(100_000).fill(1)).ok, true);
  assertEquals(
    describeMismatch(schema, Array(12).fill(null))?.split("; ").slice(9).join("; ").endsWith(
      "; and 2 more",
    ),
    true,
  );
});
