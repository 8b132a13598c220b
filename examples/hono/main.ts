// Serves the routes on Deno, with one client for all of them.

import { AgentClient } from "ovid/client";
import { createApp } from "./app.ts";
import grid from "./grid.json" with { type: "json" };
import type stock from "./stock.ts";

const client = new AgentClient<typeof stock>({ agent: "stock", boxes: [grid.agents.stock.box] });

Deno.serve({
  hostname: "127.0.0.1",
  port: Number(Deno.args[0] ?? 8000),
  onListen: ({ port }) => console.log(`Serving http://127.0.0.1:${port}/stock/`),
}, createApp(client).fetch);
