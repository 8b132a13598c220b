// The only activity of the runs. It logs each attempt, so that a test sees an effect that is lost, added or repeated.

import { type ActivityContext, NonRetryableError } from "ovid";
import { unblockedAt } from "./deploy.ts";

function act(
  { key, name }: { key: string; name: string },
  { idempotencyKey }: ActivityContext,
): string | Promise<never> {
  const line = `${JSON.stringify({ key, name, idempotencyKey })}\n`;
  Deno.writeTextFileSync(new URL("effects.jsonl", import.meta.url), line, { append: true });
  if (name.startsWith("failing")) throw new NonRetryableError("declined");
  if (Date.now() >= unblockedAt) return name.toUpperCase();
  if (name.startsWith("retried")) throw new Error("not yet");
  return name.startsWith("slow") ? new Promise<never>(() => {}) : name.toUpperCase();
}

export default { act };
