// One seed's chain of deploys of a workflow, whose runs add up a number from their input, a result, a signal and a
// second signal. A deploy renames one of those fields, or goes back to earlier code.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineWorkflow } from "../../mod.ts";
import { defineStandIn } from "../../sim/mod.ts";
import type { Dice } from "../rigs/schemas/shapes.ts";
import { Deployment, type DeploymentOptions } from "./deployment.ts";

const sources = ["input", "result", "signal"] as const;

/** For each source, the names of its fields. The code reads all of them. */
type Code = Record<typeof sources[number], readonly string[]>;

const schemaOf = (names: readonly string[]) =>
  z.object({ in: z.object(Object.fromEntries(names.map((name) => [name, z.int().default(0)]))) });

const definitionOf = (code: Code) =>
  defineWorkflow({
    type: "sum",
    input: schemaOf(code.input),
    output: z.int(),
    activities: { quote: { input: z.null(), output: schemaOf(code.result) } },
    signals: { more: schemaOf(code.signal), end: z.object({}) },
    *run(flow, input) {
      const result = yield* flow.run("quote", null);
      const signal = yield* flow.signal("more");
      yield* flow.signal("end");
      const values = { input, result, signal };
      return sources.flatMap((source) => code[source].map((name) => values[source].in[name]))
        .reduce((sum, value) => sum + value);
    },
  });

export function runTrial(dice: Dice, options: Omit<DeploymentOptions, "types">, story: string[]) {
  let code: Code = { input: ["a"], result: ["a"], signal: ["a"] };
  const history = [code];
  /** What each open run has received from each source: the name of a field, and its value. */
  const runs = new Map<string, Partial<Record<keyof Code, readonly [string, number]>>>();
  let quoted = {};
  const standIns = {
    it: defineStandIn({ name: "shop", state: () => ({}), activities: { quote: () => quoted } }),
  };
  const types = { asks: ["start", "more", "end", "result"], answers: ["run"] };
  const deployment = new Deployment(definitionOf(code), { ...options, types, standIns });

  function give(key: string, source: keyof Code) {
    const given = [code[source].at(-1), dice.pick([0, 1, 20, 300])] as const;
    runs.getOrInsert(key, {})[source] = given;
    return { in: Object.fromEntries([given]) };
  }

  function advance(key: string): void {
    const run = runs.get(key);
    if (run === undefined) {
      quoted = give(key, "result");
      deployment.ask({ type: "start", key, input: give(key, "input") });
    } else if (run.signal === undefined) {
      deployment.ask({ type: "more", key, ...give(key, "signal") });
    } else {
      deployment.ask({ type: "end", key });
      // A rollback hides the value of a newer field.
      const known = sources.filter((source) => code[source].includes(run[source][0]));
      const sum = known.reduce((sum, source) => sum + run[source][1], 0);
      assertEquals(
        deployment.ask({ type: "result", key }).output,
        sum,
        `the sum of ${key} is wrong`,
      );
      runs.delete(key);
    }
    deployment.settle();
  }

  for (let round = 0; round < 5; round++) {
    advance(dice.pick([`run${round}`, ...runs.keys(), ...runs.keys()]));
    const source = dice.pick(sources);
    const [kind, names] = dice.pick(
      [
        [`rename in the ${source}`, [`name${round}`]],
        [`add to the ${source}`, [...code[source], `name${round}`]],
        ["roll a workflow back", dice.pick(history)[source]],
      ] as const,
    );
    const next = { ...code, [source]: names };
    story.push(`${kind}: ${JSON.stringify(next)} with ${JSON.stringify([...runs])}`);
    const loses = runs.values().some(({ [source]: [name, value] = ["", 0] }) =>
      value !== 0 && code[source].includes(name) && !names.includes(name)
    );
    const isRollback = history.some((each) => each[source].join() === names.join());
    const refusal = deployment.deploy(definitionOf(next));
    if (refusal !== undefined) story.push(`refused: ${refusal}`);
    const why = refusal === undefined ? "a wrong edit was accepted" : "a right edit was refused";
    assertEquals(refusal !== undefined, loses && !isRollback, why);
    if (refusal === undefined) history.push(code = next);
    deployment.settle();
  }
  while (runs.size > 0) advance(runs.keys().next().value);
  assertEquals(deployment.grid.world.failures, []);
}
