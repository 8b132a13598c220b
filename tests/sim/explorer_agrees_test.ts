// The explorer and the simulator give a workload the same meaning. On drawn grids, the explorer
// reaches each outcome that the simulator reaches within the explorer's bounds, and the simulator
// finds each failure that the explorer reports.

import { assert, assertEquals, assertGreater, assertMatch } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Call } from "../../sim/checker/history.ts";
import { type GridSubject, gridSubject } from "../../sim/explore/grid.ts";
import { gridScenario, type GridSimulation } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario, Stage } from "../../sim/search/scenario.ts";
import type { WorldEvent } from "../../sim/world/event.ts";
import { drawTraits, partsOf, type Traits } from "../rigs/drawn_workloads.ts";
import { explore } from "../rigs/explore.ts";

const casesCount = 27;
const seedsPerCase = 20;
/** The search for a reported failure ends at the first seed that has it. */
const seedsPerFailureMax = 200;

function boundsOf({ fault, clients, requests }: Traits) {
  return {
    losses: fault === "loss" ? 1 : 0,
    timers: clients === 1 ? 1 : 0,
    crashes: fault === "kill" ? 1 : 0,
    draws: clients * requests,
    // A simulated box that is killed may never send what it has handled, so later mail overtakes it.
    reorder: fault === "kill",
  };
}

/** Describes the calls, which of them ended before which began, and the state of each store. */
function outcomeOf(history: readonly Call[], stores: readonly unknown[]): string {
  const calls = history.map((call) => ({ ...call, client: Number(/\d/.exec(call.client)) }))
    .sort((a, b) => a.client - b.client);
  return JSON.stringify([
    calls.map(({ client, operation, result, invokeUs }) => ({
      client,
      operation,
      result,
      after: [...calls.keys()].filter((other) => (calls[other]?.returnUs ?? Infinity) <= invokeUs),
    })),
    stores.map((state) => fieldsOf(state).durable),
  ]);
}

const storesIn = ({ grid }: GridSimulation) =>
  [...grid.agents.values()].filter(({ type }) => type === "store").map(({ id }) => id);

/** The outcome of each state of an exploration that no failure ends. */
function exploredOutcomes(subject: GridSubject, parts: GridSimulation, traits: Traits) {
  const outcomes = new Set<string>();
  const watched: GridSubject = {
    ...subject,
    missing: () => undefined,
    acts(seen, boxes, allowance) {
      const stores = storesIn(parts)
        .map((id) => boxes.find(({ agents }) => agents.has(id))?.agents.get(id)?.state);
      outcomes.add(outcomeOf(subject.clients.historyOf(seen.calls), stores));
      return subject.acts?.(seen, boxes, allowance) ?? [];
    },
  };
  const { complete, violation } = explore(watched, boundsOf(traits));
  assertEquals([complete, violation?.what], [true, undefined], JSON.stringify(traits));
  return outcomes;
}

/** Runs a seed with the case's kind of fault. The run is short, so that its calls overlap. */
function simulate(scenario: Scenario, traits: Traits, seed: number) {
  const kept: unknown[] = traits.fault === "kill" ? ["kill", "reorder"] : [traits.fault];
  return runScenario({ ...scenario, calmMs: 0, safetyMs: [2, 12] }, BigInt(seed), {
    brief: true,
    changes: {
      sizes: { clients: traits.clients },
      without: faultNames.filter((kind) => kind !== "delay" && !kept.includes(kind)),
    },
  });
}

/** Counts what a simulated run has used of the explorer's bounds. */
class Usage {
  losses = 0;
  timers = 0;
  crashes = 0;
  /** By client and request, how many copies the client has sent. */
  readonly #copies = new Map<string, Map<string, number>>();

  constructor(readonly traits: Traits) {}

  see(event: WorldEvent): void {
    if (event.kind === "crash") this.crashes++;
    if (event.kind === "mail" && event.fate === "lost") this.losses++;
    // An agent that has thrown drops its mail until it has restarted.
    if (event.kind === "note" && event.note.event === "mail.undeliverable") this.losses++;
    if (event.kind !== "input") return;
    const own = this.#copies.getOrInsert(event.box, new Map());
    const { text } = fieldsOf(event.event.event);
    // The copies of a request differ only in their receiver, which is the first word.
    const request = this.traits.isTerminal
      ? String(own.size)
      : event.agent + String(text).replace(/^\S+/, "");
    const copies = (own.get(request) ?? 0) + 1;
    own.set(request, copies);
    if (copies > 2) this.timers++;
  }

