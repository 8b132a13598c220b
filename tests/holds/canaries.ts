// For each kind of harm, a bug that does it. The judge must catch each. No product code has a switch
// that breaks a rule, so a canary changes a command on its way, the driver, or the agent's definition.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { unlessThrown } from "../../core/error.ts";
import { type WorkRules, workRules } from "../../core/host/work_rules.ts";
import { courierOf } from "./agent.ts";
import type { Limits } from "./draw.ts";
import type { Harm } from "./judge.ts";
import type { Order } from "./operator.ts";
import { play, type PlayOptions } from "./play.ts";
import { withDerived } from "../../core/contract/own_parts.ts";

export interface Canary extends PlayOptions {
  readonly bug: string;
  /** A seed that catches it, which saves the search. */
  readonly seed: number;
}

const isReleaseOfOne = ({ action, target }: Order): boolean =>
  action === "release" && target !== "all";

const withRules = (rules: Partial<WorkRules>) => (limits: Limits): AgentDefinition => {
  const courier = courierOf(limits);
  return { ...courier, ...withDerived(courier, { workRules: { ...workRules, ...rules } }) };
};

function withDeclaration(fields: object): (limits: Limits) => AgentDefinition {
  return (limits) => courierOf({ ...limits, ...fields });
}

function withResultTwice(limits: Limits): AgentDefinition {
  const agent = courierOf(limits);
  const deliver = agent.onResult?.deliver as (...args: unknown[]) => unknown;
  const twice = (...args: unknown[]) => (deliver(...args), deliver(...args));
  return { ...agent, onResult: { deliver: twice } } as AgentDefinition;
}

export const canaries: Readonly<Record<Harm, readonly Canary[]>> = {
  "an attempt under its own hold": [{
    bug: "release --all also releases each job",
    misread: (order, jobs) =>
      order.action === "release" && order.target === "all"
        ? [order, ...jobs.map((target) => ({ ...order, target }))]
        : [order],
    seed: 5,
  }, {
    bug: "the driver repeats an interrupted attempt of a held job",
    onInterruption: "repeats the attempt",
    seed: 11,
  }],
  "an attempt under the hold of its activity": [{
    bug: "the release of a job also releases its activity",
    misread: (order) => isReleaseOfOne(order) ? [order, { ...order, target: "all" }] : [order],
    seed: 5,
  }, {
    bug: "the driver repeats an interrupted attempt of a held activity",
    onInterruption: "repeats the attempt",
    seed: 5,
  }],
  "an attempt after its cancel": [{
    bug: "a cancel is acknowledged and forgotten",
    misread: (order) => order.action === "cancel" ? [] : [order],
    seed: 2,
  }],
  "an attempt above the rate": [{
    bug: "the host allows one more start in each second",
    agentOf: (limits) => courierOf({ ...limits, perSecond: limits.perSecond + 1 }),
    seed: 10,
  }, {
    bug: "the driver repeats an interrupted attempt at once",
    onInterruption: "repeats the attempt",
    seed: 10,
  }],
  "an attempt above the concurrency": [{
    bug: "the host runs one more attempt",
    agentOf: (limits) => courierOf({ ...limits, concurrency: limits.concurrency + 1 }),
    seed: 2,
  }],
  "a backoff cut short": [{
    bug: "a release is a retry",
    misread: (order) => [isReleaseOfOne(order) ? { ...order, action: "retry" } : order],
    seed: 12,
  }],
  "a failure counted that was none": [{
    bug: "an interruption is reported as a failure",
    onInterruption: "reports a failure",
    seed: 1,
  }],
  "a queue out of order": [{
    bug: "a job that has failed lets the next one pass",
    agentOf: withRules({
      hasRoom: (size, limit, { error }) => size < limit || error !== undefined,
    }),
    seed: 1,
  }],
  "a queue above its limit": [{
    bug: "a queue admits one more job",
    agentOf: withRules({ hasRoom: (size, limit) => size <= limit }),
    seed: 1,
  }],
  "work without a result": [{
    bug: "the release of a job is acknowledged and forgotten",
    misread: (order) => isReleaseOfOne(order) ? [] : [order],
    seed: 1,
  }],
  "a result twice": [{ bug: "onResult is called twice", agentOf: withResultTwice, seed: 1 }],
  "a success without an attempt that succeeded": [{
    bug: "an interruption is reported as a success",
    onInterruption: "reports a success",
    seed: 1,
  }],
  "work given up": [{
    bug: "an activity has a limit of ten attempts",
    agentOf: withDeclaration({ attempts: 10 }),
    seed: 5,
  }, {
    bug: "a retry cancels",
    misread: ({ action, target }) => [
      { action: action === "retry" ? "cancel" : action, target },
    ],
    seed: 1,
  }],
};

/** The first seed in which the judge finds this harm, beginning with the recorded one. */
export function seedThatCatches(harm: string, canary: Canary): number | undefined {
  const others = Array.from({ length: 200 }, (_, index) => index + 1);
  // A seed counts only if it is free of that harm without the canary.
  return [canary.seed, ...others].find((seed) =>
    unlessThrown(() => play(seed, canary).harms.has(harm) && !play(seed).harms.has(harm))
  );
}
