// An agent that counts lines, and says what its disk holds by then. That must stay true through any crash, so a witness
// finds out a box that breaks a rule of the commit path. Real and simulated boxes run it.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";

const count = z.object({ count: z.int() });
const protocol = { had: count, has: count };

/** Takes the lines `add`, `ask` and `throw`. */
export const tally = defineAgent({
  type: "tally",
  doc: "Counts lines, and says how many it has counted.",
  protocol,
  early: ["had"],
  routes: ["witness"],
  devices: ["terminal"],
  record: z.object({ number: z.int() }),
  durable: () => ({ numbers: Array<number>() }),
  apply: (durable, { number }) => void durable.numbers.push(number),
  start: ({ durable }, ctx) => ctx.send("witness", { type: "has", count: durable.numbers.length }),
  on: {},
  onDevice: {
    terminal({ durable: { numbers } }, event, ctx) {
      if (event.type === "eof") return;
      if (event.text === "throw") throw new Error("it was told to throw");
      if (event.text === "add") {
        // This may leave before the record of its own step is on disk, but not before those of earlier steps.
        ctx.send("witness", { type: "had", count: numbers.length });
        ctx.append({ number: numbers.length });
      }
      ctx.send("witness", { type: "has", count: numbers.length });
    },
  },
});

/** Passes on what a tally of the same box says. It has no records of its own. */
export const herald = defineAgent({
  type: "herald",
  doc: "Passes on what a tally says.",
  protocol,
  // It promises nothing about records of its own, but must not spread those of the tally too soon.
  early: ["had", "has"],
  routes: ["witness"],
  on: {
    had: (_state, { count }, ctx) => ctx.send("witness", { type: "has", count }),
    has: (_state, { count }, ctx) => ctx.send("witness", { type: "has", count }),
  },
});

/** Throws if a tally has forgotten what it said. */
export const witness = defineAgent({
  type: "witness",
  doc: "Hears what a tally says.",
  protocol,
  init: () => ({ most: 0 }),
  on: { had: hear, has: hear },
});

function hear(state: { most: number }, { count }: { readonly count: number }): void {
  if (count < state.most) throw new Error(`the tally has ${count}, and said ${state.most}`);
  state.most = count;
}
