// A channel whose messages are an array in version 1, and rows from version 2 on.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";

const key = z.string();
const script = z.object({ key, operations: z.array(z.any()), throws: z.boolean().optional() });
const common = {
  type: "channel",
  keyedBy: "key",
  protocol: {
    fill: z.object({ key, texts: z.array(z.string()) }),
    write: script,
    read: script,
    results: z.object({ results: z.array(z.any()), fields: z.array(z.string()).optional() }),
  },
  requests: { fill: null, write: "results" },
  queries: { read: "results" },
};

/** How version 1 adds messages. */
export type Writer = "update" | "apply";

const applying = {
  record: z.array(z.string()),
  apply: (durable, texts) => void durable.messages.push(...texts.map((text) => ({ text }))),
};

export const arrayChannel = (writer: Writer) =>
  defineAgent({
    ...common,
    durable: z.object({
      writes: z.int().default(0),
      messages: z.array(z.object({ text: z.string() })).default([]),
    }),
    ...writer === "apply" && applying,
    on: {
      fill({ durable: { messages } }, { texts }, ctx) {
        if (writer === "apply") ctx.append(texts);
        else ctx.update({ messages: [...messages, ...texts.map((text) => ({ text }))] });
      },
      write: () => ({ results: [] }),
      read: () => ({ results: [] }),
    },
  });

/** The steps of the collection mark each text with their versions. */
export const marked = (text: string, version: number): string => `${text} v${version}`;

/** `[METHOD, ...ARGUMENTS]` of the collection, "drop", which deletes the entity, or "spread", which updates all of its state. */
function run(operations, { durable }, ctx) {
  return operations.map(([method, ...given]) => {
    if (method === "drop") return ctx.delete() ?? null;
    if (method === "spread") return ctx.update({ ...durable, writes: durable.writes + 1 }) ?? null;
    return ctx.rows.messages[method](...given) ?? null;
  });
}

/** @param steps The versions that have a step, both for the state and for the rows. */
export function rowChannel(writer: Writer, version: number, steps: readonly number[]) {
  const table = (step) => Object.fromEntries(steps.map((to) => [to, (old) => step(old, to)]));
  return defineAgent({
    ...common,
    version,
    durable: z.object({ writes: z.int().default(0) }),
    ...writer === "apply" && applying,
    index: ({ writes }) => ({ writes }),
    upgrade: table((old, to) => to === 2 ? old : { writes: old.writes }),
    rows: {
      messages: {
        schema: z.object({ text: z.string() }),
        from: { field: "messages", version: 2 },
        upgrade: table(({ text }, to) => ({ text: marked(text, to) })),
      },
    },
    on: {
      fill() {},
      write(state, { operations, throws }, ctx) {
        const results = run(operations, state, ctx);
        if (throws) throw new Error("a bug in a request");
        return { results };
      },
      read: (state, { operations }, ctx) => ({
        results: run(operations, state, ctx),
        fields: Object.keys(state.durable),
      }),
    },
  });
}
