import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { finish } from "../../data/capture.ts";
import { encodeData } from "../../data/data.ts";
import { defineAgent } from "../../definitions/define.ts";
import { formatRow, loadEntity } from "../../host/records/entity_row.ts";
import { replay } from "../../host/records/replay.ts";

const text = z.string().default("");
const durable = z.object({
  owner: text,
  note: z.string().optional(),
  lines: z.array(z.object({ item: z.string(), unit: text })).default([]),
});
const stored = {
  owner: "ann",
  note: "n",
  lines: [{ item: "tea", unit: "kg" }, { item: "jam", unit: "" }],
};
const update = [{ "ovid.update": stored }];

const define = (parts: object) =>
  defineAgent({ type: "a", protocol: {}, on: {}, version: 2, durable, ...parts });

function fromRow(parts: object, row: object, later: unknown[] = []): unknown {
  const code = { definition: define({ keyedBy: "key", ...parts }), attrs: {}, given: {} };
  const records = later.map((record) => JSON.stringify(["k", record]));
  return loadEntity(code, "k", formatRow({ version: 1, ...row }), records);
}

const withApply = { record: z.string(), apply() {} };

const loads = {
  "a row": (parts) => fromRow(parts, { state: stored }),
  "an entity's update": (parts) => fromRow(parts, {}, [update]),
  "a row and a record": (parts) => fromRow({ ...parts, ...withApply }, { state: stored }, ["r"]),
  "a snapshot": (parts) => {
    const snapshot = { version: 1, durable: [encodeData(stored)] };
    return finish(replay(define(parts), { snapshot, records: [] }, {}));
  },
  "a journal": (parts) => finish(replay(define(parts), { records: [JSON.stringify(update)] }, {})),
};

for (const [source, load] of Object.entries(loads)) {
  Deno.test(`a state fails if upgrade() omits a field that has a value: ${source}`, () => {
    const omitting = {
      "owner": ({ owner: _, ...rest }) => rest,
      "note": ({ note: _, ...rest }) => rest,
      "lines[].unit": (old) => ({ ...old, lines: old.lines.map(({ item }) => ({ item })) }),
    };
    for (const [path, upgrade] of Object.entries(omitting)) {
      assertThrows(() => load({ upgrade }), Error, `upgrade() omits durable.${path}. Return it`);
    }
  });

  Deno.test(`upgrade() can reset a field, drop an element, and omit a default: ${source}`, () => {
    const [tea, jam] = stored.lines;
    const changes = [
      [{ owner: undefined }, { owner: "" }],
      [{ note: undefined }, { note: undefined }],
      [{ lines: [{ ...tea, unit: undefined }] }, { lines: [{ ...tea, unit: "" }] }],
      [{ lines: [jam] }, { lines: [jam] }],
      [{ lines: [{ item: "jam" }, tea] }, { lines: [jam, tea] }],
    ];
    for (const [change, expected] of changes) {
      const state = load({ upgrade: (old) => ({ ...old, ...structuredClone(change) }) });
      assertEquals(JSON.stringify(state), JSON.stringify({ ...stored, ...expected }));
    }
  });
}

Deno.test("an entity whose durable is a function fails if upgrade() omits a field of that", () => {
  const parts = { ...withApply, durable: () => ({ owner: "" }) };
  const load = (upgrade) => fromRow({ ...parts, upgrade }, { state: stored });
  assertThrows(() => load(() => ({})), Error, "upgrade() omits durable.owner");
  assertEquals(load(({ owner }) => ({ owner })), { owner: "ann" });
});
