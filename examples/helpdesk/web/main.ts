// Serves the help desk on Deno for two tenants, and prints the address of each one's inbox.

import { sign } from "hono/jwt";
import { AgentClient } from "ovid/client";
import grid from "../grid.json" with { type: "json" };
import type report from "../report.ts";
import { createApp } from "./app.ts";

const { boxes } = grid.agents.tickets;
const secret = Deno.env.get("JWT_SECRET") || crypto.randomUUID();
const app = createApp({
  tickets: new AgentClient({ agent: "tickets", boxes }),
  suggestions: new AgentClient({ agent: "suggestions", boxes }),
  erasures: new AgentClient({ agent: "erasures", boxes }),
}, secret);
const port = Number(Deno.args[0] ?? 8000);
const { addr } = Deno.serve({ hostname: "127.0.0.1", port, onListen() {} }, app.fetch);

await using reports = new AgentClient<typeof report>({ agent: "reports", boxes });
for (const tenant of ["acme", "globex"]) {
  // A second `start` starts nothing, so every copy of this program may send it.
  await reports.ask({ type: "start", key: tenant, input: { tenant } }, { deadlineMs: 60_000 });
  const token = await sign({ sub: tenant }, secret, "HS256");
  console.log(`${tenant}: http://127.0.0.1:${addr.port}/#${token}`);
}
