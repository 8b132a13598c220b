// Runs of small scenarios that are right or wrong in one way each.

import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { keeper, speaker } from "../../tests/sim/keeper_grid.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { makePlan } from "./plan.ts";
import { runScenario } from "./run.ts";
import { failRun } from "../world/failure.ts";
import { defineScenario, type Play, type Scenario, type Stage } from "./scenario.ts";
import { screenOne, shrink, type ShrinkCandidate, type ShrinkOptions } from "./shrink.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

type Sizes = "words" | "listeners";

function makeScenario(
  play: (stage: Stage<Sizes>) => Play,
  options: Partial<Scenario<Sizes>> = {},
): Scenario {
  return defineScenario<Sizes>({
    name: "words",
    doc: "A speaker says words.",
    sizes: { words: [2, 20], listeners: [1, 4] },
    grid: ({ listeners }) => {
      const keepers = Array.from({ length: listeners }, (_, index) => `keeper${index}`);
      return plainGrid({
        speaker: { type: "speaker", box: "b", routes: { keepers } },
        ...Object.fromEntries(
          keepers.map((id) => [id, { type: "keeper", box: `box_${id}` }]),
        ),
      });
    },
    definitions: [keeper, speaker],
    livenessMs: 500,
    safetyMs: [50, 100],
    play,
    ...options,
  });
}

const fine: Play = { committed: () => 1, done: () => true };

Deno.test("runScenario(): each way to end has its verdict", () => {
  const cases: [Partial<Play>, string, string | undefined][] = [
    [{}, "fine", undefined],
    [{ committed: () => 0 }, "liveness", "Nothing was ever answered"],
    [{ done: () => false }, "liveness", "Timed out after 500 virtual ms waiting for all answers"],
    [{ converged: () => false }, "liveness", "for all boxes to agree"],
    [
      {
        conclude: () => {
          throw new Error("no");
        },
      },
      "safety",
      "Error: no",
    ],
  ];
  for (const [play, verdict, words] of cases) {
    const result = runScenario(makeScenario(() => ({ ...fine, ...play })), 1n);
    assertEquals(result.verdict, verdict, result.failure);
    assertEquals(result.failure === undefined, words === undefined);
    if (words !== undefined) assertStringIncludes(result.failure ?? "", words);
  }
});

/** Writes a record every 100 ms, though no client asks for it. */
const restless = defineAgent({
  type: "restless",
  doc: "Writes again and again.",
  protocol: {},
  timers: ["again"],
  record: z.object({}),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  start: (_state, ctx) => ctx.setTimer("again", 100),
  on: {},
  onTimer: {
    again(_state, ctx) {
      ctx.append({});
      ctx.setTimer("again", 100);
    },
  },
});

Deno.test("runScenario(): journals must stop growing when no client sends requests", () => {
  const grid = () => plainGrid({ restless: { type: "restless", box: "b" } });
  const options = { grid, definitions: [restless] };
  const { verdict, failure } = runScenario(makeScenario(() => fine, options), 1n);
  assertEquals(verdict, "liveness");
  assertStringIncludes(failure ?? "", "stop growing: restless keeps writing");
  const allowed = makeScenario(() => fine, { ...options, writesByItself: true });
  assertEquals(runScenario(allowed, 1n).verdict, "fine");
  // An agent that is cut off for good may go on writing.
  const core = () => ["c"];
  const others = () =>
    plainGrid({
      restless: { type: "restless", box: "b" },
      speaker: { type: "speaker", box: "c", routes: { keepers: [] } },
    });
  const apart = { grid: others, definitions: [restless, speaker] };
  assertEquals(runScenario(makeScenario(() => ({ ...fine, core }), apart), 1n).verdict, "fine");
});

Deno.test("runScenario(): violated() ends the run at once, in an observer as well", () => {
  const scenario = makeScenario(({ world, violated }) => {
    world.observe((event) => {
      if (event.kind === "start") violated("a box has started");
    });
    return fine;
  });
  const { verdict, failure, story } = runScenario(scenario, 1n);
  assertEquals([verdict, failure], ["safety", "a box has started"]);
  assert(story !== undefined && story.length > 0);
});

Deno.test("runScenario(): the story of a failure has one line for links that are cut at once", () => {
  const scenario = makeScenario(({ world, violated }) => {
    const boxes = world.grid.boxes.filter((box) => box !== "b");
    world.at(1, () => boxes.forEach((box) => world.cut("b", box)));
    return { ...fine, done: () => world.now > 2 && violated("enough") };
  }, { sizes: { words: [2, 2], listeners: [3, 3] } });
  const { story = [] } = runScenario(scenario, 1n, { changes: { without: faultNames } });
  const cuts = story.filter((line) => line.includes("cut"));
  assertEquals(cuts.map((line) => line.trim()), [
    "1.000  links cut: b ↔ box_keeper0, box_keeper1, box_keeper2",
  ]);
});

