// The example node for txn-list-append, as it is and with each of its mistakes.

import { assertEquals, assertMatch } from "@std/assert";
import { txnDefaults } from "../../master/maelstrom/workload.ts";
import { projectPath } from "../e2e/shared/support.ts";
import { runNodes } from "./support.ts";

async function verdict(mistake: string, model: string): Promise<string> {
  const { finding } = await runNodes("txn-list-append", {
    args: [projectPath("examples/maelstrom/transactions.js"), mistake],
    txn: { ...txnDefaults, keyCount: 3, models: [model] },
    // So many that transactions always overlap.
    clientCount: 12,
    rate: 5000,
    // Write skew shows about once in 100 transactions. A busy machine takes longer, and runs no fewer.
    callsMax: 2000,
    timeLimitMs: 120_000,
  });
  return finding?.lines.join("\n") ?? "fine";
}

Deno.test("examples/maelstrom/transactions.js passes, and each of its mistakes is found", async () => {
  const [right, lost, skewed, stale] = await Promise.all([
    verdict("", "strict-serializable"),
    verdict("lost-update", "cursor-stability"),
    verdict("write-skew", "serializable"),
    verdict("stale-read", "strict-serializable"),
  ]);
  assertEquals(right, "fine");
  assertMatch(lost, /: (lost-update|incompatible-order),/);
  assertMatch(skewed, /: G2-item,/);
  assertMatch(stale, /: G-single-(process|realtime),/);
});
