// An operator's actions on pending work, as faults of a run. The simulated operator finds the work
// in the agents' states. It then sends the request that `ovid work` would, which is subject to all
// other faults.

import { type ActivityStart, optionOf } from "../../core/contract/activity.ts";
import type { WorkFault } from "../../core/config/fault_kinds.ts";
import type { Json } from "../../core/data/data.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import type { WorkAction } from "../../core/messages/inspection.ts";
import { deriveSeed, pick, type Random, seededRandom } from "../../core/random.ts";
import type { Stage } from "../search/scenario.ts";
import { playAttempt, type StandIns } from "../world/devices/stand_in.ts";
import { type LocatedAgent, pendingIn } from "../checks/work_checks.ts";

const actions = {
  retryWork: "retry",
  holdWork: "hold",
  cancelWork: "cancel",
  resolveWork: "resolve",
} as const;

/** The interval at which the operator looks for held work once the faults are over. */
const pollMs = 100;

interface Target {
  readonly runner: LocatedAgent;
  readonly id: string;
  readonly work: Work;
}

function isTarget(kind: WorkFault, { runner: { definition }, work }: Target): boolean {
  // Alarms are left alone, since an agent may rely on their order.
  if (work.kind === "alarm") return false;
  if (work.kind === "question") return kind === "retryWork" || kind === "holdWork";
  if (kind !== "retryWork" || definition === undefined) return true;
  // Early retries must not use up the attempts while the faults last.
  return (work.failures ?? 0) + 2 < optionOf(definition, work.name, "attempts");
}

export class WorkFaults {
  readonly #stage: Stage<string>;
  readonly #runners: () => readonly LocatedAgent[];
  readonly #standIns: StandIns;
  readonly #random: Random;
  /**
   * The faults that wait for pending work to act on. Most work is over within milliseconds, so they
   * often find none at first.
   */
  #waiting: (readonly [kind: WorkFault, forMs: number])[] = [];
  /** The keys of held work for which a retry request is in flight. */
  readonly #releasing = new Set<string>();
  /** The latest attempt of each activity. */
  readonly #starts = new Map<string, ActivityStart>();
  #mayHold = false;
  #isHealed = false;

  constructor(stage: Stage<string>, runners: () => readonly LocatedAgent[], standIns: StandIns) {
    const { world } = this.#stage = stage;
    this.#runners = runners;
    this.#standIns = standIns;
    this.#random = seededRandom(deriveSeed(world.seed, "operator"));
    if (world.activities.states.size === 0) return;
    world.observe((event) => {
      if (event.kind === "output" && event.output.output.device === "activity") {
        const { output } = event.output.output;
        if (output.type === "start") this.#starts.set(output.id, output);
      }
      if (event.kind !== "note" || !event.note.event.startsWith("activity.")) return;
      if (event.note.event === "activity.set_aside") this.#expectHeld();
      const next = this.#waiting.shift();
      if (next !== undefined) world.at(world.now, () => this.strike(...next));
    });
  }

  /**
   * Acts on a random piece of pending work, as soon as there is one. `holdWork` retries that work
   * after `forMs`.
   */
  strike(kind: WorkFault, forMs: number): void {
    if (this.#isHealed) return;
    const { world, count } = this.#stage;
    const target = pick(this.#random, this.#targets().filter((each) => isTarget(kind, each)));
    const fields = target && (kind === "resolveWork" ? this.#resultByHand(target) : {});
    if (target === undefined || fields === undefined) return void this.#waiting.push([kind, forMs]);
    if (kind === "holdWork") this.#expectHeld();
    this.#act(actions[kind], target, fields, (isFound) => {
      if (!isFound) return;
      count(`fault.${kind}`);
      if (kind === "holdWork" && forMs < Infinity) {
        world.at(world.now + forMs, () => this.#release(target));
      }
    });
  }

  /**
   * Ends these faults. From then on all held work is retried, including work that a host has held
   * after repeated crashes.
   */
  heal(): void {
    this.#isHealed = true;
    this.#waiting = [];
    if (this.#mayHold) this.#releaseAll();
  }

  #expectHeld(): void {
    const { world } = this.#stage;
    if (this.#isHealed && !this.#mayHold) world.at(world.now, () => this.#releaseAll());
    this.#mayHold = true;
  }

  #releaseAll(): void {
    const { world } = this.#stage;
    for (const target of this.#targets()) if (target.work.isHeld) this.#release(target);
    world.at(world.now + pollMs, () => this.#releaseAll());
  }

  #release(target: Target): void {
    const key = `${target.runner.agent} ${target.id}`;
    if (this.#releasing.has(key)) return;
    this.#releasing.add(key);
    this.#act("retry", target, {}, () => this.#releasing.delete(key));
  }

  #targets(): Target[] {
    return this.#runners().flatMap((runner) =>
      pendingIn(runner).map(([id, work]) => ({ runner, id, work }))
    );
  }

  #act(
    action: WorkAction,
    { runner, id, work }: Target,
    fields: object,
    then: (isFound: boolean) => void,
  ): void {
    const key = this.#random() < 0.5 ? work.origin.entity : undefined;
    const question = {
      type: "ovid.work",
      action,
      work: id,
      ...fields,
      ...key !== undefined && { key },
    };
    this.#stage.world.operator.ask(runner.agent, question, ({ work }) => then(work !== undefined));
  }

  /**
   * Gets an activity's result as an operator would: by calling the stand-in with the same
   * idempotency key. Returns undefined if that fails.
   */
  #resultByHand({ runner, id, work }: Target): { value?: Json } | undefined {
    const standIn = this.#standIns[runner.agent];
    const start = this.#starts.get(id);
    if (start === undefined || !standIn?.activities[start.name] || work.result) return undefined;
    const { world } = this.#stage;
    const state = world.activities.states.get(standIn.name);
    const end = playAttempt(standIn, state, start, this.#random, {
      agent: runner.definition,
      clock: world,
      callBack: (callback) =>
        world.activities.callbacks.add(callback, { from: standIn.name, cause: start.key }),
      read: () => ({ error: "an operator runs it" }),
    });
    if (end.type !== "done" || end.unstorable !== undefined) return undefined;
    return { ...end.value !== undefined && { value: end.value } };
  }
}
