// The web application. It keeps no state, and takes the user only from the cookie.

import { createHash, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { type Context, Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { getCookie, setCookie } from "hono/cookie";
import { csrf } from "hono/csrf";
import { HTTPException } from "hono/http-exception";
import { streamSSE } from "hono/streaming";
import { type AgentClient, OperationError } from "ovid/client";
import type assistant from "../assistant.ts";
import type channel from "../channel.ts";
import { workspaceOf } from "../channel_part.ts";
import { type default as digest, summariesOf } from "../digest.ts";
import type erasure from "../erasure.ts";
import type user from "../user.ts";

export interface Clients {
  readonly users: AgentClient<typeof user>;
  readonly channels: AgentClient<typeof channel>;
  readonly assistants: AgentClient<typeof assistant>;
  readonly digests: AgentClient<typeof digest>;
  readonly erasures: AgentClient<typeof erasure>;
}

type Env = { Variables: { user: string; channel: string } };
type Call = Context<Env>;
type Change = { id: number; text: string; emoji: string; isOn: boolean; days: number };

const hashOf = (token: string) => createHash("sha256").update(token).digest("hex");
const fileOf = (name: string) => readFileSync(new URL(name, import.meta.url), "utf8");
const who = (c: Call) => ({ user: c.get("user"), channel: c.get("channel") });
const once = (c: Call) => (
  { idempotencyKey: `${c.get("user")} ${c.req.header("Idempotency-Key") ?? randomUUID()}` }
);
/** The agents' schemas check the fields, so `Body` only says what is expected. */
const bodyOf = async <Body>(c: Call): Promise<Body> => ({
  ...await c.req.json<Body>().catch(() => Promise.reject(new HTTPException(400))),
});
const outcome = (c: Call, answer: object) =>
  c.json(answer, "ok" in answer && !answer.ok ? 403 : 200);

export function createApp({ users, channels, assistants, digests, erasures }: Clients): Hono<Env> {
  const app = new Hono<Env>().use(csrf(), bodyLimit({ maxSize: 64 * 1024 }));
  const isMember = async (c: Call) => (await channels.ask({ type: "access", ...who(c) })).ok;
  const summaries = async (c: Call) =>
    (await channels.list(summariesOf(c.get("user")))).entities
      .flatMap(({ key, answer }) => answer.isMember ? { channel: key, ...answer } : []);

  /** Answers with the link that logs the new user in. */
  async function register(c: Call, by?: string) {
    const { user, email } = await bodyOf<{ user: string; email: string }>(c);
    const token = randomUUID();
    const { ok } = await users.ask({ type: "register", user, by, email, tokenHash: hashOf(token) });
    if (ok) await digests.ask({ type: "start", key: user, input: { user } });
    return outcome(c, ok ? { link: `/login/${user}.${token}` } : { ok });
  }

  /** Passes events on for as long as the user is a member. */
  const stream = (
    c: Call,
    open: (options: { signal: AbortSignal; after?: string | undefined }) => AsyncIterable<object>,
  ) =>
    streamSSE(c, async (out) => {
      const stop = new AbortController();
      out.onAbort(() => stop.abort());
      const after = c.req.header("Last-Event-ID") ?? c.req.query("after");
      for await (const event of open({ signal: stop.signal, after })) {
        if (!await isMember(c)) return;
        const id = "cursor" in event ? { id: String(event.cursor) } : {};
        await out.writeSSE({ ...id, data: JSON.stringify(event), retry: 500 });
      }
    });

  app.get("/", (c) => c.html(fileOf("chat.html")));
  app.get("/chat.js", (c) => c.body(fileOf("chat.js"), 200, { "content-type": "text/javascript" }));
  app.post("/found", (c) => register(c));
  app.get("/login/:login{.+}", (c) => {
    setCookie(c, "login", c.req.param("login"), { httpOnly: true, sameSite: "Lax" });
    return c.redirect("/");
  });

  app.use("/api/*", async (c, next) => {
    const [user, token = ""] = getCookie(c, "login")?.split(".") ?? [];
    const login = user && await users.ask({ type: "check", user, tokenHash: hashOf(token) });
    if (!login || !login.ok) throw new HTTPException(401);
    c.set("user", user);
    await next();
  });
  app.post("/api/invite", (c) => register(c, c.get("user")));
  app.post("/api/erase", async (c) => {
    const user = c.get("user");
    return c.json(await erasures.ask({ type: "start", key: user, input: { user } }));
  });
  app.get(
    "/api/sidebar",
    async (c) => c.json({ user: c.get("user"), channels: await summaries(c) }),
  );
  app.get("/api/search", async (c) => {
    const key = { in: (await summaries(c)).map(({ channel }) => channel) };
    const search = c.req.query("q") ?? "";
    const page = { rows: "messages", key, search, orderBy: { at: "desc" }, limit: 20 } as const;
    return c.json((await channels.list(page)).rows);
  });

  app.use("/api/c/:name/*", async (c, next) => {
    c.set("channel", `${workspaceOf(c.get("user"))}/${c.req.param("name")}`);
    // A channel checks the right to change it. Lists and subscriptions run no handler.
    if (c.req.method !== "POST" && !await isMember(c)) throw new HTTPException(403);
    await next();
  });
  app.post("/api/c/:name/join", async (c) => {
    const { user: by, channel } = who(c);
    const { user = by, isPrivate = false } = await bodyOf<{ user?: string; isPrivate?: boolean }>(
      c,
    );
    return outcome(c, await users.ask({ type: "join", user, channel, by, isPrivate }, once(c)));
  });
  app.post("/api/c/:name/schedule", async (c) => {
    const { text, at } = await bodyOf<{ text: string; at: number }>(c);
    return outcome(c, await users.ask({ type: "schedule", ...who(c), text, at }, once(c)));
  });
  app.post("/api/c/:name/beat", async (c) => {
    const { isTyping } = await bodyOf<{ isTyping: boolean }>(c);
    const { online } = await channels.ask({ type: "beat", ...who(c), isTyping });
    return c.json({ online });
  });
  app.post("/api/c/:name/decide", async (c) => {
    const { id, turn, approve } = await bodyOf<{ id: number; turn: number; approve: boolean }>(c);
    const { user, channel } = who(c);
    if (!await isMember(c)) throw new HTTPException(403);
    await assistants.ask({ type: "decide", key: `${channel}#${id}`, user, turn, approve }, once(c));
    return c.json({});
  });
  for (const type of ["leave", "post", "edit", "react", "remove", "read", "keep"] as const) {
    app.post(`/api/c/:name/${type}`, async (c) => {
      const fields = await bodyOf<Change>(c);
      return outcome(c, await channels.ask({ ...fields, type, ...who(c) }, once(c)));
    });
  }

  const messagesOf = (c: Call) => ({ rows: "messages", key: c.get("channel") }) as const;
  app.get("/api/c/:name/messages", async (c) => {
    const limit = Number(c.req.query("limit") ?? 50);
    return c.json(await channels.list({ ...messagesOf(c), orderBy: { id: "desc" }, limit }));
  });
  app.get(
    "/api/c/:name/changes",
    (c) => stream(c, (options) => channels.subscribe({ ...messagesOf(c), ...options })),
  );
  app.get(
    "/api/c/:name/typing",
    (c) => stream(c, ({ signal }) => channels.subscribe({ key: c.get("channel"), signal })),
  );
  app.get("/api/c/:name/tokens/:id", (c) => {
    const key = `${c.get("channel")}#${c.req.param("id")}`;
    return stream(c, (options) => assistants.subscribe({ emitted: true, key, ...options }));
  });

  return app.onError((error, c) => {
    if (error instanceof HTTPException) return error.getResponse();
    const code = error instanceof OperationError ? error.code : undefined;
    if (code === "invalid") return c.json({ error: error.message }, 400);
    if (code === "taken" || code === "unexpected" || code === "keyReused") {
      return c.json({ code }, 409);
    }
    console.error(error);
    return c.json({ error: "The call has failed" }, 503);
  });
}