Deno.test("runScenario(): the story of a failure ends with the messages that were on their way", () => {
  const scenario = makeScenario(({ world, violated }) => {
    world.at(1, () => world.line("speaker", "hello"));
    return { ...fine, done: () => world.flying().length > 0 && violated("too early") };
  }, { sizes: { words: [2, 2], listeners: [1, 1] } });
  const late: string[] = [];
  const { story = [] } = runScenario(scenario, 1n, {
    changes: { without: faultNames },
    flying: ({ envelope }) => late.push(envelope.to),
  });
  assertEquals(late, ["keeper0"]);
  assertEquals(
    story.at(-1)?.trim(),
    '1.000  speaker -> keeper0  say {"word":"hello"} (on its way)',
  );
});

slow.test("runScenario(): once the faults are over the core is up, connected, and left alone", () => {
  for (let seed = 1n; seed <= 60n; seed++) {
    let over = Infinity;
    const scenario = makeScenario(({ world }) => {
      world.observe((event) => {
        if (world.now <= over) return;
        assert(event.kind !== "crash" && event.kind !== "cut" && event.kind !== "pause");
        if (event.kind === "mail") {
          assert(event.fate === "delivered" || event.sentAtUs <= 1000 * over);
        }
      });
      return {
        ...fine,
        done: () => world.now > over + 200,
        healed: () => over = world.now,
        conclude() {
          for (const box of world.grid.boxes) assert(world.isUp(box) && !world.isPaused(box));
        },
      };
    });
    const { verdict, failure } = runScenario(scenario, seed);
    assertEquals(verdict, "fine", `seed ${seed}: ${failure}`);
  }
});

Deno.test("makePlan(): refuses sizes that the scenario does not have", () => {
  const scenario = makeScenario(() => fine);
  const wrong = (sizes: Record<string, number>) => () => makePlan(scenario, 1n, { sizes });
  assertThrows(wrong({ cats: 1 }), RangeError, "expected one of words, listeners");
  for (const words of [1, 21, 2.5]) assertThrows(wrong({ words }), RangeError, "expected 2 to 20");
  for (const words of [2, 20]) {
    assertEquals(makePlan(scenario, 1n, { sizes: { words } }).sizes.words, words);
  }
});

Deno.test("makePlan(): agents that are spared partitions are not cut off by an ambush either", () => {
  const ambushesOf = (spares: Scenario["spares"]) =>
    Array.from(
      { length: 50 },
      (_, seed) =>
        makePlan(makeScenario(() => fine, { spares: spares ?? [] }), BigInt(seed)).schedule.flatMap(
          (
            { act },
          ) => act.kind === "ambush" ? [act.boxes !== undefined] : [],
        ),
    ).flat();
  assertEquals(new Set(ambushesOf([])), new Set([false, true]));
  assertEquals(new Set(ambushesOf(["partition"])), new Set([false]));
});

Deno.test("makePlan(): steps keep their numbers when others are left out", () => {
  const scenario = makeScenario(() => fine);
  for (let seed = 1n; seed < 50n; seed++) {
    const all = makePlan(scenario, seed).schedule;
    const some = makePlan(scenario, seed, { without: ["kill"], steps: [1, 3] }).schedule;
    assertEquals(
      some,
      all.filter(({ id, act }) => (id === 1 || id === 3) && act.kind !== "kill"),
    );
    assertEquals(makePlan(scenario, seed, { without: faultNames }).schedule, []);
  }
});

verySlow.test("shrink(): leaves what a failure needs, and nothing else", async () => {
  // Fails if there are seven words or more, and a box was killed.
  const scenario = makeScenario(({ world, sizes, violated }) => {
    world.observe((event) => {
      if (event.kind === "crash" && sizes.words >= 7) violated("killed");
    });
    return { ...fine, done: () => world.now > 120 };
  }, {
    spares: faultNames.filter((kind) => kind !== "kill" && kind !== "loss" && kind !== "pause"),
  });
  let shrunk = 0;
  for (let seed = 1n; seed < 40n; seed++) {
    if (runScenario(scenario, seed).verdict === "fine") {
      await assertRejects(() => shrink(scenario, seed), RangeError, "it does not fail");
      continue;
    }
    const options = { seedsMax: 20 };
    const { seed: told, changes, result } = await shrink(scenario, seed, {}, options);
    const plan = makePlan(scenario, told, changes);
    assertEquals(result.verdict, "safety");
    assertEquals(plan.profile.faults, ["kill"]);
    assertEquals(plan.schedule.map(({ act }) => act.kind), ["kill"]);
    assertEquals(plan.sizes.words, 7);
    assertEquals(runScenario(scenario, told, { changes }), result);
    shrunk++;
  }
  assert(shrunk > 5);
});

