// What a developer waits for: commands, the start and the reload of a box, rigs and simulations.

import assert from "node:assert/strict";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type worker from "./agents/worker.ts";
import type { Benchmark, BenchRow, RowFigures, TurnSite } from "./harness/benchmark.ts";
import { BenchBoxes } from "./harness/boxes.ts";
import { loadOvidClient } from "./harness/clients.ts";
import { runCommand } from "./harness/commands.ts";
import { closedLoop, measureEach } from "./harness/load.ts";
import { whenListening, whenReady } from "./harness/servers.ts";

const repetitions = 3;

const measureRepeated = (job: (number: number) => Promise<unknown>): Promise<RowFigures> =>
  measureEach(repetitions, () => closedLoop(1, (begun) => begun < repetitions, job));

/** Runs `use` while a box runs the grid of the site's folder, which has answered one activity. */
async function withBox<Result>(
  site: TurnSite,
  flags: readonly string[],
  use: (total: () => Promise<number>) => Promise<Result>,
): Promise<Result> {
  const counter = { type: "./worker.ts", activities: "./echo.ts", ...site.entry };
  const [box = ""] = site.takeAddresses(1);
  new BenchBoxes(site, [box], { counters: counter, others: counter }).start(box, [
    "--new",
    ...flags,
  ]);
  await whenListening(box);
  const { AgentClient } = await loadOvidClient(site);
  const client = new AgentClient<typeof worker>({ agent: "counters", boxes: [box], retryMs: 50 });
  assert.equal((await client.ask({ type: "echo", key: "first", text: "a" })).total, 1);
  const result = await use(async () => (await client.ask({ type: "get", key: "none" })).total);
  await client.close();
  await site.servers.crash();
  rmSync(join(site.folder, ".ovid"), { recursive: true });
  return result;
}

const emptyProgram: BenchRow<unknown> = {
  name: "deno",
  title: "deno run of an empty file, which is the least that a command can cost",
  measure(_, { folder, deno }) {
    writeFileSync(join(folder, "empty.js"), "");
    return measureRepeated(() => runCommand(folder, deno, ["run", "--no-config", "empty.js"]));
  },
};

const commandRow = (...args: string[]): BenchRow<unknown> => ({
  name: args[0]?.replace("--", "") ?? "",
  title: `ovid ${args.join(" ")}`,
  measure: (_, site) =>
    withBox(site, [], () => measureRepeated(() => runCommand(site.folder, site.ovid, args))),
});

const start: BenchRow<unknown> = {
  name: "box",
  title: "start a box, until it has answered an activity",
  measure: (_, site) => measureRepeated(() => withBox(site, [], () => Promise.resolve())),
};

const reload: BenchRow<unknown> = {
  name: "reload",
  title: "edit an agent, until a box with --watch answers with the new code",
  measure: (_, site) =>
    withBox(site, ["--watch"], (total) => {
      const path = join(site.folder, "worker.ts");
      const source = readFileSync(path, "utf8");
      return measureRepeated((number) => {
        const edit = `total: ${number + 1} }),`;
        writeFileSync(path, source.replace("total: durable.total }),", edit));
        return whenReady(async () => assert.equal(await total(), number + 1));
      });
    }),
};

const rig: BenchRow<unknown> = {
  name: "rig",
  title: "the operations of a rig",
  async measure(_, { folder, ovid, sources, size }) {
    copyFileSync(join(sources, "agents/dated_order.ts"), join(folder, "dated_order.ts"));
    copyFileSync(join(sources, "agents/rig_timing.ts"), join(folder, "rig_test.ts"));
    writeFileSync(join(folder, "rig_size"), `${Math.ceil(size / 50)}`);
    const output = readFileSync(await runCommand(folder, ovid, ["test", "rig_test.ts"]), "utf8");
    return JSON.parse(/Figures: (.*)/.exec(output)?.[1] ?? assert.fail(output));
  },
};

const simRow = (copies: number): BenchRow<unknown> => ({
  name: `sim${copies}`,
  title: `a seed of the simulation of a new service, copies: ${copies}`,
  async measure(_, { folder, ovid, size, takeAddresses }) {
    const name = `service${copies}`;
    await runCommand(folder, ovid, ["new", "service", name]);
    const path = join(folder, name, "grid.json");
    const grid = JSON.parse(readFileSync(path, "utf8"));
    const place = copies > 1 && { box: undefined, boxes: takeAddresses(copies) };
    Object.assign(grid.agents[name], place);
    writeFileSync(path, JSON.stringify(grid));
    const seeds = Math.ceil(size / 10_000);
    const args = ["sim", "grid.json", "1", `--runs=${seeds}`, "--jobs=1"];
    return await measureEach(seeds, () => runCommand(join(folder, name), ovid, args));
  },
});

export const benchmark: Benchmark = {
  summary: "Commands, the start and the reload of a box, rigs and simulations",
  details: "A rig has an entity for every 50 of --size, and a simulation a seed for every 10,000.",
  runtime: "node",
  rounds: 1,
  contenders: [{
    name: "ovid",
    title: "Ovid",
    needs: { ovid: true },
    start: () => Promise.resolve(),
  }],
  rows: [
    emptyProgram,
    commandRow("--version"),
    commandRow("check", "grid.json"),
    commandRow("status", "grid.json"),
    commandRow("send", "grid.json", "counters", '{"type":"get","key":"first"}'),
    commandRow("entities", "grid.json", "counters"),
    start,
    reload,
    simRow(1),
    simRow(3),
    rig,
  ],
};
