import { assertEquals } from "@std/assert";
import { PluginSource } from "./source.ts";

Deno.test("PluginSource: a stack ends where Ovid has called the user's code", () => {
  const host = new URL("../../core/host/host.ts", import.meta.url);
  const kept = [
    "Error: boom",
    `    at append (${host}:1:1)`,
    "    at check (file:///own/shop/check.ts:2:3)",
    "    at Array.map (<anonymous>)",
    "    at add (file:///own/shared/handlers.ts:4:5)",
  ];
  const callers = [
    `    at Host.#run (${host}:6:7)`,
    "    at eventLoopTick (ext:core/01_core.js:8:9)",
  ];
  const error = Object.assign(new Error("boom"), { stack: [...kept, ...callers].join("\n") });
  const describe = (file: string) => new PluginSource(file).describe(error);
  assertEquals(describe("/own/shop/agent.ts"), `/own/shop/check.ts:2:3: ${kept.join("\n")}`);
  // Without a frame of the plugin, the mistake may be Ovid's.
  assertEquals(describe("/other/agent.ts"), error.stack);
});
