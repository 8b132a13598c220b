import { defineInvariant } from "ovid/sim";
import assistant from "../assistant.ts";
import channel from "../channel.ts";
import erasure from "../erasure.ts";

export default defineInvariant({
  doc: "An erased user has no message and no reaction, and no run of the assistant has read one.",
  agent: assistant,
  // A view lacks the steps of runs, so `onChange` collects them.
  memory: () => new Map<string, string>(),
  onChange({ key, after }, runs) {
    runs.set(key, JSON.stringify(after ?? null));
  },
  always(view, runs) {
    for (const [user, { status }] of view.entities(erasure)) {
      if (status !== "done") continue;
      for (const key of view.entities(channel).keys()) {
        const own = view.rows(channel, key, "messages").find(({ row }) =>
          row.author === user || row.reactions.some((each) => each.user === user)
        );
        if (own) throw new Error(`the message ${own.id} of ${key} has ${user}`);
      }
      for (const [key, run] of runs) {
        if (run.includes(`"author":"${user}"`)) throw new Error(`the run ${key} has read ${user}`);
      }
    }
  },
});
