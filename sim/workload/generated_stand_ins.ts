// Generates stand-ins for the agents that have none. Each activity returns a random value of its
// `output` schema, or fails with a non-retryable error.

import { NonRetryableError } from "../../core/contract/activity.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { type Schema, validate } from "../../core/schema/schema.ts";
import { drawerOf } from "./values/drawer.ts";
import { firstWallMs } from "../world/clock.ts";
import {
  generatedNameOf,
  type StandIn,
  type StandInContext,
  type StandIns,
} from "../world/devices/stand_in.ts";

const refusedShare = 0.1;

type StandInResult = { readonly value: Json | undefined } | { readonly error: string };

/**
 * The given stand-ins, and one for each other agent with activities; undefined if no agent has
 * activities.
 *
 * @param agents May have several versions of one agent, the newest first.
 */
export function withGeneratedStandIns(
  agents: Iterable<readonly [name: string, definition: AgentDefinition]>,
  given: StandIns = {},
): StandIns | undefined {
  const all = new Map(Object.entries(given));
  for (const [agent, versions] of Map.groupBy(agents, ([name]) => name)) {
    const declared = versions.flatMap(([, { activities = {} }]) => Object.entries(activities));
    if (declared.length === 0 || all.has(agent)) continue;
    const activities = Object.fromEntries(Array.from(
      Map.groupBy(declared, ([name]) => name),
      ([name, each]) => [name, activityOf(each.map(([, { output }]) => output))],
    ));
    const standIn: StandIn = { name: generatedNameOf(agent), state: () => new Map(), activities };
    all.set(agent, standIn);
  }
  return all.size === 0 ? undefined : Object.fromEntries(all);
}

function activityOf(outputs: readonly Schema<unknown>[]) {
  const forAll = drawerOf(outputs);
  const forNewest = drawerOf(outputs.slice(0, 1));
  const keyFields = new Set<string>();
  function drawOutcome(random: Random, wallNow: number): StandInResult {
    if (random() < refusedShare) return { error: "the other system refused" };
    const key = () => randomInteger(random, 1, 1_000_000);
    const supply = {
      random,
      key,
      keyFields,
      wallNow,
      boundaryShare: 0.1,
      wideShare: 0.3,
    };
    for (const draw of [forAll, forNewest]) {
      const value = draw(supply);
      if (value !== undefined || outputs.every((each) => validate(each, value).ok)) {
        return { value };
      }
    }
    return { error: "Ovid found no value that its output accepts; write a stand-in" };
  }
  return (outcomes: Map<string, StandInResult>, _input: unknown, context: StandInContext) => {
    const { idempotencyKey, random, startedAt = firstWallMs } = context;
    const outcome = outcomes.getOrInsertComputed(
      idempotencyKey,
      () => drawOutcome(random, startedAt),
    );
    if ("error" in outcome) throw new NonRetryableError(outcome.error);
    return outcome.value;
  };
}
