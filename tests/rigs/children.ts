// Lets a test that uses esbuild pass Deno's sanitizers. `esbuild.stop()` returns before its process has ended. To
// switch the sanitizers off is no cure: what such a test leaves pending then fails a later test of the same process.

import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";

/** Declares a test that ends only when each process that it has started through `node:child_process` has. */
export function testWithChildren(name: string, fn: (t: Deno.TestContext) => Promise<void>): void {
  Deno.test(name, async (t) => {
    const endings: (() => Promise<unknown>)[] = [];
    const onStart = (message: unknown) => {
      const child = (message as { process: ChildProcess }).process;
      const closed = new Promise((resolve) => child.once("close", resolve));
      endings.push(() => {
        child.ref();
        return closed;
      });
    };
    subscribe("child_process", onStart);
    try {
      await fn(t);
    } finally {
      unsubscribe("child_process", onStart);
    }
    await Promise.all(endings.map((ending) => ending()));
  });
}
