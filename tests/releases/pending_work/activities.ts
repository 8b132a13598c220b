// The activity of notebook.ts. For a held page, it fails until the test creates a file with the name of that page. If it
// waited instead, each kill of its box would count towards a crash loop, and delay it by minutes.

import { existsSync } from "node:fs";

function job({ key }: { key: string }): null {
  if (key.startsWith("held") && !existsSync(key)) throw new Error("not released yet");
  return null;
}

export default { job };
