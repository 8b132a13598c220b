// The types of returned answers. The compiler makes these checks.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";

const question = z.object({ isOpen: z.boolean() });
const status = z.enum(["open", "closed"]);

const parts = {
  type: "door",
  protocol: {
    look: question,
    knock: question,
    list: question,
    state: z.object({ status, floor: z.literal([1, 2]).optional() }),
    verdict: z.discriminatedUnion("ok", [
      z.object({ ok: z.literal(true), code: z.int() }),
      z.object({ ok: z.literal(false), why: z.enum(["locked"]) }),
    ]),
    doors: z.object({
      all: z.array(z.object({ status, tags: z.array(status) })),
      at: z.tuple([z.int(), status]),
    }),
  },
  requests: { knock: "verdict" },
  queries: { look: "state", list: "doors" },
} as const;

export const withLiterals = () =>
  defineAgent({
    ...parts,
    on: {
      look: (_, { isOpen }) => ({ status: isOpen ? "open" : "closed", floor: 2 }),
      knock(_, { isOpen }) {
        if (isOpen) return { ok: true, code: 7 };
        return { ok: false, why: "locked" };
      },
      list: (_) => ({
        all: [{ status: "open", tags: [] }, { status: "closed", tags: ["open", "closed"] }],
        at: [1, "open"],
      }),
    },
  });

export const withoutParameters = () =>
  defineAgent({ ...parts, on: { look: () => ({ status: "open" }) } });

export const withWrongLiterals = () =>
  defineAgent({
    ...parts,
    on: {
      // @ts-expect-error The status is not in its enum.
      look: (_) => ({ status: "ajar" }),
      // @ts-expect-error A refusal has no code.
      knock: (_) => ({ ok: false, code: 7 }),
      // @ts-expect-error The tuple has two elements.
      list: (_) => ({ all: [], at: [1] }),
    },
  });