slow.test("shrink(): keeps to the bug that was found, and to the place where it was thrown", async () => {
  const ways: ((isRare: boolean, stage: Stage<Sizes>) => never | Play)[] = [
    (isRare) => {
      const subject = isRare ? "rare" : "common";
      return failRun({ kind: "invariant", subject, text: subject });
    },
    (isRare) => {
      if (isRare) throw new Error("rare");
      throw new Error("common");
    },
    (isRare, { violated }) =>
      isRare ? failRun({ kind: "history", text: "rare" }) : violated("common"),
    (isRare) =>
      isRare
        ? { ...fine, done: () => false, waitsFor: () => "rare" }
        : { ...fine, committed: () => 0 },
    (isRare) => ({
      ...fine,
      converged: () => false,
      waitsFor: () => isRare ? "rare: 1" : "common: 1",
    }),
  ];
  for (const fail of ways) {
    const scenario = makeScenario((stage) => fail(stage.sizes.words >= 7, stage));
    let seed = 1n;
    while (makePlan(scenario, seed).sizes["words"] !== 12) seed++;
    const { result, changes, seed: told } = await shrink(scenario, seed, {}, { seedsMax: 2 });
    assertStringIncludes(result.failure ?? "", "rare");
    assertEquals(makePlan(scenario, told, changes).sizes["words"], 7);
  }
});

verySlow.test("shrink(): finds the same runs, however many seeds are tried ahead", async () => {
  const scenario = makeScenario(({ world, violated }) => {
    world.observe((event) => event.kind === "crash" && violated("killed"));
    return { ...fine, done: () => world.now > 120 };
  });
  let improved = 0;
  for (let seed = 1n; seed < 12n; seed++) {
    if (runScenario(scenario, seed).verdict === "fine") continue;
    const search = async (options: ShrinkOptions) => {
      const all: unknown[] = [];
      const found = (each: unknown) => all.push(each);
      return [await shrink(scenario, seed, {}, { ...options, seedsMax: 20, found }), ...all];
    };
    const alone = await search({});
    const screen = (all: readonly ShrinkCandidate[]) =>
      Promise.resolve(all.map((each) => screenOne(scenario, each)));
    assertEquals(await search({ screen: { width: 7, screen } }), alone);
    if (alone.length > 2) improved++;
  }
  assert(improved > 0);
});

Deno.test("runScenario(): gives up a run with more than eventsMax events, and no other", () => {
  const scenario = makeScenario(({ world }) => ({ ...fine, done: () => world.now > 120 }));
  const whole = runScenario(scenario, 1n);
  assertEquals(runScenario(scenario, 1n, { eventsMax: whole.events }), whole);
  const { verdict, events } = runScenario(scenario, 1n, { eventsMax: 0 });
  assertEquals([verdict, events], ["unknown", 1]);
});

Deno.test("runScenario(): what was too hard to judge is unknown, unless something else is wrong", () => {
  for (const [isWrong, expected] of [[false, "unknown: hard"], [true, "safety: wrong"]]) {
    const scenario = makeScenario(({ unjudged, violated }) => ({
      ...fine,
      conclude() {
        unjudged?.("hard");
        if (isWrong) violated("wrong");
      },
    }));
    const { verdict, failure } = runScenario(scenario, 1n);
    assertEquals(`${verdict}: ${failure}`, expected);
  }
});

Deno.test("shrink(): gives the smallest run so far when it is stopped", async () => {
  const scenario = makeScenario(({ violated }) => violated("always"));
  const stop = new AbortController();
  const tried = (runs: number) => runs === 10 ? stop.abort() : undefined;
  const { runs, result, seed, changes } = await shrink(scenario, 1n, {}, {
    ...{ tried, signal: stop.signal },
  });
  assertEquals([runs, result.verdict], [9, "safety"]);
  assertEquals(runScenario(scenario, seed, { changes }).failure, result.failure);
});

Deno.test("defineScenario(): refuses what contradicts itself", () => {
  const wrong: [Partial<Scenario<Sizes>>, string][] = [
    [{ name: "two words" }, "name is not a name"],
    [{ doc: "" }, "doc is empty"],
    [{ sizes: { words: [3, 2], listeners: [1, 1] } }, "sizes.words is not a range"],
  ];
  for (const [options, words] of wrong) {
    assertThrows(() => makeScenario(() => fine, options), TypeError, words);
  }
});
