// Random workflows get random events. Each replay must fit its run, and no task may end without its `finally` block.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { flowRig } from "../rigs/flows.ts";
import { slow } from "../rigs/slow.ts";

const leaves = ["run", "run", "sleep", "yes", "no", "none", "throw"];
const forks = ["all", "race", "shield", "then", "catch", "finally"];

function drawTask(random, depth: number) {
  const kinds = depth === 0 || random() < 0.15 ? leaves : forks;
  const kind = kinds[randomInteger(random, 0, kinds.length - 1)];
  const parts = kinds === forks ? [drawTask(random, depth - 1), drawTask(random, depth - 1)] : [];
  return { kind, parts, number: randomInteger(random, 1, 99) };
}

function* stepsOf(flow, { kind, number, parts }) {
  const [first, second] = parts.map((part) => traced(flow, part));
  if (kind === "run") return yield* flow.run("a", number);
  if (kind === "sleep") return yield* flow.sleep(number);
  if (kind === "yes" || kind === "no") return yield* flow.signal(kind, { timeoutMs: 5 * number });
  if (kind === "none") return;
  if (kind === "throw") throw new NonRetryableError("on purpose");
  if (kind === "all" || kind === "race") return yield* flow[kind]([first, second]);
  if (kind === "shield") return yield* flow.shield(first);
  if (kind === "then") return [yield* first, yield* second];
  try {
    return yield* first;
  } catch (error) {
    if (kind === "finally") throw error;
    return yield* second;
  } finally {
    if (kind === "finally") yield* second;
  }
}

function* traced(flow, task) {
  flow.publish({ type: "depth", change: 1 });
  try {
    return yield* stepsOf(flow, task);
  } finally {
    flow.publish({ type: "depth", change: -1 });
  }
}

slow.test("any workflow fits its replay, and leaves no task and no work behind", () => {
  const ends = new Set();
  for (let seed = 1n; seed <= 200n; seed++) {
    const random = seededRandom(seed);
    const task = drawTask(random, 4);
    const code = function* (flow) {
      yield* traced(flow, task);
    };
    const run = flowRig(code, { protocol: { depth: z.object({ change: z.int() }) } });
    const result = run.request("start", { wait: true });
    const isStuckAt = (turn) => turn >= 2 && turn < 2 + Number(seed % 6n);
    for (let turn = 0; result.answer === undefined; turn++) {
      assert(turn < 500, `seed ${seed} ends`);
      if (isStuckAt(turn) !== isStuckAt(turn - 1)) run.deploy(isStuckAt(turn) ? () => null : code);
      const attempt = run.agent.activities.findLast(() => random() < 0.5);
      const chance = random();
      if (attempt !== undefined) run[chance < 0.2 ? "fail" : "finish"](attempt, "x");
      else if (chance < 0.5) run.advance(30);
      else run.request(chance < 0.6 ? "cancel" : chance < 0.8 ? "yes" : "no");
      if (!isStuckAt(turn)) {
        assertEquals(run.definition.verify?.(run.state(), "k", {}), undefined, `seed ${seed}`);
      }
    }
    const depth = run.agent.published.reduce((sum, { event }) => sum + Number(event.change), 0);
    assertEquals([depth, run.running(), run.alarms()], [0, [], ["delete"]], `seed ${seed}`);
    ends.add(result.answer.status);
  }
  assertEquals(ends, new Set(["done", "failed", "cancelled"]));
});
