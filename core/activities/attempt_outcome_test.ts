import { assert, assertEquals } from "@std/assert";
import { errorLengthMax, shortError } from "../error.ts";
import { z } from "zod";
import { NonRetryableError } from "../contract/activity.ts";
import { messageWithCause, outcomeOfThrow, outcomeWith } from "./attempt_outcome.ts";

Deno.test("an error derived from NonRetryableError is final, whatever its name and its copy of the class", async () => {
  const copy = await import(`${import.meta.resolve("../contract/activity.ts")}?copy`);
  // As a minifier does.
  Object.defineProperty(copy.NonRetryableError, "name", { value: "t" });
  const bases: typeof NonRetryableError[] = [NonRetryableError, copy.NonRetryableError];
  for (const base of bases) {
    class Declined extends base {
      constructor() {
        super("no");
        this.name = "Declined";
      }
    }
    class Expired extends Declined {
      override readonly name = "Expired";
    }
    for (const error of [new base("no"), new Declined(), new Expired()]) {
      assertEquals(outcomeOfThrow(error), { type: "failed", error: "no", isFinal: true });
    }
  }
  const namesake = Object.assign(new Error("no"), { name: "NonRetryableError" });
  assertEquals(outcomeOfThrow(namesake), { type: "failed", error: "no", isFinal: false });
});

Deno.test("outcomeOfThrow() lets an attempt be repeated whose fetch was aborted", () => {
  const outcome = outcomeOfThrow(new DOMException("too late", "AbortError"));
  assertEquals(outcome, { type: "failed", error: "too late", isFinal: false });
});

Deno.test("messageWithCause() names the errors of an AggregateError, also if that is the cause", () => {
  const cause = new AggregateError([new Error("refused"), new Error("refused"), "too late"]);
  assertEquals(messageWithCause(cause, String), "AggregateError: refused; too late");
  assertEquals(
    messageWithCause(new Error("no mail", { cause }), String),
    "no mail: refused; too late",
  );
});

Deno.test("a result that is too large fails its activity, unless that must never give up", () => {
  const outcomes = [10, Infinity].map((attempts) => {
    const activities = { load: { input: z.null(), output: z.string(), attempts } };
    return outcomeWith("x".repeat(4 << 20), { protocol: {}, activities }, "load");
  });
  const why = "its result is too large: it has 4194306 bytes of JSON, expected at most 4194304";
  assertEquals(outcomes, [
    { type: "failed", error: why, isFinal: true },
    { type: "done", unstorable: why },
  ]);
});

Deno.test("a long error keeps the beginning and the end of each cause", () => {
  const long = (name: string, length: number) =>
    `${name} begins ${"x ".repeat(length)}${name} ends`;
  for (
    const lengths of [[2000, 0, 0], [0, 2000, 0], [2000, 2000, 2000], [1e5, 0, 1e5], [300, 0, 0]]
  ) {
    const names = ["query", "driver", "server"];
    const error = names.reduceRight(
      (cause, name, at) => new Error(long(name, lengths[at]), { cause }),
      undefined,
    );
    const stored = shortError(`step save failed: ${outcomeOfThrow(error).error}`);
    assert(stored.length <= errorLengthMax);
    for (const name of names) {
      assert(stored.includes(`${name} begins`) && stored.includes(`${name} ends`));
    }
  }
});

Deno.test("a cause that a long message quotes in its middle is kept, and a secret is never cut in two", () => {
  const cause = new Error("duplicate key");
  const secret = "s3cr3t".repeat(5);
  for (let at = 150; at < 250; at++) {
    const message = `${"x".repeat(at)} ${secret} ${"y".repeat(900)} duplicate key ${
      "z".repeat(900)
    }`;
    const text = messageWithCause(
      new Error(message, { cause }),
      (all) => all.replace(secret, "***"),
    );
    assert(text.endsWith(": duplicate key") && !text.includes("s3"), text);
  }
});
