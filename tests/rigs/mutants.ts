// The threshold for mutants, as docs/canaries.md states it: all are noticed, but for those that harmless.txt explains.

import { assert, assertEquals } from "@std/assert";
import { runDeno } from "../../tools/files.ts";

/** Runs `deno task mutants` on a sample, and fails with the list of survivors if there are any. */
export async function assertAllNoticed(sample: number, args: readonly string[]): Promise<void> {
  const all = ["--sample", `${sample}`, ...args];
  const output = await runDeno(["run", "-A", "tools/mutants/main.ts", ...all]);
  const [noticed, tried] = /^(\d+) of (\d+) were noticed/m.exec(output)?.slice(1).map(Number) ?? [];
  const text = `${output}Again with: deno task mutants ${all.join(" ")}`;
  // The others are explained, do not compile, or run only when a module is loaded.
  assert(tried >= sample / 3, `Too few mutants were tried: ${text}`);
  assertEquals(noticed, tried, text);
}
