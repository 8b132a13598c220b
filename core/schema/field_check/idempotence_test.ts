import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../definitions/define.ts";
import { isIdempotent } from "./idempotence.ts";

const durable = z.object({ cents: z.int().default(0), tags: z.array(z.string()).default([]) });

Deno.test("isIdempotent() is not misled by empty values, or by a state that is not converted yet", () => {
  const judge = (upgrade) => {
    const agent = defineAgent({ type: "a", version: 3, protocol: {}, durable, upgrade, on: {} });
    return [1, 2].map((version) => isIdempotent(agent, [{ state: { cents: 0 }, version }], 2));
  };
  assertEquals(judge((old) => ({ ...old, cents: old.cents * 100 })), [false, false]);
  assertEquals(judge((old) => ({ ...old, tags: [] })), [false, false]);
  assertEquals(judge((old) => ({ tags: [], ...old })), [true, true]);
  assertEquals(judge((old) => durable.parse(old)), [true, true]);
});
