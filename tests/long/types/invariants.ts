// An invariant sees the states of agents with their types: the marked lines must not compile.

import { z } from "zod";
import { defineAgent } from "../../../mod.ts";
import { defineInvariant } from "../../../sim/mod.ts";

const keeper = defineAgent({
  type: "keeper",
  durable: z.object({ lines: z.array(z.string()).default([]) }),
  init: () => ({ typed: 0 }),
  on: {},
});

defineInvariant({
  doc: "It compiles.",
  always(view) {
    for (const { state } of view.of(keeper)) {
      const _lines: readonly string[] = state.durable.lines;
      // @ts-expect-error: a misspelt field does not compile.
      const _misspelt: unknown = state.durable.line;
      // @ts-expect-error: the state is read-only.
      state.typed = 9;
    }
  },
});
