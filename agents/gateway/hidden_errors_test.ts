import { assertEquals } from "@std/assert";
import { z } from "zod";
import { outcomeOfThrow } from "../../core/activities/attempt_outcome.ts";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { StepFailedError } from "../../core/workflow/flow.ts";
import { rig } from "../../sim/rig/rig.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { gateway } from "./gateway.ts";

class PostgresError extends Error {
  override name = "PostgresError";
}

class Declined extends NonRetryableError {
  override name = "Declined";
}

const throwing = (error: Error) =>
  defineWorkflow({
    type: "flow",
    input: z.null(),
    output: z.null(),
    // deno-lint-ignore require-yield
    *run() {
      throw error;
    },
  });

const shipping = throwing(new StepFailedError("ship", "1 Elm St", { name: "PostgresError" }));

/** The status of a run that throws this, and whether `status` and a list show the error's text. */
function seenOf(error: Error) {
  const flow = throwing(error);
  const box = "127.0.0.1:1";
  const web = { type: "gateway", box, attrs: { port: 80, expose: ["it"], list: ["it"] } };
  const { grid } = parseGrid(JSON.stringify({ it: { type: "flow", box }, web }), "grid.json");
  const world = new World({ grid, definitions: [flow, gateway], seed: 1n, allowFaults: true });
  const http = new SimulatedHttp(world);
  world.start();
  const post = (path: string, fields: object) => {
    const headers = { host: "localhost", "content-type": "application/json" };
    const body = JSON.stringify(fields);
    const exchange = http.request("web", { method: "POST", path, headers, body });
    world.runUntil(() => exchange.state !== "open");
    assertEquals([exchange.answer?.status, exchange.body.includes("ovid.")], [200, false]);
    return exchange;
  };
  const bodies = [
    post("/it/start", { key: "a", input: null }),
    post("/it/status", { key: "a" }),
    post("/it/entities/list", { ask: { type: "status" } }),
  ];
  return [bodies[1].json.status, ...new Set(bodies.map(({ body }) => body.includes("Elm")))];
}

Deno.test("a gateway shows the error of a run only if the code has failed on purpose", () => {
  assertEquals(seenOf(new SyntaxError("1 Elm St")), ["stuck", false]);
  const ofActivity = (name: string) => new StepFailedError("ship", "1 Elm St", { name });
  assertEquals(seenOf(ofActivity("TypeError")), ["failed", false]);
  assertEquals(seenOf(ofActivity("Error")), ["failed", false]);
  assertEquals(seenOf(ofActivity("NonRetryableError")), ["failed", true]);
  assertEquals(seenOf(new NonRetryableError("1 Elm St")), ["failed", true]);
  assertEquals(seenOf(new Error("1 Elm St")), ["stuck", false]);
  assertEquals(seenOf(new Declined("1 Elm St")), ["failed", true]);
});

Deno.test("a gateway shows the error of an activity only if that is a NonRetryableError", () => {
  const isShown = (thrown: unknown) => {
    const { error, cause } = outcomeOfThrow(thrown, shipping);
    return seenOf(new StepFailedError("ship", error, cause))[1];
  };
  const forbidden = Object.assign(new Error("1 Elm St"), { code: "forbidden" });
  const accidents = [new PostgresError("1 Elm St"), forbidden, "1 Elm St", { row: "1 Elm St" }];
  assertEquals(accidents.map(isShown), [false, false, false, false]);
  assertEquals(isShown(new Declined("1 Elm St")), true);
});

Deno.test("a program's list has a failed run's answer without the tag for gateways", () => {
  const it = rig(shipping);
  it.request("client", { type: "start", key: "a", input: null });
  assertEquals(it.list({ ask: { type: "status" } }).entities.map(({ answer }) => answer), [
    { type: "run", status: "failed", error: "1 Elm St" },
  ]);
});
