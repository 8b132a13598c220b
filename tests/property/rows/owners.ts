// The agent of the property test of rows. A request is a script of operations on the rows of one entity.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";

export const collections = ["log", "tags"];

/** `[METHOD, COLLECTION, ...ARGUMENTS]`, or "drop", which deletes the entity. */
export type Operation = readonly [string, ...unknown[]];

function run(operations: Operation[], ctx) {
  return operations.map(([method, name, ...given]) =>
    (method === "drop" ? ctx.delete() : ctx.rows[name][method](...given)) ?? null
  );
}

/** How much the steps of all versions up to this one add to a row's `at`. Only even versions have a step. */
export const shiftOf = (version: number): number => Math.floor(version / 2);

/** What a deploy can change. */
export interface Code {
  readonly version: number;
  /** Chooses between two sets of indexes. */
  readonly isReindexed: boolean;
}

export const firstCode: Code = { version: 1, isReindexed: false };

/** The options of a collection for lists. At first, "tags" has none. */
export function listOptionsOf({ isReindexed }: Code, name: string) {
  if (name === "tags" && !isReindexed) return {};
  return {
    index: isReindexed
      ? ({ kind, at, labels }) => ({ kind, at, labels, band: Math.abs(at) % 3 })
      : ({ kind, at, labels }) => ({ kind, at, labels, band: Math.abs(at) % 2 }),
    sortable: isReindexed
      ? ["kind", ["kind", "at"], ["key", "kind", "at"]]
      : ["kind", ["key", "at"], ["key", "kind", "id"], ["band", "id"]],
    search: ({ text }) => text,
  };
}

/** From version 2 on, a row has one more field. */
export function ownersOf(code: Code) {
  const { version } = code;
  const schema = z.object({
    text: z.string(),
    kind: z.string().nullable(),
    at: z.number(),
    labels: z.array(z.string()),
    ...version > 1 && { later: z.int().optional() },
  });
  const upgrade = Object.fromEntries(
    Array.from(
      { length: shiftOf(version) },
      (_, index) => [2 * index + 2, (old) => ({ ...old, at: old.at + 1 })],
    ),
  );
  const script = z.object({ key: z.string(), operations: z.array(z.any()) });
  return defineAgent({
    type: "owner",
    keyedBy: "key",
    version,
    protocol: {
      write: script.extend({ end: z.enum(["return", "count", "throw"]) }),
      read: script,
      results: z.object({ results: z.array(z.any()), serial: z.int() }),
    },
    requests: { write: "results" },
    queries: { read: "results" },
    durable: z.object({ serial: z.int().default(0) }),
    index: ({ serial }) => ({ serial }),
    rows: Object.fromEntries(
      collections.map((
        name,
      ) => [name, { schema, ...version > 1 && { upgrade }, ...listOptionsOf(code, name) }]),
    ),
    on: {
      write({ durable: { serial } }, { operations, end }, ctx) {
        const results = run(operations, ctx);
        if (end === "throw") throw new Error("a bug in a request");
        // The serial shows in which order concurrent requests have run.
        if (end === "count") ctx.update({ serial: serial + 1 });
        return { results, serial };
      },
      read: ({ durable: { serial } }, { operations }, ctx) => ({
        results: run(operations, ctx),
        serial,
      }),
    },
  });
}
