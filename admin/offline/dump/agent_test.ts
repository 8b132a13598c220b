import { assertEquals, assertThrows } from "@std/assert";
import { defineAgent } from "../../../core/definitions/define.ts";
import { loadGrid } from "../../load.ts";
import { findAgent } from "./agent.ts";

Deno.test("findAgent() says why an agent has nothing to dump", async () => {
  const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
  const grid = await loadGrid("grid.json", {
    definitions: [defineAgent({ type: "idler", protocol: {}, on: {} })],
    content: { agents: { idle: { type: "idler", boxes }, locks: { type: "gobby", boxes } } },
  });
  assertThrows(() => findAgent(grid, "idle"), Error, "it has no durable state");
  assertThrows(() => findAgent(grid, "locks"), Error, "ovid gobby GRID snapshot FILE");
  assertThrows(() => findAgent(grid, "locks/r1"), Error, "a replica of a machine");
  for (const name of ["other", "idle/r1of3"]) assertEquals(findAgent(grid, name), undefined);
});
