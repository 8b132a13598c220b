// Routes of your own in front of an agent. The types of questions and answers come from the agent's file.

import { Hono } from "hono";
import { type AgentClient, OperationError } from "ovid/client";
import { z } from "zod";
import type stock from "./stock.ts";

const change = z.object({ by: z.number(), idempotencyKey: z.string().min(1).max(256).optional() });

export function createApp(client: AgentClient<typeof stock>): Hono {
  const app = new Hono();

  app.get("/stock/:product", async (c) => {
    const { units } = await client.ask({ type: "count", product: c.req.param("product") });
    return c.json({ units });
  });

  app.patch("/stock/:product", async (c) => {
    const body = await c.req.json<object>().catch(() => ({}));
    const given = change.safeParse({ ...body, idempotencyKey: c.req.header("Idempotency-Key") });
    if (!given.success) return c.json({ error: z.prettifyError(given.error), certain: true }, 400);
    // With the caller's key, a repetition gets the first answer, through any copy of this program.
    const { by, idempotencyKey } = given.data;
    const { isDone, units } = await client.ask(
      { type: "change", product: c.req.param("product"), by },
      { idempotencyKey },
    );
    return isDone ? c.json({ units }) : c.json({ error: `Only ${units} left`, certain: true }, 409);
  });

  app.onError((error, c) => {
    if (!(error instanceof OperationError)) throw error;
    const status = statusOf(error);
    // The error of a handler may quote stored data, so only the log gets it.
    if (status >= 500) console.error(error.message);
    const text = status >= 500 ? "The call has failed" : error.message;
    // Unless `certain` is true the change may have happened, and the caller must repeat it with the same key.
    return c.json({ error: text, certain: error.certain }, status);
  });

  return app;
}

function statusOf({ code }: OperationError): 400 | 409 | 422 | 500 | 503 {
  if (code === "invalid") return 400;
  // A unique value is taken, or a run does not wait for this signal.
  if (code === "taken" || code === "notStarted" || code === "unexpected") return 409;
  if (code === "keyReused") return 422;
  // A handler has thrown.
  if (code === undefined || code === "later") return 500;
  return 503;
}
