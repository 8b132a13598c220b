import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { initialOf, playing, recording } from "./tape.ts";

Deno.test("a repeated step clears its fields, and passes on the fields that it has received", () => {
  const definition = defineAgent({
    type: "desk",
    protocol: {},
    durable: z.object({
      note: z.string().optional(),
      n: z.int().default(0),
      line: z.object({ units: z.int() }).optional(),
    }),
    on: {},
  });
  const line = { units: 1, discount: 5 };
  const handler = (ctx) => (ctx.update({ note: "x", n: 1, line }), ctx.clear("note", "n"));
  const received = { verdictOn: () => "keep" };
  const [context, tape] = recording({ update() {}, clear() {}, received });
  handler(context);
  const code = { definition, attrs: {} };
  const state = { durable: initialOf(code) };
  const uses = [];
  handler(playing(tape, code, state, uses));
  assertEquals(state.durable, { n: 0, line });
  assertEquals(uses.map(({ text }) => text), tape.uses.map(({ text }) => text));
});
