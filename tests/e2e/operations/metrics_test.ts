// Reads the metrics of a real grid in all three ways: at the boxes' ports, at a gateway, and over OpenTelemetry.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { attribute, Collector, exportingTo } from "./collector.ts";
import { freePorts, Running, Workspace } from "../shared/support.ts";

const code = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "door",
  protocol: { knock: z.object({ isLoud: z.boolean() }), opened: z.object({}) },
  requests: { knock: "opened" },
  on: {
    knock(_, { isLoud }, ctx) {
      if (isLoud) throw new Error("too loud");
      ctx.answer({ type: "opened" });
    },
  },
});`;

Deno.test("a port, a gateway and OpenTelemetry have the same figures, also of a sandbox", async () => {
  await using collector = new Collector();
  using workspace = new Workspace();
  const [port, metricsPort, boxPort] = freePorts(3);
  const box = `127.0.0.1:${boxPort}`;
  const expose = ["plain", "sandboxed"];
  Deno.writeTextFileSync(workspace.file("door.js"), code);
  Deno.writeTextFileSync(
    workspace.file("grid.json"),
    JSON.stringify({
      plain: { type: "./door.js", box },
      sandboxed: { type: "./other.js", box, sandbox: true },
      web: { type: "gateway", box, attrs: { port, expose, metrics: true } },
    }),
  );
  Deno.writeTextFileSync(workspace.file("other.js"), code.replace('"door"', '"other"'));
  await using running = new Running([
    "box",
    workspace.file("grid.json"),
    `--metrics=${metricsPort}`,
  ], {
    env: exportingTo(collector.endpoint, 200),
  });
  await eventually("the gateway listens", () => running.stderr.includes(`:${port}`), 60_000);
  for (const agent of expose) {
    for (const isLoud of [false, true]) {
      const response = await fetch(`http://127.0.0.1:${port}/${agent}/knock`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ isLoud }),
      });
      assertEquals(response.status, isLoud ? 500 : 200, await response.text());
    }
  }

  const scraped = async (at, agent) => {
    const lines = (await (await fetch(`http://127.0.0.1:${at}/metrics`)).text()).split("\n");
    return [
      /requests_total.*"ok"/,
      /requests_total.*"error"/,
      /handler_errors/,
      /wait_seconds_count/,
    ]
      .map((form) => lines.find((line) => line.includes(`"${agent}"`) && form.test(line)))
      .map((line) => Number(line.split(" ")[1]));
  };
  const exported = (agent) =>
    [["requests", "ok"], ["requests", "error"], ["handler.errors"], ["request.wait"]].map(
      ([name, outcome]) => {
        const point = collector.points(`ovid.${name}`).findLast((each) =>
          attribute(each, "ovid.agent") === agent && attribute(each, "ovid.outcome") === outcome
        );
        return Number(point?.count ?? point?.asDouble ?? point?.asInt);
      },
    );
  // A gateway repeats a slow call, so a count may be above 1.
  for (const agent of expose) {
    await eventually(`all ways agree on ${agent}`, async () => {
      const all = [await scraped(metricsPort, agent), await scraped(port, agent), exported(agent)];
      return all[0].every((count) => count > 0) && new Set(all.map(String)).size === 1;
    }, 30_000);
  }
});
