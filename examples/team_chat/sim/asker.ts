// Asks the assistant for a ticket, follows its answer as the page does, and decides.

import { defineScriptedClient, OperationError } from "ovid/sim";
import { agents, enter } from "./enter.ts";

export default defineScriptedClient({
  name: "asker",
  agents,
  clients: [1, 2],
  *run(client) {
    const me = yield* enter(client);
    const changes = yield* client.subscribe("channels", { rows: "messages", key: me.channel });
    const { id } = yield* client.ask("channels", { type: "post", ...me, text: "@ai ticket" });
    // A generated client may have made it leave.
    if (id === undefined) return;
    for (;;) {
      const event = yield* changes.next();
      if (event.type === "deleted" || event.type === "deletedRange") return;
      if (event.type === "ovid.missed") throw new Error("the feed has a gap");
      if (event.id !== id + 1) continue;
      const { phase = "done", turn = 0 } = event.row.assist ?? {};
      if (phase === "done") return;
      if (phase !== "approval") continue;
      const decision = { user: me.user, turn, approve: client.random() < 0.7 };
      try {
        yield* client.ask("assistants", {
          type: "decide",
          key: `${me.channel}#${id + 1}`,
          ...decision,
        });
      } catch (error) {
        // The wait has timed out, or an erasure has deleted the run.
        if (!(error instanceof OperationError)) throw error;
      }
    }
  },
});
