// Calls the test's server, with secrets in the URL.

import { AgentClient } from "ovid/client";

export default {
  async call(step: string, { key, attempt }: { key: string; attempt: number }) {
    const { BANK, BANK_TOKEN, BOX } = Deno.env.toObject();
    const url = `${BANK}/${key}/${step}/${BANK_TOKEN}?signature=hidden-signature`;
    await (await fetch(url)).text();
    if (step === "first" && attempt === 1) {
      await fetch(url, { signal: AbortSignal.abort(new Error(`Cannot reach ${url}`)) });
    }
    if (step === "client") {
      await using client = new AgentClient({ agent: "single", boxes: [BOX] });
      await client.ask({ type: "pay", key });
    }
    return null;
  },
};
