// A box of Gobby that has lost its disk, and then reaches only one that is behind, must not help it to the lease.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { gobbyRules } from "../../agents/gobby/rules.ts";
import { makeGobbyServer } from "../../agents/gobby/server/server.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { a, b, c, d, e, scenarioOf, type Trial } from "../rigs/change.ts";
import { gobbyTrial } from "../rigs/gobby_trials.ts";
import { verySlow } from "../rigs/slow.ts";

const trial = gobbyTrial([{ boxes: [a, b, c] }, { boxes: [a, d, e] }]);

/**
 * Box c is cut off when another one enters this stage. When the others have ended the change, b loses its disk, and
 * reaches only c for some leases.
 */
function runWithStraggler(cutAt: number, types: Trial["types"] = {}) {
  const scenario = scenarioOf({ ...trial, types });
  const play: Scenario["play"] = (stage) => {
    const { world } = stage;
    const played = scenario.play(stage);
    const staging = world.staging;
    const { onEntered } = staging;
    const cutOff = (box: string, but: string) => {
      for (const other of world.grid.boxes) {
        if (other !== box && other !== but) world.cut(box, other);
      }
    };
    let phase = "whole";
    staging.onEntered = (box, progress) => {
      onEntered(box, progress);
      const hasCome = cutAt === 0 ? box !== c : box === c;
      if (phase === "whole" && hasCome && progress.stage === cutAt) {
        phase = "cut";
        cutOff(c, c);
      }
      if (phase !== "cut" || box !== b || progress.stage < progress.change.stages.length) return;
      phase = "lost";
      world.at(world.now + 1, () => {
        world.crash(b);
        world.loseDisk(b);
        cutOff(b, c);
        world.heal(b, c);
        world.start(b);
      });
      world.at(world.now + 10_000, () => world.heal());
    };
    return played;
  };
  const sizes = { applyAt: 20, applyKilled: 0, rival: 0 };
  const changes = { without: faultNames, steps: [], sizes };
  return runScenario({ ...scenario, safetyMs: [40_000, 40_000], play }, 1n, { changes });
}

const careless = { gobby_server: makeGobbyServer({ ...gobbyRules, abstains: () => false }) };

for (const [cutAt, behind] of ["knows nothing of the change", "is in the middle of it"].entries()) {
  verySlow.test(`a server with a new disk elects none that ${behind}`, () => {
    assertEquals(runWithStraggler(cutAt).failure, undefined);
  });

  Deno.test(`canary: a server with a new disk elects one that ${behind}`, () => {
    const { failure } = runWithStraggler(cutAt, careless);
    assertStringIncludes(JSON.stringify(failure ?? ""), "own the lease at once");
  });
}
