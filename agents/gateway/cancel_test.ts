import { assertEquals } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../core/config/parse.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { asNew } from "../new_group.ts";
import { withParts } from "../replicated/definitions.ts";
import { builtIns } from "../registry.ts";

/** The HTTP status of a cancel, whether the OpenAPI document has it, and the run's status after it. */
function cancelled(place: object, more: object) {
  const flow = defineWorkflow({
    type: "flow",
    input: z.null(),
    output: z.null(),
    ...more,
    *run(flow) {
      yield* flow.sleep(3_600_000);
      return null;
    },
  });
  const web = { type: "gateway", box: "127.0.0.1:4", attrs: { port: 80, expose: ["it"] } };
  const agents = { it: { type: "flow", ...place }, web };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const definitions = withParts(new Map([...builtIns, ["flow", flow]]), grid);
  const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
  const http = new SimulatedHttp(world);
  world.start();
  const call = (path: string, fields?: object) => {
    const headers = { host: "localhost", "content-type": "application/json" };
    const [method, body] = fields ? ["POST", JSON.stringify(fields)] : ["GET", ""];
    const exchange = http.request("web", { method, path, headers, body });
    world.runUntil(() => exchange.state !== "open");
    return exchange;
  };
  call("/it/start", { key: "a", input: null });
  return [
    call("/it/cancel", { key: "a" }).answer?.status,
    "/it/cancel" in call("/openapi.json").json.paths,
    call("/it/status", { key: "a" }).json.status,
  ];
}

Deno.test("a gateway cancels a run only if fromClients names cancel", () => {
  const named = { fromClients: ["start", "status", "cancel"] };
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  for (const place of [{ box: boxes[0] }, { boxes }, { boxes, shard: { by: "key", into: 2 } }]) {
    assertEquals(cancelled(place, {}), [403, false, "running"]);
    assertEquals(cancelled(place, named), [200, true, "cancelled"]);
  }
});
