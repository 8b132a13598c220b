import { assertEquals } from "@std/assert";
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
  assertEquals(messageWithCause(cause), "AggregateError: refused; too late");
  assertEquals(messageWithCause(new Error("no mail", { cause })), "no mail: refused; too late");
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
