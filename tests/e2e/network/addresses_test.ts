// Boxes that are not at their own addresses, as in containers and behind published ports, and their peers and clients.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { freePorts, ovid, Running } from "../shared/support.ts";
import { GobbyBoxes } from "../shared/gobby_support.ts";

Deno.test("ovid gobby and ovid trace reach boxes where --at says", async () => {
  await using boxes = new GobbyBoxes();
  const own = Object.values(boxes.servers);
  const ports = freePorts(own.length);
  const at = `--at=${own.map((box, index) => `${box}=localhost:${ports[index]}`).join(",")}`;
  await using _grid = new Running(["box", boxes.grid, "--new", at], { cwd: boxes.workspace.path });
  const put = await boxes.gobby(["--timeout", "60000", at, "put", "colour", "blue"]);
  assertEquals(put.code, 0, put.stderr);
  const get = await boxes.gobby(["get", "colour"].concat(at));
  assertStringIncludes(get.stdout, "blue", get.stderr);
  const trace = await ovid(["trace", boxes.grid, "--count", "1", at]);
  assertEquals([trace.code, trace.stdout.split("\n").length], [0, 2], trace.stderr);
  const unreachable = await boxes.gobby(["get", "colour", "--timeout", "200"]);
  assertEquals(unreachable.code, 1);
});
