// Durable questions, activities, alarms, and workflows of several shapes, in Ovid and in Restate.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { BenchContender, Benchmark, BenchRow } from "./harness/benchmark.ts";
import { closedLoop, measureEach, measureLoad } from "./harness/load.ts";
import { whenReady } from "./harness/servers.ts";
import { restateNeeds } from "./peers/restate.ts";
import { ovidEngine, restateEngine, type RunShape, type WorkEngine } from "./work/engines.ts";

const durations = { ms: 4000, warmUpMs: 4000 };
const alarmDelayMs = 1000;

async function awaitReady(starting: Promise<WorkEngine>): Promise<WorkEngine> {
  const engine = await starting;
  await whenReady(() => engine.total("first"));
  return engine;
}

const contendersWith = (copies: number): BenchContender<WorkEngine>[] => [{
  name: `restate${copies}`,
  title: `Restate, nodes: ${copies}`,
  needs: restateNeeds,
  start: (site) => awaitReady(restateEngine(site, copies)),
}, {
  name: `ovid${copies}`,
  title: `Ovid, copies: ${copies}`,
  needs: { ovid: true },
  peers: [`restate${copies}`],
  start: (site) => awaitReady(ovidEngine(site, copies)),
}];

const questionRow = (name: string, callers: number): BenchRow<WorkEngine> => ({
  name,
  title: `a request that asks another entity, callers: ${callers}`,
  measure(engine, site) {
    const totals: number[] = [];
    return measureLoad(site, { callers, ...durations }, async (caller) => {
      totals[caller] = (totals[caller] ?? 0) + 1;
      assert.equal(await engine.relay(`${name}${caller}`), totals[caller]);
    });
  },
});

const activityRow = (name: string, callers: number, length: number): BenchRow<WorkEngine> => ({
  name,
  title: `a request whose activity echoes ${length} characters, callers: ${callers}`,
  measure(engine, site) {
    const text = randomBytes(length).toString("base64url").slice(0, length);
    return measureLoad(site, { callers, ...durations }, async (caller) => {
      assert.equal(await engine.echo(`${name}${caller}`, text), length);
    });
  },
});

const alarms: BenchRow<WorkEngine> = {
  name: "alarms",
  title: "set an alarm a second ahead, fire it, and read its effect",
  measure(engine, { size }) {
    const count = Math.ceil(size / 5);
    const forAll = (call: (key: string) => Promise<unknown>): Promise<void> =>
      closedLoop(64, (begun) => begun < count, (number) => call(`alarm${number}`));
    return measureEach(count, async () => {
      await forAll((key) => engine.incrementLater(key, alarmDelayMs));
      await forAll(async (key) => {
        while (await engine.total(key) !== 1) await sleep(alarmDelayMs / 4);
      });
    });
  },
};

/** @param added What the workflow adds to its input. */
const runsRow = (shape: RunShape, title: string, added: number): BenchRow<WorkEngine> => ({
  name: shape,
  title: `${title}, callers: 64`,
  measure(engine, site) {
    let runs = 0;
    return measureLoad(site, { callers: 64, ...durations }, async () => {
      const n = runs++;
      assert.equal(await engine.run(shape, `${shape}${n}`, n), n + added);
    });
  },
});

const stepsRow = (shape: RunShape, title: string): BenchRow<WorkEngine> => ({
  name: shape,
  title,
  measure(engine, { size }) {
    const count = Math.ceil(size / 100);
    return measureEach(
      count,
      async () => assert.equal(await engine.run(shape, shape, count), count),
    );
  },
});

export const benchmark: Benchmark<WorkEngine> = {
  summary: "Durable questions, activities, alarms, signals and long workflows, beside Restate",
  details: "There are a fifth as many alarms as --size says, and a hundredth as many steps.",
  runtime: "node",
  rounds: 1,
  contenders: [...contendersWith(1), ...contendersWith(3)],
  rows: [
    questionRow("question", 64),
    questionRow("lone-question", 1),
    activityRow("activity", 64, 10),
    activityRow("large-activity", 8, 100_000),
    runsRow("signal", "a workflow that waits for a signal", 0),
    runsRow("child", "a workflow that waits for a child of three steps", 3),
    alarms,
    stepsRow("sequence", "a step of one long workflow"),
    stepsRow("parallel", "a step of a workflow that begins all its steps at once"),
  ],
};
