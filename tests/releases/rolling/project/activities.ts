// The activity of job.ts. It logs each attempt, so that a test sees an effect that is lost or repeated.

import type { ActivityContext } from "ovid";

function act(effect: string, { idempotencyKey }: ActivityContext): string {
  const line = `${JSON.stringify({ effect, idempotencyKey })}\n`;
  Deno.writeTextFileSync(new URL("effects.jsonl", import.meta.url), line, { append: true });
  return effect;
}

export default { act };
