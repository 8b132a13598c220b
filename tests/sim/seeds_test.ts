// Runs every seed that ever failed, and new ones for each scenario: twenty in the gate, and otherwise as many as all
// processors can run in 5 s.

import { assertEquals } from "@std/assert";
import { parseSeed } from "../../core/random.ts";
import { runScenario } from "../../sim/runs/run.ts";
import { parseScript } from "../../sim/faults/script.ts";
import { builtInScenarios } from "../../proofs/registry.ts";
import { ovid } from "../e2e/support.ts";
import { isShort } from "../rigs/short.ts";

const newSeeds = 20;
const seconds = 5;
const seedsTwice = 10;

/** The lines of seeds.txt: scenario, seed, script, and what had failed. */
function readSeeds(text: string): [scenario: string, seed: bigint, script: string, what: string][] {
  return text.split("\n").filter((line) => !/^\s*(#|$)/.test(line)).map((line) => {
    const [, scenario = "", seed = "", script = "", what = ""] =
      /^(\S+)\s+(\d+)(?: --script=(\S+))?\s+#\s*(.+)$/.exec(line) ?? [];
    if (what === "") throw new SyntaxError(`Cannot read ${JSON.stringify(line)} of seeds.txt`);
    return [scenario, parseSeed(seed), script, what];
  });
}

for (
  const [name, seed, script, what] of readSeeds(
    Deno.readTextFileSync(new URL("./seeds.txt", import.meta.url)),
  )
) {
  Deno.test(`seeds.txt: ${name} ${seed}, once ${what}`, () => {
    const scenario = builtInScenarios.get(name);
    if (scenario === undefined) throw new Error(`There is no scenario ${name}`);
    const changes = { script: parseScript(script) };
    const { verdict, failure } = runScenario(scenario, seed, { changes });
    assertEquals(verdict, "fine", failure);
  });
}

for (const [name, scenario] of builtInScenarios) {
  Deno.test({
    name: `${name}: ${newSeeds} new seeds find nothing`,
    ignore: !isShort,
    fn() {
      const [first = 0n] = crypto.getRandomValues(new BigUint64Array(1));
      for (let index = 0n; index < newSeeds; index++) {
        const seed = BigInt.asUintN(64, first + index);
        const { verdict, failure, story } = runScenario(scenario, seed);
        assertEquals(verdict, "fine", `ovid sim ${name} ${seed}: ${failure}\n${story?.join("\n")}`);
      }
    },
  });

  Deno.test({
    name: `${name}: ${seconds} s of new seeds find nothing, and reach what they should`,
    ignore: isShort,
    async fn() {
      const { code, stdout, stderr } = await ovid(["sim", name, "--seconds", String(seconds)]);
      const text = stdout + stderr;
      // Print the commands that reproduce the failures last, where they are visible at the end of a log.
      const again = text.match(/^ {2}ovid sim .*$/gm) ?? [];
      assertEquals(code, 0, [text, ...new Set(again)].join("\n"));
    },
  });

  Deno.test(`${name}: the first ${seedsTwice} seeds have the same hash twice`, () => {
    for (let seed = 1n; seed <= seedsTwice; seed++) {
      assertEquals(runScenario(scenario, seed), runScenario(scenario, seed));
    }
  });
}
