// Texts just below the limit of values, and the grid of large_values/ that stores them.

import type { AgentClient } from "../../../client/mod.ts";
import { valueBytesMax } from "../../../core/data/lengths.ts";
import { eventually } from "../../eventually.ts";

/** Leaves room for the type and the key of a message. */
const bytes = valueBytesMax - 64;

export const largeTexts = Object.entries({
  ascii: "abcdefg".repeat(bytes / 7),
  cjk: "漢字𠮷".repeat(bytes / 10),
  quotes: '"'.repeat(bytes / 2),
});

export const agentsAt = (place: object) => ({
  texts: { type: "./texts.ts", ...place },
  runs: { type: "./runs.ts", activities: "./activities.ts", ...place },
});

/** Starts a run for each text, and waits until the run has stored it and has got the answer. */
export async function startRuns(runs: AgentClient, texts: AgentClient): Promise<void> {
  for (const [key, input] of largeTexts) {
    await runs.ask({ type: "start", key, input });
    await eventually(`the text "${key}" is stored`, async () => {
      const { length } = await texts.ask({ type: "measure", key: `stored ${key}` });
      return length > 0;
    }, 120_000);
  }
}
