import { assertEquals } from "@std/assert";
import type { StatusAnswer } from "../../admin/ask_status.ts";
import { Histogram } from "../../box/telemetry/metrics/histogram.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import type { BoxId } from "../../core/id.ts";
import { answerOf } from "../../tests/rigs/status.ts";
import { TrafficHistory } from "./watch_traffic.ts";

/** So many requests have succeeded, each in the same time. */
function counted(agent: string, ok: number, ms = 7, others: Record<string, number> = {}) {
  const histogram = new Histogram();
  histogram.add(ms);
  const latency = histogram.counts.map((count) => count * ok);
  return { agent, outcomes: { ok, ...others }, latency, throwing: [], errors: 0 };
}

const up = (box: string, upS: number, requests: BoxStatus["requests"]): StatusAnswer =>
  answerOf(box, { upMs: 1000 * upS, requests });
const down: StatusAnswer = { box: "a" as BoxId, fault: "refused" };

/** Looks every 10 s, so that each point has one interval. */
function trafficOf(looks: StatusAnswer[][], agent?: string) {
  const history = new TrafficHistory();
  looks.forEach((answers, at) => history.add(answers, 10_000 * at));
  return history.read(agent, 10_000 * (looks.length - 1));
}

const at = (upS: number, ok: number) => up("a", upS, [counted("orders", ok)]);
const ratesOf = (...answers: StatusAnswer[]) =>
  trafficOf(answers.map((each) => [each])).points.map(({ answered }) => answered);

Deno.test("traffic is the sum of the boxes' differences, for all agents or one", () => {
  const others = { error: 10, overloaded: 20, unavailable: 30, rejected: 40 };
  const looks = [[at(100, 5000), up("b", 50, [])], [
    at(110, 5500),
    up("b", 60, [counted("stock", 500, 70, others)]),
  ]];
  assertEquals(trafficOf(looks).points, [{
    ageMs: 0,
    answered: 110,
    failed: 1,
    refused: 5,
    medianMs: 10,
    p99Ms: 99,
  }]);
  assertEquals(trafficOf(looks, "orders").points, [{
    ageMs: 0,
    answered: 50,
    failed: 0,
    refused: 0,
    medianMs: 7.5,
    p99Ms: 9.95,
  }]);
});

Deno.test("a box that restarts or misses a look causes no spike and no negative rate", () => {
  assertEquals(ratesOf(at(100, 5000), at(1, 30)), [3]);
  assertEquals(ratesOf(at(100, 5000), at(110, 30)), [3]);
  assertEquals(ratesOf(at(5, 10), down, at(15, 45)), [3]);
  assertEquals(ratesOf(at(100, 5000), down, down, at(130, 5090)), [3]);
  assertEquals(ratesOf(down, at(100, 5000), at(110, 5030)), [3]);
});

Deno.test("an idle grid has a rate of 0 and no latency, and a box that is down has neither", () => {
  const [idle] = trafficOf([[at(100, 5)], [at(110, 5)]]).points;
  assertEquals([idle?.answered, idle?.medianMs], [0, undefined]);
  assertEquals(trafficOf([[down], [down]]), {
    points: [],
    agents: [],
    uncounted: [{ box: "a", reason: "is down" }],
  });
});

Deno.test("traffic is averaged over 10 s, and kept for 5 minutes", () => {
  const history = new TrafficHistory();
  for (let s = 0; s <= 600; s += 2) history.add([at(100 + s, s < 590 ? 0 : 50)], 1000 * s);
  const rates = history.read(undefined, 600_000).points.map(({ answered }) => answered);
  assertEquals([rates.length, rates.slice(-7)], [151, [0, 5, 5, 5, 5, 5, 0]]);
});
