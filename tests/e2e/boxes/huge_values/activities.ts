// The activities of giver.ts and runs.ts.

import { values } from "./values.ts";

export default {
  take: () => null,
  give: (name) => values[name](),
  raise(name) {
    throw new Error(values[name]());
  },
  raiseValue(name) {
    throw values[name]();
  },
  emit: (name, ctx) => ctx.emit({ type: "done", value: values[name]() }),
};
