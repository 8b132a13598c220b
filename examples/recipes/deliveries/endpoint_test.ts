import { assertEquals, assertExists } from "@std/assert";
import { rig } from "ovid/sim";
import endpoint, { backlogMax } from "./endpoint.ts";

function endpointsNamed(...names: string[]) {
  const endpoints = rig(endpoint);
  for (const name of names) {
    endpoints.request("web", { type: "configure", endpoint: name, url: `https://${name}.test` });
  }
  return endpoints;
}

Deno.test("an endpoint that is dead for an hour delays no other, and loses no event", () => {
  const endpoints = endpointsNamed("dead", "live");
  const notify = (name: string, event: number) =>
    endpoints.request("web", { type: "notify", endpoint: name, event });
  const runningFor = (name: string) => endpoints.activities.filter(({ key }) => key === name);
  for (let event = 0; event < 60; event++) {
    notify("dead", event);
    notify("live", event);
    const [attempt] = runningFor("live");
    assertExists(attempt);
    assertEquals(attempt.input, event);
    endpoints.finish(attempt, null);
    endpoints.advance(60_000);
  }
  for (let event = 0; event < 60; event++) {
    while (runningFor("dead").length === 0) endpoints.advance(1000);
    assertEquals(runningFor("dead").map(({ input }) => input), [event]);
    endpoints.finish("post", null);
  }
});

Deno.test("an endpoint refuses events without an address, or with a full backlog", () => {
  const endpoints = endpointsNamed("dead");
  const isAccepted = (name: string) =>
    endpoints.request("web", { type: "notify", endpoint: name, event: null }).answer?.ok;
  for (let count = 0; count < backlogMax; count++) assertEquals(isAccepted("dead"), true);
  assertEquals([isAccepted("dead"), isAccepted("unknown")], [false, false]);
});
