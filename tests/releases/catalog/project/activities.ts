// Appends each code to the file `published`. A code that ends in 1 fails until the file `unblocked` exists. Only their
// queues hold the other codes back.

import { existsSync } from "node:fs";
import type { ActivityContext } from "ovid";

function publish({ code }: { code: string }, { idempotencyKey }: ActivityContext): null {
  if (code.endsWith("1") && !existsSync(new URL("unblocked", import.meta.url))) {
    throw new Error("not yet");
  }
  const line = `${code} ${idempotencyKey}\n`;
  Deno.writeTextFileSync(new URL("published", import.meta.url), line, { append: true });
  return null;
}

export default { publish };
