// Signs each text, and is erased while a scheduled message and the assistant are under way.

import { defineScriptedClient } from "ovid/sim";
import { agents, enter } from "./enter.ts";

export default defineScriptedClient({
  name: "leaver",
  agents,
  clients: [0, 2],
  *run(client) {
    const me = yield* enter(client);
    const text = `${client.pick(["hello", "@ai", "@ai search"])}, says ${me.user}`;
    const { id = 1 } = yield* client.ask("channels", { type: "post", ...me, text });
    yield* client.ask("channels", { type: "edit", ...me, id, text: `${text}!` });
    yield* client.ask("channels", { type: "react", ...me, id: 1, emoji: "+1", isOn: true });
    const at = client.wallNow + client.integer(0, 200);
    yield* client.ask("users", { type: "schedule", ...me, text, at });
    yield* client.ask("erasures", { type: "start", key: me.user, input: { user: me.user } });
  },
});
