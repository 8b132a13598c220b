// The web application. It keeps no state, and takes the tenant only from the caller's signed token.

import { createHash, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { type Context, Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { HTTPException } from "hono/http-exception";
import { jwt } from "hono/jwt";
import { type AgentClient, OperationError } from "ovid/client";
import { z } from "zod";
import type erasure from "../erasure.ts";
import type suggestion from "../suggestion.ts";
import type ticket from "../ticket.ts";
import { changes, incoming, name, refusal, reply, status, tags } from "../ticket.ts";

export interface Clients {
  readonly tickets: AgentClient<typeof ticket>;
  readonly suggestions: AgentClient<typeof suggestion>;
  readonly erasures: AgentClient<typeof erasure>;
}

const FILES = [
  ["/", "inbox.html", "text/html"],
  ["/inbox.css", "inbox.css", "text/css"],
  ["/inbox.js", "inbox.js", "text/javascript"],
] as const;

const REFUSALS = {
  unknown: [404, "There is no such ticket"],
  answered: [409, "A colleague has just replied, so this reply was not sent"],
} as const;

const inboxQuery = z.object({
  status: status.optional(),
  tags,
  search: z.string().trim().default(""),
  after: z.string().optional(),
});

/** @param secret Verifies the tokens of tenants. */
export function createApp(clients: Clients, secret: string): Hono {
  const app = new Hono();
  for (const [path, file, type] of FILES) {
    const content = readFileSync(new URL(file, import.meta.url), "utf8");
    const headers = {
      "Content-Type": `${type}; charset=utf-8`,
      "Content-Security-Policy": "default-src 'self'",
    };
    app.get(path, (c) => c.body(content, { headers }));
  }
  app.use("/api/*", jwt({ secret, alg: "HS256" }), bodyLimit({ maxSize: 100_000 }));
  app.route("/api", staffRoutes(clients)).route("/api", systemRoutes(clients));
  return app.onError(answerError);
}

/** The routes that the page calls. */
function staffRoutes({ tickets, suggestions }: Clients): Hono {
  const routes = new Hono();

  routes.get("/tickets", async (c) => {
    const query = inboxQuery.parse({ ...c.req.query(), tags: c.req.queries("tags") ?? [] });
    const { search, after } = query;
    const tenant = tenantOf(c);
    const mails = { rows: "mails", where: { tenant }, search } as const;
    const keys = search && (await tickets.countBy("key", mails)).map(({ value }) => value);
    if (keys.length > 1000) return c.json({ error: "Too many tickets match; add a word" }, 400);
    const where = { tenant, tags: { all: query.tags }, ...keys && { ticket: { in: keys } } };
    const [page, counts] = await Promise.all([
      tickets.list({
        where: { ...where, status: query.status ?? { not: "solved" } },
        orderBy: { priority: "desc", updatedAt: "desc" },
        fields: ["subject", "status", "priority", "tags", "updatedAt"],
        limit: 20,
        after,
      }),
      tickets.countBy("status", { where }),
    ]);
    return c.json({ ...page, counts });
  });

  routes.get("/tickets/:ticket", async (c) => {
    const { tenant, ticket } = targetOf(c);
    const { found } = await tickets.ask({ type: "get", tenant, ticket });
    if (found === undefined) return respond(c, { refusal: "unknown" });
    const latest = { orderBy: { sentAt: "desc" }, limit: 1000 } as const;
    const { rows } = await tickets.list({ rows: "mails", key: ticket, ...latest });
    const mails = rows.map(({ row }) => row).reverse();
    const run = await suggestions.ask({ type: "status", key: ticket });
    const isOffered = run.status === "running" && found.repliedAt === undefined;
    return c.json({ ...found, mails, suggestion: isOffered ? run.progress?.text : undefined });
  });

  routes.patch("/tickets/:ticket", async (c) => {
    const body = await read(c, changes.strict());
    return respond(c, await tickets.ask({ type: "change", ...body, ...targetOf(c) }, once(c)));
  });

  routes.post("/tickets/:ticket/replies", async (c) => {
    const body = await read(c, reply);
    return respond(c, await tickets.ask({ type: "reply", ...body, ...targetOf(c) }, once(c)));
  });

  routes.post("/tickets/:ticket/decision", async (c) => {
    const { approve } = await read(c, z.object({ approve: z.boolean() }));
    const { tenant, ticket: key } = targetOf(c);
    await suggestions.ask({ type: "decide", key, tenant, approve }, once(c));
    const { output } = await suggestions.ask({ type: "result", key });
    return respond(c, { refusal: refusal.safeParse(output).data });
  });

  return routes;
}

/** The routes that a tenant's mail provider and administrators call. */
function systemRoutes({ tickets, erasures }: Clients): Hono {
  const routes = new Hono();

  routes.post("/mails", async (c) => {
    // `thread` is the Message-ID of the thread's first mail, which may arrive after its replies.
    const { thread, ...mail } = await read(c, incoming.extend({ thread: name.optional() }));
    const tenant = tenantOf(c);
    const ticket = keyOf(tenant, thread ?? mail.messageId);
    const outcome = await tickets.ask({ type: "receive", tenant, ticket, ...mail });
    return outcome.refusal === undefined ? c.json({ ticket }) : respond(c, outcome);
  });

  routes.post("/erasures", async (c) => {
    const input = { ...await read(c, z.object({ person: name })), tenant: tenantOf(c) };
    const start = { type: "start", key: randomUUID(), input, wait: true } as const;
    const { status } = await erasures.ask(start, { deadlineMs: 60_000 });
    return c.json({ status }, status === "done" ? 200 : 500);
  });

  return routes;
}

const tenantOf = (c: Context) => z.object({ sub: name }).parse(c.get("jwtPayload")).sub;
const targetOf = (c: Context) => ({
  tenant: tenantOf(c),
  ticket: name.parse(c.req.param("ticket")),
});
const once = (c: Context) => ({
  idempotencyKey: name.optional().parse(c.req.header("Idempotency-Key")),
});

/** Two tenants may get the same mail, so a ticket's key depends on both. */
function keyOf(tenant: string, thread: string): string {
  return createHash("sha256").update(JSON.stringify([tenant, thread])).digest("hex").slice(0, 24);
}

async function read<T>(c: Context, schema: z.ZodType<T>): Promise<T> {
  return schema.parse(await c.req.json().catch(() => undefined));
}

function respond(c: Context, outcome: { refusal?: keyof typeof REFUSALS | undefined }): Response {
  if (outcome.refusal === undefined) return c.json({});
  const [status, error] = REFUSALS[outcome.refusal];
  return c.json({ error }, status);
}

function answerError(error: Error, c: Context): Response {
  if (error instanceof HTTPException) return c.json({ error: error.message }, error.status);
  if (error instanceof z.ZodError) {
    const [issue] = error.issues;
    return c.json({ error: issue?.message, field: issue?.path.join(".") }, 400);
  }
  const { code, field } = error instanceof OperationError ? error : {};
  if (field === "search") return c.json({ error: "Search for fewer words", field }, 400);
  if (code === "invalid") return c.json({ error: "The request is not valid", field }, 400);
  if (code === "keyReused") return c.json({ error: "The Idempotency-Key was used before" }, 422);
  if (code === "unexpected") return c.json({ error: "The suggestion is no longer open" }, 409);
  // The error of a handler may quote stored data, so only the log gets it.
  console.error(error);
  return c.json(
    { error: "The help desk is unavailable; try again" },
    code === undefined ? 500 : 503,
  );
}
