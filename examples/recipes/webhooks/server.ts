// Takes the provider's webhooks. It stores nothing, so run as many copies as you like.

import { Buffer } from "node:buffer";
import { createHmac, timingSafeEqual } from "node:crypto";
import process from "node:process";
import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { AgentClient } from "ovid/client";
import grid from "./grid.json" with { type: "json" };
import { type default as invoice, report } from "./invoice.ts";

const secret = process.env.WEBHOOK_SECRET ?? "";
if (secret.length < 16) throw new Error("Set WEBHOOK_SECRET, with at least 16 characters");

function isSigned(body: ArrayBuffer, signature = ""): boolean {
  const wanted = createHmac("sha256", secret).update(Buffer.from(body)).digest();
  const given = Buffer.from(signature, "hex");
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}

const { boxes } = grid.agents.invoices;
const invoices = new AgentClient<typeof invoice>({ agent: "invoices", boxes });
const app = new Hono();

app.post("/webhook", bodyLimit({ maxSize: 65_536 }), async (c) => {
  const body = await c.req.arrayBuffer();
  if (!isSigned(body, c.req.header("X-Signature"))) return c.text("Wrong signature", 401);
  const event = report.safeParse(await c.req.json().catch(() => null));
  if (!event.success) return c.text("Unknown event", 400);
  // If this throws, the provider gets status 500, and delivers the event again.
  await invoices.ask({ type: "report", ...event.data });
  return c.text("Stored");
});

// On Node, pass app to serve() of @hono/node-server.
Deno.serve({
  hostname: "127.0.0.1",
  port: Number(process.argv[2] ?? 8000),
  onListen: ({ port }) => console.log(`Serving http://127.0.0.1:${port}/webhook`),
}, app.fetch);
