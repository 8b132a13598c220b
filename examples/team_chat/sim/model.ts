import { defineStandIn } from "ovid/sim";
import assistant from "../assistant.ts";

export default defineStandIn({
  name: "model",
  agent: assistant,
  state: () => ({}),
  activities: {
    model(_state, chat) {
      const { role, text = "" } = chat.at(-1) ?? {};
      const tool = (["ticket", "search"] as const).find((name) => text.includes(name));
      return role === "user" && tool
        ? { text: "", call: { tool, argument: "hi" } }
        : { text: "ok" };
    },
    ticket: () => "T-1",
  },
});
