// What till and my_counter promise together.

import { defineInvariant } from "ovid/sim";
import counter from "./my_counter.ts";
import till from "./till.ts";

export default defineInvariant({
  doc: "Each sale is counted once, and in the end all of them are.",
  always(view) {
    const sold = view.of(till)[0];
    const counted = view.of(counter)[0];
    if (sold === undefined || counted === undefined) return;
    const { sum } = sold.state.durable;
    const { total } = counted.state.durable;
    if (total > sum) throw new Error(`${total} were counted, and ${sum} were sold`);
  },
  eventually: (view) =>
    view.of(till).every(({ state: { durable: { sum } } }) =>
      view.of(counter).every(({ state }) => state.durable.total === sum)
    ),
});
