// Serves Conduit on Deno, with one client for each agent.

import { AgentClient } from "ovid/client";
import { createApp } from "./app.ts";
import grid from "./grid.json" with { type: "json" };
import { Store } from "./store.ts";

const store = new Store(
  new AgentClient({ agent: "users", boxes: grid.agents.users.boxes }),
  new AgentClient({ agent: "articles", boxes: grid.agents.articles.boxes }),
);

Deno.serve({
  hostname: "127.0.0.1",
  port: Number(Deno.args[0] ?? 8000),
  onListen: ({ port }) => console.log(`Serving http://127.0.0.1:${port}/api/`),
}, createApp(store, Deno.env.get("JWT_SECRET") || crypto.randomUUID()).fetch);
