// An agent whose rows can be followed, drawn changes of them, and a reader's copy.

import { defineAgent } from "ovid";
import { z } from "zod";
import { pick, randomInteger } from "../../core/random.ts";

/** Each act is the JSON of a method of the collection with its arguments, or of "drop" or "throw". */
export const notesOf = (collection = {}, fromClients = ["act", "rows.notes"]) =>
  defineAgent({
    type: "notes",
    keyedBy: "key",
    protocol: { act: z.object({ key: z.string(), acts: z.array(z.string()) }) },
    requests: { act: null },
    fromClients,
    durable: z.object({}),
    rows: {
      notes: { schema: z.object({ text: z.string() }), feed: true, ...collection },
      hidden: { schema: z.object({}), feed: true },
    },
    on: {
      act(_, { acts }, ctx) {
        for (const [kind, first, text] of acts.map((each) => JSON.parse(each))) {
          if (kind === "throw") throw new Error("drawn");
          if (kind === "drop") return ctx.delete();
          if (kind === "add") ctx.rows.notes.add({ text: first });
          else if (kind === "put") ctx.rows.notes.put(first, { text });
          else ctx.rows.notes.delete(first);
        }
      },
    },
  });

export default notesOf();

/** The acts of one step. */
export function drawActs(random: () => number, mayThrow = true): unknown[] {
  const id = () => random() < 0.8 ? randomInteger(random, 1, 12) : pick(random, ["", "a", "b c"]);
  const text = () => `${randomInteger(random, 0, 1e6)}`;
  const draw = () => {
    const kind = random();
    if (kind < 0.35) return ["add", text()];
    if (kind < 0.75) return ["put", id(), text()];
    if (kind < 0.9) return ["delete", id()];
    if (kind < 0.96) return ["delete", { [pick(random, ["gt", "gte", "lt", "lte"])]: id() }];
    return [kind < 0.99 && mayThrow ? "throw" : kind < 0.995 ? "delete" : "drop", {}];
  };
  return Array.from({ length: randomInteger(random, 1, 4) }, draw);
}

const compare = (a, b): number => a < b ? -1 : Number(a > b);

/** Applies a change to a reader's rows, by id. */
export function applyChange(copy: Map<unknown, unknown>, { type, id, row, range }): void {
  if (type === "row") copy.set(id, row);
  else if (type === "deleted") copy.delete(id);
  else {
    const holds = { gt: [1], gte: [0, 1], lt: [-1], lte: [-1, 0] };
    const isWithin = (id) =>
      Object.entries(range).every(([name, bound]) =>
        typeof id === typeof bound && holds[name].includes(compare(id, bound))
      );
    for (const id of copy.keys()) if (isWithin(id)) copy.delete(id);
  }
}
