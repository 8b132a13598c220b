// Logins with Hono, in front of user.ts. Any copy of this program can serve any request, since it keeps nothing itself.

import { Buffer } from "node:buffer";
import { createHash, randomUUID, scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import { Hono } from "hono";
import { getCookie, setCookie } from "hono/cookie";
import { csrf } from "hono/csrf";
import type { AgentClient } from "ovid/client";
import { z } from "zod";
import { type default as user, sessionMs } from "./user.ts";

const form = z.object({ user: z.string().regex(/^[a-z\d]{1,30}$/), password: z.string().min(8) });
const cookie = { httpOnly: true, secure: true, sameSite: "Lax", maxAge: sessionMs / 1000 } as const;

const stretch = promisify<string, string, number, Buffer>(scrypt);
const sessionOf = (token: string): string => createHash("sha256").update(token).digest("hex");

type Env = { Variables: { login: { user: string; session: string } } };

export function createApp(users: AgentClient<typeof user>): Hono<Env> {
  const app = new Hono<Env>().use(csrf());

  app.post("/register", async (c) => {
    const { data, error } = form.safeParse(await c.req.parseBody());
    if (error) return c.text(z.prettifyError(error), 400);
    const salt = randomUUID();
    const hash = (await stretch(data.password, salt, 32)).toString("hex");
    const { ok } = await users.ask({ type: "register", user: data.user, password: { salt, hash } });
    return ok ? c.text("Registered", 201) : c.text("That name is taken", 409);
  });

  app.post("/login", async (c) => {
    const { data, error } = form.safeParse(await c.req.parseBody());
    if (error) return c.text(z.prettifyError(error), 400);
    const { password } = await users.ask({ type: "get", user: data.user });
    const hash = await stretch(data.password, password?.salt ?? "", 32);
    if (password === null || !timingSafeEqual(hash, Buffer.from(password.hash, "hex"))) {
      return c.text("Wrong name or password", 401);
    }
    const token = randomUUID();
    await users.ask({ type: "logIn", user: data.user, session: sessionOf(token) });
    setCookie(c, "login", `${data.user}.${token}`, cookie);
    return c.text("Welcome");
  });

  app.use("/me/*", async (c, next) => {
    const [user = "", token = ""] = getCookie(c, "login")?.split(".") ?? [];
    const { sessions } = await users.ask({ type: "get", user });
    if (!sessions.includes(sessionOf(token))) return c.text("Log in first", 401);
    c.set("login", { user, session: sessionOf(token) });
    await next();
  });

  app.get("/me/name", (c) => c.text(c.var.login.user));

  app.post("/me/logout", async (c) => {
    await users.ask({ type: "logOut", ...c.var.login });
    return c.text("Goodbye");
  });

  app.post("/me/close", async (c) => {
    await users.ask({ type: "close", user: c.var.login.user });
    return c.text("Your account is closed, and will be erased");
  });

  return app;
}
