// A service that stores one text for each key, and large texts for it. It also runs on 0.3.0.

/** The source of the agent. `make` gives a long answer to a short question. */
export const textsAgent = `import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "texts",
  keyedBy: "key",
  protocol: {
    put: z.object({ key, text: z.string() }),
    get: z.object({ key }),
    make: z.object({ key, length: z.int() }),
    stored: z.object({ length: z.int() }),
    found: z.object({ text: z.string() }),
  },
  requests: { put: "stored" },
  queries: { get: "found", make: "found" },
  durable: z.object({ text: z.string().default("") }),
  on: {
    put(_, { text }, ctx) {
      ctx.update({ text });
      ctx.answer({ type: "stored", length: text.length });
    },
    get: ({ durable: { text } }, _, ctx) => ctx.answer({ type: "found", text }),
    make: (_, { length }, ctx) => ctx.answer({ type: "found", text: "x".repeat(length) }),
  },
});`;

/** Texts whose JSON has about this many bytes. Their characters take one, three and two bytes. */
export function textsOf(bytes: number): { ASCII: string; CJK: string; quotes: string } {
  return { ASCII: "x".repeat(bytes), CJK: "漢".repeat(bytes / 3), quotes: '"'.repeat(bytes / 2) };
}
