// The activity of notebook.ts. For a held page, it runs until the test creates a file with the name of that page.

import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { ActivityContext } from "ovid";

async function job({ key }: { key: string }, { signal }: ActivityContext): Promise<null> {
  while (key.startsWith("held") && !existsSync(key)) await setTimeout(200, null, { signal });
  return null;
}

export default { job };
