// The fault `churn`, on a protocol of which the simulator knows only the quorum.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { vrScenario } from "../../sim/scenarios/vr/scenario.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { runScenario } from "../../sim/search/run.ts";
import { shrink } from "../../sim/search/shrink.ts";
import { plantedRaft } from "../canaries/own/planted.ts";
import { figure8, raftBugs, withLease } from "../canaries/own/raft_bugs.ts";
import { verySlow } from "../rigs/slow.ts";

/** The seeds from 1 to 100 that have churn. */
const seedsOf = (scenario) =>
  Array.from({ length: 100 }, (_, index) => BigInt(index + 1))
    .filter((seed) => makePlan(scenario, seed).churn !== undefined);

const firstUnsafe = (scenario) =>
  seedsOf(scenario).find((seed) =>
    runScenario(scenario, seed, { brief: true }).verdict === "safety"
  );

/** The events of the first runs with churn, which must be fine. */
function eventsOf(scenario, runs = 2) {
  return seedsOf(scenario).slice(0, runs).map((seed) => {
    const events = [];
    const result = runScenario(scenario, seed, { observer: (event) => events.push(event) });
    assertEquals(result.failure, undefined, `seed ${seed}`);
    return events;
  });
}

const mailIn = (events) => events.filter(({ fate }) => fate === "delivered");
const isLate = ({ atUs, sentAtUs }) => atUs - sentAtUs > 50_000;
const isJump = ({ kind, jumpUs }) => kind === "clock" && jumpUs > 0;
const isCrash = ({ kind }) => kind === "crash";

function countLeaders(events) {
  const messages = mailIn(events).map(({ envelope }) => envelope.message);
  return new Set(messages.flatMap(({ type, term }) => type === "appendEntries" ? term : [])).size;
}

Deno.test("churn gives a right protocol many leaders, restarts and late messages", async () => {
  const runs = eventsOf(await plantedRaft([]));
  for (const events of runs) assert(countLeaders(events) >= 15, `${countLeaders(events)} leaders`);
  assert(runs.flat().some(isCrash) && mailIn(runs.flat()).some(isLate));
});

Deno.test("churn uses no fault that the grid spares, and still changes leaders", async () => {
  const faults = { spares: ["jump", "kill", "powerCut", "reorder"] };
  for (const events of eventsOf(await plantedRaft(withLease(), { faults }))) {
    assertEquals(events.filter((event) => isJump(event) || isCrash(event)), []);
    assertEquals(mailIn(events).filter(isLate), []);
    assert(countLeaders(events) >= 4, `${countLeaders(events)} leaders`);
  }
  assertEquals(seedsOf(await plantedRaft([], { faults: { spares: ["partition"] } })), []);
});

Deno.test("churn restarts only victims, and moves only their clocks", async () => {
  const events = eventsOf(await plantedRaft([], { faults: { victims: ["n2"] } })).flat();
  const struck = events.filter((event) => isJump(event) || isCrash(event)).map(({ box }) => box);
  assertEquals(new Set(struck), new Set(["127.0.0.1:5012"]));
});

Deno.test("churn runs in a smaller grid than its seed has drawn", () => {
  const changes = { sizes: { replicas: 3, spares: 0 }, without: ["jump"] };
  for (const seed of [13n, 30n]) {
    assert(makePlan(vrScenario, seed, changes).churn.servers.length > 3);
    assertEquals(runScenario(vrScenario, seed, { changes }).failure, undefined);
  }
});

Deno.test("without retryMs, churn lets no client send a request twice", async () => {
  for (const events of eventsOf(await plantedRaft([], { workload: { retryMs: undefined } }))) {
    const requests = events.filter(({ kind }) => kind === "input")
      .map(({ agent, event }) => `${agent} ${/"id":\d+/.exec(event.event.text)}`);
    assert(requests.length > 0);
    assertEquals(new Set(requests).size, requests.length);
  }
});

Deno.test("peers that talk without a quorum are told to declare one", async () => {
  const adviceOf = (scenario) => {
    const { counters } = runScenario(scenario, 1n, { changes: { steps: [] } });
    return scenario.advice((mark) => mark in counters).join("\n");
  };
  assertStringIncludes(
    adviceOf(await plantedRaft([], { faults: { quorum: undefined } })),
    '"faults": { "quorum": { "agents": ["n1","n2","n3"], "size": 2 } }',
  );
  assertEquals(adviceOf(await plantedRaft([])), "");
});

Deno.test("canary: churn finds figure 8 of the Raft paper", async () => {
  assert(firstUnsafe(await plantedRaft(figure8)) !== undefined);
});

verySlow.test("figure 8 shrinks to at most 100 events", async () => {
  const scenario = await plantedRaft(figure8);
  const { result } = await shrink(scenario, firstUnsafe(scenario));
  assert(result.events <= 100, `${result.events} events`);
});

for (const [name, edits] of Object.entries(raftBugs)) {
  verySlow.test(`canary: 100 seeds find that ${name}`, async () => {
    assert(firstUnsafe(await plantedRaft(edits)) !== undefined);
  });
}

verySlow.test("canary: 100 seeds find a lease that is too long, with no jump of a clock", async () => {
  const scenario = await plantedRaft(withLease(1000), { faults: { spares: ["jump"] } });
  assert(firstUnsafe(scenario) !== undefined);
});
