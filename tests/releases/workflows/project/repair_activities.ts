// The activities of repairs.ts. Each logs and returns its name with the deploy, so that a step
// which runs again shows, even under its old idempotency key.

import { type ActivityContext, NonRetryableError } from "ovid";
import { deploy } from "./deploy.ts";

function act(
  { key, name }: { key: string; name: string },
  { idempotencyKey, attempt }: ActivityContext,
): string {
  const effect = `${name} ${deploy}`;
  const line = `${JSON.stringify({ key, effect, idempotencyKey })}\n`;
  Deno.writeTextFileSync(new URL("repair_effects.jsonl", import.meta.url), line, { append: true });
  if (name.startsWith("failing")) throw new NonRetryableError("declined");
  if (name.startsWith("flaky") && attempt === 1) throw new Error("not yet");
  return effect;
}

export default { act, mail: act, poll: act };
