import { defineInvariant } from "ovid/sim";
import caspaxos from "./caspaxos.ts";

export default defineInvariant({
  doc: "A ballot has at most one value.",
  memory: () => new Map<string, string>(),
  always(view, registers) {
    for (const { id, state } of view.of(caspaxos)) {
      for (const [key, { accepted, register }] of state.durable.slots) {
        const name = `ballot ${accepted} of ${key}`;
        const text = JSON.stringify(register);
        if ((registers.get(name) ?? text) !== text) {
          throw new Error(`${id}: ${name} has two values`);
        }
        registers.set(name, text);
      }
    }
  },
});
