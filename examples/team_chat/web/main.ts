// Serves the chat on Deno.

import { AgentClient } from "ovid/client";
import grid from "../grid.json" with { type: "json" };
import { createApp } from "./app.ts";

const { boxes } = grid.agents.channels;
const app = createApp({
  users: new AgentClient({ agent: "users", boxes }),
  channels: new AgentClient({ agent: "channels", boxes }),
  assistants: new AgentClient({ agent: "assistants", boxes }),
  digests: new AgentClient({ agent: "digests", boxes }),
  erasures: new AgentClient({ agent: "erasures", boxes }),
});
Deno.serve({
  hostname: "127.0.0.1",
  port: Number(Deno.args[0] ?? 8000),
  onListen: ({ port }) => console.log(`http://127.0.0.1:${port}/`),
}, app.fetch);
