// A deploy is refused exactly if it would lose a value, and changes nothing that entities show. See tests/deploys/.

import { assert, assertThrows } from "@std/assert";
import { suspicionsOf } from "../../core/meaning/misreading.ts";
import type { Flaws } from "../deploys/deployment.ts";
import { edits } from "../deploys/edits.ts";
import { search } from "../deploys/trial.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

Deno.test("a deploy serves what the model expects, or is refused", () => {
  const story = search(testSeed, searchSize(120, 2000));
  const ofRuns = ["rename in the input", "rename in the result", "rename in the signal"];
  for (const kind of [...Object.keys(edits), ...ofRuns, "roll a workflow back", "refused"]) {
    assert(story.some((line) => line.startsWith(`${kind}:`)), `no seed has "${kind}"`);
  }
});

const withoutRefusal = (rule: RegExp): Flaws => ({
  compare: (stored, code) =>
    suspicionsOf(stored, code).map((suspicion) => (contents) => {
      const text = suspicion(contents);
      return rule.test(text ?? "") ? undefined : text;
    }),
});

const canaries: Record<string, readonly [Flaws, string]> = {
  "another keyedBy passes": [withoutRefusal(/its keyedBy/), "a wrong edit was accepted"],
  "a lost field passes": [withoutRefusal(/has a value\. Move/), "a wrong edit was accepted"],
  // The step's own check of its result then ends the box.
  "a step may forget a field": [withoutRefusal(/after the upgrade/), "which the schema lacks"],
  "a renamed result passes": [withoutRefusal(/its result/), "a wrong edit was accepted"],
  "a renamed signal passes": [withoutRefusal(/its signal/), "a wrong edit was accepted"],
  "a rollback counts as an edit": [{
    compare: (stored, code) =>
      suspicionsOf(stored.map((each) => ({ ...each, knownShapes: [] })), code),
  }, "a right edit was refused"],
  "every step runs again": [{
    define: (agent) => ({ ...agent, upgrade: (old) => agent.upgrade(old, 1) }),
  }, "the numbers of"],
  "defaults are not stored": [{
    ...withoutRefusal(/changes the default/),
    define(agent) {
      if (agent.derived.updates) agent.derived.updates.lacksDefault = () => false;
      return agent;
    },
  }, "the numbers of"],
};

for (const [name, [flaws, failure]] of Object.entries(canaries)) {
  Deno.test(`canary: the search fails if ${name}`, () => {
    assertThrows(() => search(1, 400, flaws), Error, failure);
  });
}
