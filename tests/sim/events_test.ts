// Events under all faults: none before its commit, none twice or out of order, and no gap without word of it. Each rule
// is then broken in turn, and the same simulation must notice.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Subscriber } from "../../core/messages/subscriber.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { dice, listening, type Tamper } from "../rigs/dice.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { searchSize } from "../rigs/search_size.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

interface Break {
  readonly rules?: Partial<ExecutorRules>;
  readonly tamper?: Tamper;
  readonly sendBeforeSync?: boolean;
}

function scenarioOf(home: object, { rules, tamper, sendBeforeSync }: Break = {}) {
  const { grid } = parseGrid(JSON.stringify({ agents: { dice: { type: "dice", ...home } } }), "");
  assert(grid !== undefined);
  const types = new Map<string, AgentDefinition>([["dice", dice], [vrClient.type, vrClient]]);
  const scenario = gridScenario({
    name: "events",
    grid,
    definitions: withParts(types, grid, { ...executorRules, ...proxyRules, ...rules }),
    simulation: simulationSchema.parse({ workload: "./events.ts" }),
    workload: listening(tamper),
    invariants: [],
  });
  return { ...scenario, sendBeforeSync: sendBeforeSync ?? false };
}

const seeds = searchSize(6, 100);

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`events on ${where} come after their commits, in order, or with word of a gap`, () => {
    const scenario = scenarioOf(home);
    for (let seed = 1n; seed <= seeds; seed++) {
      const { verdict, failure } = runScenario(scenario, seed, { brief: true });
      assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
    }
  });
}

/** The place of a subscriber in the feed of an agent without shards. */
const placeOf = ({ sources: [source] }: Subscriber) => source as { count: number; feed?: string };

const canaries: [what: string, home: object, broken: Break, noticed: RegExp, seed?: number][] = [
  ["an event before the sync", homes["one box"], { sendBeforeSync: true }, /not committed/, 21],
  [
    "an event of a deposed leader",
    homes["three boxes"],
    {
      rules: { mayLeave: () => true },
    },
    /not committed/,
    9,
  ],
  [
    "a feed that outlives another leader's term",
    homes["three boxes"],
    {
      rules: { keepsFeeds: () => true },
    },
    /a silent gap/,
    165,
  ],
  [
    "a lost last event",
    homes["one box"],
    {
      tamper: (mail, subscriber) =>
        mail.type === "ovid.subscribed" && mail.feed === placeOf(subscriber).feed
          ? { ...mail, count: 0 }
          : mail,
    },
    /a silent gap: at the end/,
    9,
  ],
  ["a restart that is not told", homes["one box"], {
    tamper: (mail) => ({ ...mail, feed: "the same" }),
  }, /a silent gap/],
  ["a repeated event", homes["one box"], {
    tamper: (mail, subscriber) =>
      mail.type === "ovid.event" ? { ...mail, count: placeOf(subscriber).count + 1 } : mail,
  }, /twice/],
];

for (const [what, home, broken, noticed, recorded = 1] of canaries) {
  Deno.test(`canary: ${what} is noticed`, () => {
    const scenario = scenarioOf(home, broken);
    for (const seed of canarySeeds(recorded, 1000)) {
      const { verdict, failure } = runScenario(scenario, seed, { brief: true });
      if (verdict !== "safety") continue;
      return assertMatch(JSON.stringify(failure), noticed);
    }
    throw new Error("Nothing was noticed in 1000 seeds");
  });
}
