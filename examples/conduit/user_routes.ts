// The routes for accounts and profiles. No route checks that a name is free: the agent's `unique` does.

import { Buffer } from "node:buffer";
import { scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import { Hono, type Next } from "hono";
import { sign, verify } from "hono/jwt";
import { z } from "zod";
import { type Call, type Env, me, parse, read, refuse } from "./http.ts";
import { account, idsMax } from "./users.ts";

const login = z.object({ email: z.email().max(200).toLowerCase(), password: z.string().min(1) });
const settings = account.omit({ passwordHash: true }).extend(login.shape);

async function hash(password: string, salt: string): Promise<string> {
  const bytes = await promisify<string, string, number, Buffer>(scrypt)(password, salt, 32);
  return bytes.toString("hex");
}

/** Loads the user of the request's token, if it has one. */
export async function authenticate(c: Call, next: Next): Promise<void> {
  const token = c.req.header("Authorization")?.replace(/^Token /, "");
  if (token) {
    const invalid = () => refuse(401, "token", "is invalid");
    const { sub } = await verify(token, c.var.secret, "HS256").catch(invalid);
    const user = await c.var.store.users.ask({ type: "get", user: String(sub) });
    c.set("viewer", { ...user, id: user.account?.id ?? invalid() });
  }
  await next();
}

async function session(c: Call, user: string) {
  const { account } = await c.var.store.users.ask({ type: "get", user });
  const { email, username, bio, image } = account ?? refuse(404, "user", "not found");
  const exp = Math.floor(Date.now() / 1000) + 24 * 3600;
  const token = await sign({ sub: user, exp }, c.var.secret, "HS256");
  return { user: { email, username, bio, image, token } };
}

async function profile(c: Call) {
  const found = await c.var.store.account(parse(account.pick({ username: true }), c.req.param()));
  const { id, username, bio, image } = found ?? refuse(404, "profile", "not found");
  return { id, username, bio, image };
}

export const userRoutes = new Hono<Env>();

userRoutes.post("/users", async (c) => {
  const { password, ...names } = await read(c, "user", settings.omit({ bio: true, image: true }));
  const user = crypto.randomUUID();
  const account = { ...names, passwordHash: await hash(password, user), bio: null, image: null };
  await c.var.store.users.ask({ type: "register", user, account });
  return c.json(await session(c, user), 201);
});

userRoutes.post("/users/login", async (c) => {
  const { email, password } = await read(c, "user", login);
  const found = await c.var.store.account({ email });
  const given = Buffer.from(await hash(password, found?.id ?? ""));
  const isRight = found && timingSafeEqual(given, Buffer.from(found.passwordHash));
  return isRight ? c.json(await session(c, found.id)) : refuse(401, "credentials", "invalid");
});

userRoutes.get("/user", async (c) => c.json(await session(c, me(c).id)));

userRoutes.put("/user", async (c) => {
  const user = me(c).id;
  const { password, ...rest } = await read(c, "user", settings.partial());
  const changes = { ...rest, ...password && { passwordHash: await hash(password, user) } };
  await c.var.store.users.ask({ type: "edit", user, changes });
  return c.json(await session(c, user));
});

userRoutes.get("/profiles/:username", async (c) => {
  const { id, ...rest } = await profile(c);
  return c.json({ profile: { ...rest, following: c.var.viewer?.following.includes(id) ?? false } });
});

userRoutes.on(["POST", "DELETE"], "/profiles/:username/follow", async (c) => {
  const user = me(c).id;
  const isOn = c.req.method === "POST";
  const { id: author, ...rest } = await profile(c);
  const { isFull } = await c.var.store.users.ask({ type: "follow", user, author, isOn });
  if (isFull) refuse(422, "following", `is limited to ${idsMax} authors; unfollow one first`);
  return c.json({ profile: { ...rest, following: isOn } });
});
