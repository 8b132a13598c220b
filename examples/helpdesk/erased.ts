// Each customer signs every mail with an address, which is also the key of that customer's erasure.

import { defineInvariant } from "ovid/sim";
import erasure from "./erasure.ts";
import suggestion from "./suggestion.ts";
import ticket from "./ticket.ts";

export default defineInvariant({
  doc: "An erased person's text is nowhere: in no ticket, and in no step of a suggestion.",
  agent: suggestion,
  // A view lacks the steps of runs, so `onChange` collects them.
  memory: () => new Map<string, string>(),
  onChange({ key, after }, runs) {
    runs.set(key, JSON.stringify(after ?? null));
  },
  always(view, runs) {
    for (const [person, { status }] of view.entities(erasure)) {
      if (status !== "done") continue;
      for (const [key, state] of view.entities(ticket)) {
        const text = JSON.stringify([state, view.rows(ticket, key, "mails")]);
        if (text.includes(person)) throw new Error(`ticket ${key} has ${person}`);
      }
      for (const [key, run] of runs) {
        if (run.includes(person)) throw new Error(`suggestion ${key} has ${person}`);
      }
    }
  },
});
