// The only activity of the project. It logs the input of each attempt, and its result has a field
// that no schema declares.

import type { ActivityContext } from "ovid";
import { unblockedAt } from "./times.ts";

function act(input: { name: string }, { idempotencyKey }: ActivityContext): object {
  const line = `${JSON.stringify({ input, idempotencyKey })}\n`;
  Deno.writeTextFileSync(new URL("attempts.jsonl", import.meta.url), line, { append: true });
  if (input.name.startsWith("slow") && Date.now() < unblockedAt) return new Promise(() => {});
  return { id: input.name, extra: "result" };
}

export default { act };