  get isWithinBounds(): boolean {
    const { losses, timers, crashes } = boundsOf(this.traits);
    return this.losses <= losses && this.timers <= timers && this.crashes <= crashes &&
      [...this.#copies.values()].every(({ size }) => size <= this.traits.requests);
  }
}

/** The outcomes that a seed passes through, until it leaves the explorer's bounds. */
function simulatedOutcomes(
  scenario: Scenario,
  parts: GridSimulation,
  traits: Traits,
  seed: number,
): string[] {
  const usage = new Usage(traits);
  let passed: { atUs: number; outcome: string }[] = [];
  const play = (stage: Stage<string>) => {
    const { world, history } = stage;
    const played = scenario.play({
      ...stage,
      count(mark, by) {
        if (mark === "requests given up") usage.timers++;
        stage.count(mark, by);
      },
    });
    world.observe((event) => {
      usage.see(event);
      if (!usage.isWithinBounds) {
        // A call is in the history just before its line is typed.
        passed = passed.filter(({ atUs }) => atUs < event.atUs);
        stage.violated("The run has left the bounds");
      }
      if (event.kind !== "mail" && event.kind !== "output") return;
      const stores = storesIn(parts).map((id) => world.inspect(id));
      if (stores.some((store) => store?.status !== "running")) return;
      const outcome = outcomeOf(history.calls(), stores.map((store) => store?.state));
      passed.push({ atUs: event.atUs, outcome });
    });
    return played;
  };
  const { verdict, failure } = simulate({ ...scenario, play }, traits, seed);
  assert(verdict === "fine" || verdict === "liveness" || !usage.isWithinBounds, failure);
  return passed.map(({ outcome }) => outcome);
}

type Change = (subject: GridSubject) => GridSubject;

/** The simulator's outcomes of a case, and those of them that the explorer does not reach. */
function compareOutcomes(given: Traits, change: Change = (same) => same) {
  const traits = { ...given, allowsOther: given.allowsOther || given.other === "throws" };
  const parts = partsOf(traits);
  const unjudged = { ...parts, simulation: { ...parts.simulation, model: undefined } };
  const explored = exploredOutcomes(change(gridSubject(unjudged, traits)), parts, traits);
  const scenario = gridScenario(unjudged);
  const simulated = new Set(
    Array.from(
      { length: seedsPerCase },
      (_, seed) => simulatedOutcomes(scenario, parts, traits, seed),
    ).flat(),
  );
  return { simulated, missed: [...simulated.difference(explored)] };
}

/** Each failure as the explorer and the simulator word it. */
const failures = {
  wrongAnswer: [/^No order of these calls/, /not linearizable|no order/i],
  noAnswer: [/gets no answer/, /has no answer|has not answered/],
  thrown: [/faults: no$/, /faulted: .*no/],
} as const;

/** The failure that the explorer reports for a case, and whether a seed has it too. */
function compareFailure(traits: Traits, change: Change = (same) => same) {
  const parts = partsOf(traits);
  const { violation } = explore(change(gridSubject(parts, traits)), boundsOf(traits));
  if (violation === undefined) return undefined;
  const found = Object.entries(failures).find(([, [words]]) => words.test(violation.what));
  assert(found !== undefined, violation.what);
  const [kind, [, words]] = found;
  const scenario = gridScenario(parts);
  const isConfirmed = Array.from({ length: seedsPerFailureMax })
    .some((_, seed) => words.test(simulate(scenario, traits, seed).failure ?? ""));
  return { kind, isConfirmed, story: [...violation.story, violation.what].join("\n") };
}

const cases = Array.from({ length: casesCount }, (_, seed) => drawTraits(seed));

Deno.test("the explorer reaches each outcome that the simulator reaches within its bounds", () => {
  let compared = 0;
  for (const traits of cases) {
    const { simulated, missed } = compareOutcomes(traits);
    assertEquals(missed, [], JSON.stringify(traits));
    compared += simulated.size;
  }
  assertGreater(compared, 5 * casesCount);
});

Deno.test("the simulator finds each failure that the explorer reports", () => {
  const kinds = new Set<string | undefined>();
  for (const traits of cases) {
    const found = compareFailure(traits);
    assert(found?.isConfirmed ?? true, `${JSON.stringify(traits)}\n${found?.story}`);
    kinds.add(found?.kind);
  }
  assertEquals(kinds, new Set([undefined, ...Object.keys(failures)]));
});

const twoFronts: Traits = {
  ...drawTraits(0),
  layout: "fronts",
  hole: "{value}",
  clients: 1,
  requests: 2,
  isTerminal: false,
  isDeclared: false,
  other: undefined,
  retryMs: undefined,
  fault: undefined,
};

type Acts = ReturnType<NonNullable<GridSubject["acts"]>>;

const withActs = (change: (acts: Acts) => Acts): Change => (subject) => ({
  ...subject,
  acts: (...given) => change(subject.acts?.(...given) ?? []),
});

Deno.test("canary: an explorer that sends each request to all receivers is caught", () => {
  const toAll = withActs((acts) =>
    acts.map((act) => ({
      ...act,
      lines: act.lines.flatMap((line) => ["f1", "f2"].map((to) => line.replace(/^\S+/, to))),
    }))
  );
  assertEquals(compareFailure(twoFronts), undefined);
  const found = compareFailure(twoFronts, toAll);
  assertEquals([found?.kind, found?.isConfirmed], ["wrongAnswer", false]);
});

Deno.test("canary: an explorer whose clients never give up is caught", () => {
  const patient = withActs((acts) => acts.filter(({ impatience }) => impatience === undefined));
  assertEquals(compareOutcomes(twoFronts).missed, []);
  assertMatch(compareOutcomes(twoFronts, patient).missed.join(), /value2/);
});
