import { defineInvariant } from "ovid/sim";
import assistant from "../assistant.ts";

export default defineInvariant({
  doc: "A ticket is filed only after an approval.",
  agent: assistant,
  onChange({ key, after }) {
    const steps = after?.steps ?? [];
    const approvals = steps.filter((step) => step.name === "decide" && step.result?.approve);
    if (steps.filter(({ name }) => name === "ticket").length > approvals.length) {
      throw new Error(`${key} files a ticket without an approval`);
    }
  },
});
