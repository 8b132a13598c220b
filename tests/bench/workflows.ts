// Workflows of three durable steps, in Ovid, DBOS and Restate. Each step only adds one, so that the engine is measured.

import assert from "node:assert/strict";
import type workflow from "./agents/workflow.ts";
import type { BenchContender, Benchmark, BenchRow } from "./harness/benchmark.ts";
import { awaitFlush, BenchBoxes } from "./harness/boxes.ts";
import { loadOvidClient, loadPackage } from "./harness/clients.ts";
import { measureLoad } from "./harness/load.ts";
import { whenReady } from "./harness/servers.ts";
import { poolSize, postgresNeeds, startPostgres } from "./peers/postgres.ts";
import { restateNeeds, startRestate } from "./peers/restate.ts";

interface Engine {
  /** Runs the workflow to its end, and returns its output. */
  run(key: string, input: number): Promise<number | undefined>;
  /** Finishes the background work that so many runs have left. */
  settle?(runs: number): Promise<void>;
}

const ovid = (copies: number): BenchContender<Engine> => ({
  name: `ovid${copies}`,
  title: `Ovid, copies: ${copies}`,
  needs: { ovid: true },
  peers: [`dbos${copies}`, `restate${copies}`],
  async start(site) {
    const flows = { type: "./workflow.ts", activities: "./steps.ts", ...site.entry };
    const boxes = new BenchBoxes(site, site.takeAddresses(copies), { flows }).startNew();
    const { AgentClient } = await loadOvidClient(site);
    const client = new AgentClient<typeof workflow>({ agent: "flows", boxes });
    return {
      run: async (key, n) =>
        (await client.ask({ type: "start", key, input: { n }, wait: true })).output,
      settle: awaitFlush,
    };
  },
});

/** A library, which runs its workflows in the client's process. */
const dbos = (copies: number): BenchContender<Engine> => ({
  name: `dbos${copies}`,
  title: `DBOS on PostgreSQL, copies: ${copies}`,
  needs: { ...postgresNeeds, packages: [...postgresNeeds.packages, "@dbos-inc/dbos-sdk"] },
  async start(site) {
    const { url, settle } = await startPostgres(site, copies);
    const { DBOS } = loadPackage(site, "@dbos-inc/dbos-sdk");
    const flow = DBOS.registerWorkflow(async (n: number) => {
      for (let step = 0; step < 3; step++) n = await DBOS.runStep(() => Promise.resolve(n + 1));
      return n;
    }, { name: "flow" });
    DBOS.setConfig({
      name: "bench",
      systemDatabaseUrl: url,
      systemDatabasePoolSize: poolSize,
      runAdminServer: false,
      logLevel: "error",
    });
    await DBOS.launch();
    return { run: (key, n) => DBOS.withNextWorkflowID(key, () => flow(n)), settle };
  },
});

const restate = (nodes: number): BenchContender<Engine> => ({
  name: `restate${nodes}`,
  title: `Restate, nodes: ${nodes}`,
  needs: restateNeeds,
  async start(site) {
    const { call } = await startRestate(site, nodes);
    // One call, where submitting the workflow and attaching to it would take two.
    return { run: (key, parameter) => call({ service: "flow", handler: "run", key, parameter }) };
  },
});

const saturated: BenchRow<Engine> = {
  name: "run",
  title: "64 callers each run a workflow to its end",
  async measure(engine, site) {
    await whenReady(() => engine.run("first", 0));
    let runs = 0;
    const afterWarmUp = async () => await engine.settle?.(runs);
    const load = { callers: 64, ms: 5000, warmUpMs: 5000, afterWarmUp };
    return await measureLoad(site, load, async () => {
      const n = runs++;
      assert.equal(await engine.run(`run${n}`, n), n + 3);
    });
  },
};

export const benchmark: Benchmark<Engine> = {
  summary: "Workflows of three durable steps, beside DBOS and Restate",
  runtime: "node",
  rounds: 1,
  contenders: [ovid(1), dbos(1), restate(1), ovid(3), dbos(3), restate(3)],
  rows: [saturated],
};
