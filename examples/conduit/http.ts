// What all routes share: their context, the checking of input, and errors in RealWorld's form.

import type { Context } from "hono";
import { HTTPException } from "hono/http-exception";
import { OperationError } from "ovid/client";
import type { z } from "zod";
import type { Store } from "./store.ts";

type Viewer = { id: string; following: readonly string[]; favorites: readonly string[] };
export type Env = { Variables: { store: Store; secret: string; viewer?: Viewer } };
export type Call = Context<Env>;

const errorsOf = (field: string, why: string) => ({ errors: { [field]: [why] } });

export function refuse(status: 401 | 403 | 404 | 413 | 422, field: string, why: string): never {
  throw new HTTPException(status, { res: Response.json(errorsOf(field, why)) });
}

export function answerError(error: Error, c: Call): Response {
  if (error instanceof HTTPException) return error.getResponse();
  const { code, field = "body" } = error instanceof OperationError ? error : {};
  if (code === "taken") return c.json(errorsOf(field, "has already been taken"), 409);
  console.error(error);
  return code === "timeout" || code === "overloaded" || code === "indexing"
    ? c.json(errorsOf("server", "is unavailable"), 503)
    : c.json(errorsOf("server", "has failed"), 500);
}

export function parse<T>(schema: z.ZodType<T>, value: unknown): T {
  const { data, error } = schema.safeParse(value);
  if (!error) return data;
  const [issue] = error.issues;
  refuse(422, String(issue?.path[0] ?? "body"), issue?.message ?? "is invalid");
}

/** The field `name` of the request's JSON. */
export async function read<T>(c: Call, name: string, schema: z.ZodType<T>): Promise<T> {
  return parse(schema, (await c.req.json<Record<string, unknown>>().catch(() => null))?.[name]);
}

/** The user who has logged in. */
export const me = (c: Call): Viewer => c.var.viewer ?? refuse(401, "token", "is missing");
