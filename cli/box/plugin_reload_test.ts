import { assertEquals } from "@std/assert";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { silent } from "../../box/telemetry/logger.ts";
import { watchPlugins } from "./plugin_reload.ts";

Deno.test("--watch names a plugin that it cannot reload", async () => {
  const warned: string[] = [];
  const grid = makeGrid({ "votes/1": { type: "votes.ts#actor" } });
  const sources = { file: "/own/votes.ts", content: "", inputs: [] };
  const types = new Map([["votes.ts", { plugin: { sources } }]]);
  const log = { ...silent, warn: (text: string) => void warned.push(text) };
  await using _watch = watchPlugins(
    { host: { stored: new Map() }, status: () => ({ statuses: [] }) } as never,
    { grid, types } as never,
    { has: () => false } as never,
    log,
  );
  assertEquals(warned, [
    "--watch cannot reload /own/votes.ts in one box; run all boxes by ovid box GRID --watch",
  ]);
});
