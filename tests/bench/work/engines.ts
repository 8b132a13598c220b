// The calls of `bench work`, in Ovid and in Restate.

import type shapes from "../agents/shapes.ts";
import type worker from "../agents/worker.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { BenchBoxes } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { startRestate } from "../peers/restate.ts";

export type RunShape = "signal" | "child" | "sequence" | "parallel";

export interface WorkEngine {
  total(key: string): Promise<number>;
  /** Makes a counter increment its namesake in another agent, and returns that one's total. */
  relay(key: string): Promise<number>;
  /** Passes a text through an activity, and stores and returns its length. */
  echo(key: string, text: string): Promise<number>;
  incrementLater(key: string, delayMs: number): Promise<unknown>;
  /** Runs a workflow to its end, and returns its output. One that waits for a signal is sent `n`. */
  run(shape: RunShape, key: string, n: number): Promise<number | undefined>;
}

export async function ovidEngine(site: TurnSite, copies: number): Promise<WorkEngine> {
  const counter = { type: "./worker.ts", activities: "./echo.ts", ...site.entry };
  const boxes = new BenchBoxes(site, site.takeAddresses(copies), {
    counters: counter,
    others: counter,
    shapes: { type: "./shapes.ts", activities: "./steps.ts", ...site.entry },
    flows: { type: "./workflow.ts", activities: "./steps.ts", ...site.entry },
  }).startNew();
  const { AgentClient } = await loadOvidClient(site);
  const options = { boxes, deadlineMs: 600_000 };
  const counters = new AgentClient<typeof worker>({ agent: "counters", ...options });
  const runs = new AgentClient<typeof shapes>({ agent: "shapes", ...options });
  return {
    total: async (key) => (await counters.ask({ type: "get", key })).total,
    relay: async (key) => (await counters.ask({ type: "relay", key })).total,
    echo: async (key, text) => (await counters.ask({ type: "echo", key, text })).total,
    incrementLater: (key, delayMs) => counters.ask({ type: "incrementLater", key, delayMs }),
    async run(shape, key, n) {
      const [ended] = await Promise.all([
        runs.ask({ type: "start", key, input: { shape, n }, wait: true }),
        shape === "signal" && runs.ask({ type: "go", key, n }),
      ]);
      return ended.output;
    },
  };
}

export async function restateEngine(site: TurnSite, nodeCount: number): Promise<WorkEngine> {
  const { call } = await startRestate(site, nodeCount);
  const service = "counters";
  return {
    total: (key) => call({ service, handler: "get", key }),
    relay: (key) => call({ service, handler: "relay", key }),
    echo: (key, parameter) => call({ service, handler: "echo", key, parameter }),
    incrementLater: (key, parameter) =>
      call({ service, handler: "incrementLater", key, parameter }),
    async run(service, key, parameter) {
      const [output] = await Promise.all([
        call({ service, handler: "run", key, parameter }),
        service === "signal" && call({ service, handler: "go", key, parameter }),
      ]);
      return output;
    },
  };
}
